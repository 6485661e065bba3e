import { describe, expect, test } from 'vitest'
import type { ClientStart } from '../../../api/observing/observation.ts'
import {
  all,
  anotherFault,
  finalizedAt,
  finding,
  headAt,
  heal,
  type RecordChange,
  reorgOf,
  reporting,
  restarted,
  runWith,
  silent,
  stoppedBy,
  testnet,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { historyOf } from '../../faults/history-of.ts'
import { findRestarts } from './restarts.ts'

const forgetful = testnet({ survivesCrash: 'nothing' })

describe('a node keeps its final blocks', () => {
  const back = restarted(['b'], 55_000)
  const lower = (to = 57_000) => all(back, finalizedAt(55_000, to, ['b'], 'm12', 12))
  const startedWith = (height: number) => {
    const block = { hash: `m${height}`, height }
    return reporting(55_000, 55_500, ['b'], { startedWith: { head: block, finalized: block } })
  }
  const killed = (node: string, wipe = false) => stoppedBy({ kind: 'kill', ...(wipe && { wipe }) }, [node], 54_800)
  const ranOut = withEvent('b', {
    kind: 'start',
    at: 55_000,
    launchedAt: 55_000,
    data: 'kept',
    heldMs: 2_000,
    ranOut: true,
  })
  const rolledBack = (node: string, blocks?: number | 'all') =>
    stoppedBy({ kind: 'restart', maintenance: { timeoutMs: 1 }, ...(blocks && { loses: { blocks } }) }, [node], 54_800)
  const commandFailed: RecordChange = run => {
    run.commands = [{ name: 'fault-1', node: 'b', startedAt: 0, endedAt: 1, exitCode: 1, output: '' }]
  }
  const laterRollback = stoppedBy({ kind: 'restart', maintenance: { timeoutMs: 1 } }, ['b'], 59_000)
  const again = all(restarted(['b'], 58_000), finalizedAt(58_000, 59_000, ['b'], 'm34', 34))
  const lost = 'b came back from a restart with the final height 12 instead of 36'
  testFinding('durability', [
    ['one sample after a restart', 'proof', lost, lower(55_500)],
    ['after a kill', 'proof', lost, lower(), killed('b')],
    ['only its start shows the loss', 'proof', lost, back, startedWith(12)],
    ['a start with all that it had', 'passed', '', back, startedWith(36)],
    ['a start whose peers could not be held back', 'unmeasured', 'b may have synced', back, startedWith(36), ranOut],
    ['the start of the first process', 'passed', '', startedWith(12)],
    ['after a wipe', 'passed', '', lower(), killed('b', true)],
    ['after a wipe of another node', 'proof', lost, lower(), killed('a', true)],
    ['a declared rollback', 'passed', '', back, startedWith(33), rolledBack('b', 3)],
    ['a deeper rollback', 'proof', 'may lose only 3 blocks', back, startedWith(32), rolledBack('b', 3)],
    ['a rollback that is not declared', 'proof', '33 instead of 36', back, startedWith(33), rolledBack('b')],
    ['a rollback of another node', 'proof', '33 instead of 36', back, startedWith(33), rolledBack('a', 3)],
    ['a loss at the restart after a rollback', 'proof', 'height 34', back, startedWith(33), rolledBack('b', 3), again],
    ['a restore', 'passed', '', back, startedWith(12), rolledBack('b', 'all')],
    ['a command that failed', 'failed-command', 'had failed in b', lower(), rolledBack('b'), commandFailed],
    ['a loss before that command', 'proof', lost, lower(), laterRollback, commandFailed],
    ['where nothing survives a crash', 'unmeasured', '`promises.survivesCrash: nothing` allows', lower(), forgetful],
  ])
})

describe('a restart counts only if a loss would have shown', () => {
  const lost = { bytes: 0, files: [], watchedSince: 0 }
  const late = (nodes: string[], fields: Partial<ClientStart> = {}, kind: 'kill' | 'powerLoss' = 'powerLoss') =>
    all(
      stoppedBy({ kind }, nodes, 54_800, 100, { lost }),
      restarted(nodes, 55_000),
      ...nodes.map(node =>
        withEvent(node, {
          kind: 'start',
          at: 55_000,
          launchedAt: 55_000,
          data: 'kept',
          heldMs: 2_000,
          ranOut: true,
          ...fields,
        }),
      ),
    )
  const firstLostItsLog: RecordChange = ({ windows }) =>
    void Object.assign(windows.at(-1)!.hits![0]!, { lost: { ...lost, bytes: 900, files: ['log'] } })
  const mute = (height: number) =>
    all(late(['b'], { launchedAt: 56_000, stored: { height } }), silent(54_800, Infinity, ['b']))
  const losing =
    (first: object, others: object): RecordChange =>
    ({ windows }) => {
      for (const hit of windows.at(-1)!.hits!)
        Object.assign(hit, { lost: { ...lost, ...(hit.node === 'a' ? first : others) } })
    }
  const lostRename = losing({ unsynced: [{ file: 'chain', what: 'rename' }] }, {})
  const held = (nodes: string[]) => late(nodes, { ranOut: false })
  const read = (stored: NonNullable<ClientStart['stored']>, nodes = ['b']) => late(nodes, { stored })
  const neverFinal = finalizedAt(0, Infinity, names, 'm0', 0)
  const unfinal = all(neverFinal, testnet({ finality: 'none' }))
  const empty = (nodes: string[]) => headAt(55_000, 55_600, nodes, 'm0', 0)
  const finalAt = (at: number, node = 'b') => withEvent(node, { kind: 'finalized', at, hash: 'm41', height: 41 })
  const farAhead = all(headAt(55_000, Infinity, ['b'], 'x', 900), finalizedAt(55_000, Infinity, ['b'], 'x', 900))
  const allEmpty = all(held(names), unfinal, empty(names))
  const tooEarly = all(held(['b']), finalizedAt(0, 55_000, ['b'], 'm0', 0), testnet({ survivesCrash: 'finalized' }))
  const heldAfterKill = late(['a'], { ranOut: false }, 'kill')
  const wiped = stoppedBy({ kind: 'kill', wipe: true }, ['b'], 54_900)
  const db = { name: 'db', peerId: 'db', host: 'db', uses: names, hasProgress: false, hasCompare: false }
  const needsDb: RecordChange = run => {
    for (const node of run.testnet.nodes) node.services = [{ ...db, neededBy: names }]
  }
  const ownServices: RecordChange = run => {
    for (const node of run.testnet.nodes) node.services = [{ ...db, name: `db-${node.name}`, neededBy: [node.name] }]
  }
  const noServiceRan: RecordChange = run => {
    run.services = { samples: [], events: [], readings: [], gaps: [], usage: [] }
  }
  const backAt = (node: string, height: number) =>
    all(held([node]), headAt(55_000, 55_600, [node], `m${height}`, height))
  testFinding('durability', [
    ['a service that it needs may have sent it blocks', 'untested', 'no traffic of db', needsDb, backAt('b', 45)],
    ['it came back behind its peers, so none did', 'passed', '1 of 1 restart checked', needsDb, backAt('b', 40)],
    ['but another node got a new block', 'untested', 'no traffic of db', needsDb, backAt('b', 40), backAt('a', 46)],
    [
      'only a node with another service came back behind',
      'untested',
      ': a may',
      ownServices,
      backAt('b', 40),
      backAt('a', 45),
    ],
    ['the service never ran', 'passed', '1 of 1 restart checked', needsDb, noServiceRan, backAt('b', 45)],
    ['the peers were held back', 'passed', '1 of 1 restart checked', held(['b'])],
    ['a block that became final after the last sample is gone', 'proof', 'instead of 41', held(['b']), finalAt(54_790)],
    ['it became final at a peer', 'passed', '', held(['b']), finalAt(54_790, 'a')],
    ['it became final in the next process', 'passed', '', held(['b']), finalAt(55_001)],
    ['they came first', 'untested', 'or add `client.exec.stored`', late(['b'])],
    ['at one of two nodes', 'untested', ': b may have synced', held(['a']), late(['b'])],
    ['an empty folder gets no hold', 'untested', 'may have synced', late(['b'], { data: 'none', ranOut: false })],
    ['all lost power together', 'passed', '0 of 4 restarts checked; 4 only for the chain', late(names)],
    ['one of them lost more than the others', 'untested', ': a lost more than a peer', late(names), firstLostItsLog],
    ['it lost another file', 'untested', 'than a peer', late(names), losing({ files: ['db'] }, { files: ['notes'] })],
    ['it alone lost a rename', 'untested', ': a lost more than a peer', late(names), lostRename],
    ['only the numbers differ', 'passed', '', late(names), losing({ files: ['7.log'] }, { files: ['12.log'] })],
    ['all but one', 'untested', 'may have synced', late(['a', 'b', 'c'])],
    ['that one was only killed', 'untested', 'may have synced', late(['a', 'b', 'c']), late(['d'], {}, 'kill')],
    ['its data has the block', 'passed', '1 of 1 restart checked', read({ height: 36, hash: 'm36' })],
    ['its data ends below it', 'proof', 'b lost its final block 36 in a power loss', read({ height: 35 })],
    ['also if it never answers again', 'proof', 'only up to height 0', mute(0)],
    ['which alone is no loss', 'passed', '', mute(40)],
    ['also when all were down', 'proof', 'only up to height 35', read({ height: 35 }), late(['a', 'c', 'd'])],
    ['its data has another block', 'proof', 'another chain', read({ height: 36, hash: 'x' })],
    ['the command fails', 'untested', 'no such file; correct that command', read({ problem: 'no such file' })],
    ['the new chain cannot be compared', 'untested', 'too far ahead', held(['b']), farAhead],
    [
      'nothing was final',
      'untested',
      'no block at stake',
      held(['b']),
      neverFinal,
      testnet({ survivesCrash: 'finalized' }),
    ],
    ['nothing ever is', 'untested', 'protects no block', held(['b']), unfinal, testnet({ survivesCrash: 'finalized' })],
    ['without finality, it has its chain', 'passed', '1 of 1 restart checked', held(['b']), unfinal],
    ['it is empty, and its peers are not', 'untested', 'hit all nodes', held(['b']), unfinal, empty(['b'])],
    ['all are empty, and make the same blocks again', 'untested', 'lost blocks', allEmpty],
    ['that is more than a limit allows', 'untested', 'lost blocks', allEmpty, heal({ lostBlocks: 1 })],
    ['it is within the limit', 'passed', '', allEmpty, heal({ lostBlocks: 50 })],
    ['another power loss makes up for one that came too early', 'passed', '1 of 2', tooEarly, held(['a'])],
    ['a kill does not', 'untested', 'no block at stake before the power loss', tooEarly, heldAfterKill],
    ['a wipe took what the power loss had left', 'untested', 'no node started from', held(['b']), wiped],
  ])

  test('a clean restart right after the return from a kill is no second kill', () => {
    const record = runWith(
      stoppedBy({ kind: 'kill' }, ['b'], 52_000, 2_000),
      silent(52_000, 54_000, ['b']),
      restarted(['b'], 54_000),
      stoppedBy({ kind: 'restart' }, ['b'], 54_800),
      restarted(['b'], 55_000),
    )
    expect(findRestarts(historyOf(record)).map(({ after }) => after)).toEqual(['kill', 'shutdown'])
  })

  test('the tick counts only what was checked', () => {
    expect(finding('durability', held(['a']), late(['b', 'c', 'd']))?.checked).toEqual({ count: 1, unit: 'restart' })
    expect(finding('durability', late(names))?.checked).toEqual({ count: 1, unit: 'total outage' })
  })
})

describe('without finality, a node keeps its chain over a clean shutdown', () => {
  const unfinal = all(testnet({ finality: 'none' }), finalizedAt(0, Infinity, names, 'm0', 0), restarted(['b'], 55_000))
  const backAt = (height: number) => all(unfinal, headAt(55_000, 55_600, ['b'], `m${height}`, height))
  const shutDown = stoppedBy({ kind: 'restart' }, ['b'], 54_800)
  const killed = stoppedBy({ kind: 'kill' }, ['b'], 54_800)
  testFinding('durability', [
    ['it has none of it', 'proof', 'b came back from a shutdown with the height 0', backAt(0), shutDown],
    ['it lacks the newest blocks', 'passed', '', backAt(42), shutDown],
    ['it was killed', 'unmeasured', 'a single node may lose', backAt(0), killed],
    ['it promises nothing', 'unmeasured', '', backAt(0), shutDown, forgetful],
  ])
})

describe('the chain keeps its blocks', () => {
  const neverFinal = finalizedAt(0, Infinity, names, 'm0', 0)
  /** From 50 s on, all nodes have other blocks above height 30. The chain had reached 40. */
  const rebuilt = (nodes = names) =>
    all(
      finalizedAt(0, Infinity, names, 'm12', 12),
      reporting(50_000, Infinity, names, ({ head, recent = [] }) => {
        const other = recent.map((hash, depth) => (head.height - depth > 30 ? `new-${hash}` : hash))
        return { head: { ...head, hash: other[0]! }, recent: other }
      }),
      reporting(50_000, 50_500, nodes, { head: { hash: 'l30', height: 30 }, recent: ['l30', 'l29'] }),
      restarted(nodes, 50_000),
    )
  /** The chain is 1,000 blocks higher until 50 s, and from then on another one that has the usual heights. */
  const anew = (nodes = names) =>
    all(
      reporting(0, 50_000, names, ({ head, recent = [] }) => ({
        head: { hash: `old-${head.hash}`, height: head.height + 1_000 },
        recent: recent.slice(0, head.height).map(hash => `old-${hash}`),
      })),
      neverFinal,
      restarted(nodes, 50_000),
    )
  const olderThanTheRun = reporting(0, 50_000, names, ({ head }) => ({
    recent: Array.from({ length: 64 }, (_, depth) => `old-m${head.height - 1_000 - depth}`),
    head: { ...head, hash: `old-m${head.height - 1_000}` },
  }))
  /** All nodes come back with the other blocks, and none is seen with a shorter chain. */
  const swapped = all(rebuilt([]), restarted(names, 50_000))
  const replacedBy =
    (producer: string): RecordChange =>
    ({ events }) => {
      const { event } = events.find(({ event }) => event.kind === 'block' && event.hash === 'm31')!
      events.push({ node: 'b', event: Object.assign({ ...event }, { hash: 'new-m31', producer, from: 'id-a' }) })
    }
  const reorg = (at: number, hash: string) => reorgOf('b', { at, from: { hash, height: 39 } })
  /** These nodes answer until 50 s and are then killed for good. The others answer from then on, with other blocks. */
  const relieved = (nodes: string[], wipe: boolean) =>
    all(
      rebuilt([]),
      silent(
        0,
        50_000,
        names.filter(name => !nodes.includes(name)),
      ),
      silent(50_000, Infinity, nodes),
      anotherFault({ kind: 'kill', ...(wipe && { wipe }) }, nodes, 49_800),
    )
  /** Before the faults all nodes had other blocks from this height up to their head at 19. */
  const replacedFrom = (height: number) =>
    reporting(19_600, 20_200, names, ({ recent }) => ({
      recent: recent!.map((hash, depth) => (19 - depth >= height ? `old-${hash}` : hash)),
    }))
  const shorter = all(neverFinal, restarted(names, 58_000), headAt(58_000, Infinity, names, 'm40', 40))
  const powerLoss = (nodes = names, at = 49_800) => anotherFault({ kind: 'powerLoss' }, nodes, at, at + 100)
  const unfinal = all(neverFinal, testnet({ finality: 'none' }))
  const killedAt = (at: number) => stoppedBy({ kind: 'kill' }, names, at)
  const onlyFinal = testnet({ survivesCrash: 'finalized' })
  const gone = 'every node lost 9 blocks, from height 31 to 39'
  const none = /^no promised block was lost[^\n]*$/
  testFinding('durability', [
    ['a reorg of five blocks from before the faults', 'proof', 'height 15 to 19', replacedFrom(15)],
    ['it is no crash that a chain may excuse', 'proof', '15 to 19', replacedFrom(15), forgetful],
    ['a reorg of four', 'passed', none, replacedFrom(16)],
    ['a reorg of five by an attacker', 'passed', none, replacedFrom(15), testnet({ attackers: ['x'] })],
    ['blocks that all nodes lost', 'proof', gone, rebuilt()],
    ['a chain that is older than the record begins again', 'proof', 'height 1001 to 1039', anew()],
    ['the same while one node keeps its process', 'unmeasured', 'a single node may lose', anew(['a', 'b', 'c'])],
    ['an earlier power loss is no excuse', 'proof', gone, rebuilt(), powerLoss(names, 30_000)],
    ['nor is a later one', 'proof', gone, rebuilt(), powerLoss(names, 56_000)],
    ['within the limit', 'passed', gone, rebuilt(), heal({ lostBlocks: 9 })],
    ['beyond the limit', 'proof', gone, rebuilt(), heal({ lostBlocks: 8 })],
    ['a reorg, as a node kept running', 'passed', none, rebuilt(['a', 'b', 'c'])],
    ['a reorg that a node reports after its restart', 'passed', none, rebuilt(), reorg(49_900, 'm39')],
    ['a reorg that it had undone before', 'proof', gone, rebuilt(), reorg(49_100, 'm39')],
    ['a later reorg of other blocks', 'proof', gone, rebuilt(), reorg(50_600, 'new-m39')],
    ['one node is seen with a shorter chain', 'proof', gone, rebuilt(['a']), restarted(names, 50_000)],
    ['none is, but one has made the other blocks', 'proof', gone, swapped, replacedBy('a')],
    ['the other blocks came from elsewhere', 'passed', none, swapped, replacedBy('stranger')],
    ['the chain has grown again before the first answers', 'proof', gone, swapped],
    ['half of the nodes had them, and were wiped', 'proof', gone, relieved(['a', 'c'], true)],
    ['they are down, but have their disks', 'passed', none, relieved(['a', 'c'], false)],
    ['fewer than half had them', 'passed', none, relieved(['a'], true)],
    ['a shorter chain that has not grown again', 'untested', 'does not prove', shorter, killedAt(57_800)],
    ['no node answers for a while', 'proof', gone, rebuilt(), silent(45_000, 46_000, names)],
    ['a crash of all that loses nothing', 'passed', none, restarted(names, 50_000)],
    ['the branch of the losing side', 'passed', none, restarted(['b', 'd'], 41_000)],
    ['where only final blocks survive', 'passed', gone, rebuilt(), onlyFinal],
    ['after a power loss, blocks that were not final', 'passed', gone, rebuilt(), powerLoss()],
    ['the same at nodes that were only killed', 'proof', gone, rebuilt(), powerLoss(['a'])],
    [
      'without finality, the five newest may go',
      'passed',
      gone,
      rebuilt(),
      powerLoss(),
      unfinal,
      killedAt(49_800),
      heal({ lostBlocks: 4 }),
    ],
    ['but no deeper one', 'proof', gone, rebuilt(), powerLoss(), unfinal, heal({ lostBlocks: 3 })],
    ['there, blocks from before the run', 'proof', 'every node lost', anew(), olderThanTheRun, powerLoss(), unfinal],
    ['where nothing survives', 'unmeasured', 'does not promise', rebuilt(), forgetful],
  ])

  test('where only final blocks survive, those count that any node had finalized before the crash', () => {
    const finality = all(
      finalizedAt(49_500, 50_000, ['a'], 'm35', 35),
      finalizedAt(56_000, Infinity, names, 'new-m44', 44),
    )
    const found = finding('durability', rebuilt(), finality, silent(48_000, 50_000, ['b']), onlyFinal)
    expect(found).toMatchObject({
      passed: false,
      evidence: expect.arrayContaining([expect.stringContaining(gone)]),
      figures: { lostBlocks: 5 },
    })
  })

  testFinding('limits', [['lost blocks count as reverted', 'promise', '9 blocks', rebuilt(), forgetful]])
})
