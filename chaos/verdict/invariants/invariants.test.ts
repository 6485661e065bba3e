// Each invariant on the constructed run, with one thing changed.
import { describe, expect, test } from 'vitest'
import type { ChainPromises } from '../../../api/promises.ts'
import {
  all,
  anotherFault,
  finding,
  heal,
  judgeWith,
  type RecordChange,
  silent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import type { OldBlock, StatusDigest } from '../../record.ts'

type Case = readonly [name: string, passed: boolean | null, value: string, change: RecordChange]

/** Changes the answers of these nodes in a time. */
const answers =
  (
    nodes: readonly string[],
    from: number,
    to: number,
    change: (status: StatusDigest) => Partial<StatusDigest>,
  ): RecordChange =>
  ({ samples }) => {
    for (const { node, at, status } of samples)
      if (status && nodes.includes(node) && at >= from && at < to) Object.assign(status, change(status))
  }
const promises =
  (changed: Partial<ChainPromises>): RecordChange =>
  run =>
    void Object.assign(run.testnet, changed)
const restarted = (nodes: readonly string[], at: number): RecordChange =>
  answers(nodes, at, Infinity, () => ({ startedAt: at }))
const killed =
  (node: string, at: number, wipe: boolean): RecordChange =>
  run => {
    const fault = {
      name: 'kill',
      atMs: 0,
      durationMs: 100,
      select: { names: [node] },
      action: { kind: 'kill', ...(wipe && { wipe }) },
    } as const
    run.experiment = { ...run.experiment, faults: [...run.experiment.faults, fault] }
    const times = { injectedAt: at - 200, liftedAt: at - 100, endedAt: at - 100 }
    run.windows.push({
      ...run.windows[0]!,
      ...times,
      fault: 'kill',
      targets: [node],
      hits: [{ node, at: at - 200, until: at - 100 }],
    })
  }
const overloaded = answers(names, 0, Infinity, () => ({ lagMs: 4_000 }))
const finalized = (nodes: readonly string[], from: number, to: number, hash: string, height: number): RecordChange =>
  answers(nodes, from, to, () => ({ finalized: { hash, height } }))
const headAt = (nodes: readonly string[], from: number, to: number, hash: string, height: number): RecordChange =>
  answers(nodes, from, to, () => ({ head: { hash, height }, recent: [hash] }))

function testCases(id: Parameters<typeof finding>[0], cases: readonly Case[]): void {
  test.each(cases)('%s', (_, passed, value, change) => {
    expect(finding(id, change)).toMatchObject({ passed, value: expect.stringContaining(value) })
    // No load explains a violated invariant.
    if (passed === false) expect(judgeWith(all(change, overloaded)).result).toBe('failed')
  })
}

const powerLoss = (nodes = names) => anotherFault({ kind: 'powerLoss' }, nodes, 30_000, 32_000)

describe('finality never goes back', () => {
  const lower = (to: number) => answers(['b'], 55_000, to, () => ({ finalized: { hash: 'm12', height: 12 } }))
  const startedWith = (height: number) =>
    answers(['b'], 55_000, 55_500, () => {
      const block = { hash: `m${height}`, height }
      return { startedWith: { head: block, finalized: block } }
    })
  const oldBranch = { head: { hash: 'r25', height: 25 }, recent: ['r25', 'r24'] }
  testCases('finality-kept', [
    [
      'a lower final block',
      false,
      'b went back to the final height 12, after 36, 14.8 s after the last fault',
      lower(56_000),
    ],
    ['in one sample only', null, 'in one sample', lower(55_500)],
    [
      'after a restart',
      false,
      'b came back from a restart with the final height 12',
      all(lower(55_500), restarted(['b'], 55_000)),
    ],
    ['after a kill', false, 'came back', all(lower(57_000), restarted(['b'], 55_000), killed('b', 55_000, false))],
    [
      'if only its start shows it',
      false,
      'b came back from a restart with the final height 12',
      all(restarted(['b'], 55_000), startedWith(12)),
    ],
    ['a start with all that it had', true, '4 nodes', all(restarted(['b'], 55_000), startedWith(36))],
    [
      'a start whose peers could not be held back until its first answer',
      null,
      'b may have synced',
      all(restarted(['b'], 55_000), startedWith(36), run => {
        run.events.push({ node: 'b', event: { kind: 'start', at: 55_000, data: 'kept', heldMs: 2_000, ranOut: true } })
      }),
    ],
    ['the start of the first process', true, '4 nodes', startedWith(12)],
    ['after a wipe', true, '4 nodes', all(lower(57_000), restarted(['b'], 55_000), killed('b', 55_000, true))],
    [
      'after a wipe of another node',
      false,
      'came back',
      all(lower(57_000), restarted(['b'], 55_000), killed('a', 55_000, true)),
    ],
    [
      'after an earlier wipe',
      false,
      'went back',
      all(lower(57_000), restarted(['b'], 45_000), killed('b', 45_000, true)),
    ],
    [
      'where nothing survives a crash',
      null,
      '`promises.survivesCrash: nothing` allows',
      all(lower(57_000), restarted(['b'], 55_000), promises({ survivesCrash: 'nothing' })),
    ],
    [
      'there, with all that it had',
      true,
      '4 nodes',
      all(restarted(['b'], 55_000), promises({ survivesCrash: 'nothing' })),
    ],
    ['there, without a crash', false, 'b went back', all(lower(57_000), promises({ survivesCrash: 'nothing' }))],
    [
      'a head below the final block',
      false,
      'b reverted its final block m36 at height 36',
      answers(['b'], 55_000, 57_000, () => oldBranch),
    ],
    [
      'the same after an answer whose chain is not recorded',
      false,
      'b reverted',
      all(headAt(['b'], 54_500, 55_000, 'unseen', 44), headAt(['b'], 55_000, 57_000, 'r25', 25)),
    ],
    [
      'a final block that a node knows of before it has it',
      true,
      '4 nodes',
      finalized(['b'], 35_000, 50_000, 'l24', 24),
    ],
    [
      'a placeholder for the genesis',
      true,
      '4 nodes',
      all(headAt(['b'], 0, 2_000, 'placeholder', 0), finalized(['b'], 0, 5_000, 'placeholder', 0)),
    ],
    ['while another node never finalizes', false, 'b went', all(lower(56_000), finalized(['a'], 0, Infinity, 'm0', 0))],
  ])
  test('names the first certain setback, and counts no single sample', () => {
    const once = finalized(['a', 'b'], 52_000, 52_500, 'm12', 12)
    expect(finding('finality-kept', all(once, lower(55_500), restarted(['b'], 55_000)))).toMatchObject({
      value: expect.stringMatching(/^b came back/),
      figures: { nodes: 1 },
      evidence: [expect.stringMatching(/^a went back/), expect.stringMatching(/^b came back/)],
    })
  })
  test('does not apply without final blocks', () => {
    expect(finding('finality-kept', all(lower(56_000), promises({ finality: 'none' })))).toBeUndefined()
    expect(finding('finality-kept', finalized(names, 0, Infinity, 'm0', 0))).toBeUndefined()
  })
})

describe('the chain survives', () => {
  /** From 50 s on, all nodes have other blocks above height 30. The chain had reached 40. */
  const rebuilt = (nodes: readonly string[]): RecordChange =>
    all(
      answers(names, 0, Infinity, () => ({ finalized: { hash: 'm12', height: 12 } })),
      answers(names, 50_000, Infinity, ({ head, recent = [] }) => {
        const other = recent.map((hash, depth) => (head.height - depth > 30 ? `new-${hash}` : hash))
        return { head: { ...head, hash: other[0]! }, recent: other }
      }),
      answers(nodes, 50_000, 50_500, () => ({ head: { hash: 'l30', height: 30 }, recent: ['l30', 'l29'] })),
      restarted(nodes, 50_000),
    )
  /** The chain is 1,000 blocks higher until 50 s, and from then on another one that has the usual heights. */
  const anew = (nodes: readonly string[]): RecordChange =>
    all(
      answers(names, 0, 50_000, ({ head, recent = [] }) => ({
        head: { hash: `old-${head.hash}`, height: head.height + 1_000 },
        recent: recent.slice(0, head.height).map(hash => `old-${hash}`),
      })),
      answers(names, 0, Infinity, () => ({ finalized: { hash: 'm0', height: 0 } })),
      restarted(nodes, 50_000),
    )
  const forgetsAll = all(
    anew(names),
    answers(names, 0, 50_000, ({ head }) => ({
      recent: Array.from({ length: 64 }, (_, depth) => `old-m${head.height - 1_000 - depth}`),
      head: { ...head, hash: `old-m${head.height - 1_000}` },
    })),
  )
  /** All nodes come back with the other blocks, and none is seen with a shorter chain. */
  const swapped = all(rebuilt([]), restarted(names, 50_000))
  const replacedBy =
    (producer: string): RecordChange =>
    ({ events }) => {
      const { event } = events.find(({ event }) => event.kind === 'block' && event.hash === 'm31')!
      events.push({ node: 'b', event: Object.assign({ ...event }, { hash: 'new-m31', producer, from: 'id-a' }) })
    }
  const reorg =
    (at: number, hash: string): RecordChange =>
    ({ events }) => {
      const { event } = events.find(({ event }) => event.kind === 'reorg')!
      events.push({ node: 'b', event: Object.assign({ ...event }, { at, from: { hash, height: 39 } }) })
    }
  /** These nodes answer until 50 s and are then killed for good. The others answer from then on, with other blocks. */
  const relieved = (nodes: string[], wipe: boolean): RecordChange => {
    const others = names.filter(name => !nodes.includes(name))
    return all(rebuilt([]), silent(0, 50_000, others), silent(50_000, Infinity, nodes), run => {
      killed(nodes[0]!, 50_000, wipe)(run)
      Object.assign(run.experiment.faults[1]!, { durationMs: null, select: { names: nodes } })
      const hits = nodes.map(node => ({ node, at: 49_800, until: null }))
      Object.assign(run.windows[1]!, { targets: nodes, hits, liftedAt: null, endedAt: null })
    })
  }
  /** Before the faults all nodes had other blocks from this height up to their head at 19. */
  const replacedFrom = (height: number): RecordChange =>
    answers(names, 19_600, 20_200, ({ recent }) => ({
      recent: recent!.map((hash, depth) => (19 - depth >= height ? `old-${hash}` : hash)),
    }))
  const attacked: RecordChange = run => void Object.assign(run.testnet, { attackers: ['x'] })
  testCases('durability', [
    ['a reorg of five blocks from before the faults', false, 'heights 15 to 19', replacedFrom(15)],
    [
      'it is no crash that a chain may excuse',
      false,
      '15 to 19',
      all(replacedFrom(15), promises({ survivesCrash: 'nothing' })),
    ],
    ['a reorg of four', true, 'no block', replacedFrom(16)],
    ['a reorg of five by an attacker', true, 'no block', all(replacedFrom(15), attacked)],
    ['blocks that all nodes lost', false, '9 blocks gone from every node: heights 31 to 39', rebuilt(names)],
    [
      'a chain that is older than the record, and begins again',
      false,
      'gone from every node: heights 1001 to 1039',
      anew(names),
    ],
    ['the same while one node keeps its process', true, 'no block', anew(['a', 'b', 'c'])],
    ['within the limit', true, '9 blocks gone', all(rebuilt(names), heal({ lostBlocks: 9 }))],
    ['beyond the limit', false, '9 blocks gone', all(rebuilt(names), heal({ lostBlocks: 8 }))],
    ['a reorg, as a node kept running', true, 'no block', rebuilt(['a', 'b', 'c'])],
    ['a reorg that a node reports after its restart', true, 'no block', all(rebuilt(names), reorg(49_900, 'm39'))],
    ['a reorg that it had undone before', false, '9 blocks gone', all(rebuilt(names), reorg(49_100, 'm39'))],
    ['a later reorg of other blocks', false, '9 blocks gone', all(rebuilt(names), reorg(50_600, 'new-m39'))],
    ['one node is seen with a shorter chain', false, '9 blocks gone', all(rebuilt(['a']), restarted(names, 50_000))],
    ['none is, but one has made the other blocks', false, '9 blocks gone', all(swapped, replacedBy('a'))],
    ['the other blocks came from elsewhere', true, 'no block', all(swapped, replacedBy('stranger'))],
    ['their producer is not recorded', true, 'no block', swapped],
    ['half of the nodes had them, and were wiped', false, '9 blocks gone', relieved(['a', 'c'], true)],
    ['they are down, but have their disks', true, 'no block', relieved(['a', 'c'], false)],
    ['fewer than half had them', true, 'no block', relieved(['a'], true)],
    [
      'a shorter chain that has not grown again',
      true,
      'no block',
      all(finalized(names, 0, Infinity, 'm0', 0), restarted(names, 58_000), headAt(names, 58_000, Infinity, 'm40', 40)),
    ],
    ['no node answers for a while', false, '9 blocks gone', all(rebuilt(names), silent(45_000, 46_000, names))],
    ['a crash of all that loses nothing', true, 'no block', restarted(names, 50_000)],
    ['the branch of the losing side', true, 'no block', restarted(['b', 'd'], 41_000)],
    [
      'where only final blocks survive',
      true,
      '9 blocks gone',
      all(rebuilt(names), promises({ survivesCrash: 'finalized' })),
    ],
    ['after a power loss, blocks that were not final', true, '9 blocks gone', all(rebuilt(names), powerLoss())],
    ['the same at nodes that were only killed', false, '9 blocks gone', all(rebuilt(names), powerLoss(['a']))],
    [
      'after a power loss, without finality',
      null,
      'need not have synced them',
      all(rebuilt(names), powerLoss(), finalized(names, 0, Infinity, 'm0', 0)),
    ],
    ['there, blocks from before the run', false, 'gone from every node', all(forgetsAll, powerLoss())],
    ['where nothing survives', null, 'does not promise', all(rebuilt(names), promises({ survivesCrash: 'nothing' }))],
  ])
  test('where only final blocks survive, those count that any node had finalized before the crash', () => {
    const finality = all(finalized(['a'], 49_500, 50_000, 'm35', 35), finalized(names, 56_000, Infinity, 'new-m44', 44))
    const change = all(
      rebuilt(names),
      finality,
      silent(48_000, 50_000, ['b']),
      promises({ survivesCrash: 'finalized' }),
    )
    expect(finding('durability', change)).toMatchObject({
      passed: false,
      value: expect.stringContaining('heights 31 to 39, last seen 9.3 s after the last fault'),
      limit: 'at most 0 final blocks gone from every node',
      figures: { lostBlocks: 5 },
      evidence: [],
    })
  })
  test('lost blocks count as reverted', () => {
    expect(finding('reorg-depth', rebuilt(names))).toMatchObject({ passed: false, figures: { deepestBlocks: 9 } })
  })
})

describe('history does not change', () => {
  const served =
    (nodes: readonly string[], change: Partial<OldBlock>): RecordChange =>
    ({ history }) => {
      for (const { node, blocks } of history) if (nodes.includes(node)) Object.assign(blocks[1]!, change)
    }
  const servedBefore =
    (change: Partial<OldBlock>): RecordChange =>
    run => {
      run.historyBefore = { node: 'b', at: 19_000, blocks: [{ hash: 'm2', height: 2, parent: 'm1', ...change }] }
    }
  /** Only b saw the body of the second block at once. */
  const had =
    (transactions: number): RecordChange =>
    ({ events }) => {
      for (const { node, event } of events)
        if (node === 'b' && event.kind === 'block' && event.hash === 'm2') Object.assign(event, { transactions })
    }
  /** Nothing but the history says what the first blocks were. */
  const longAgo: RecordChange = run => {
    run.events = run.events.filter(({ event }) => event.kind !== 'block' || event.height > 20)
    run.samples = run.samples.filter(({ at }) => at > 19_000)
    answers(names, 0, Infinity, ({ recent }) => ({ recent: recent!.slice(0, 5) }))(run)
  }
  /** At this time the node serves a block of the losing branch, which b and d followed until 41 s. */
  const lostBranch =
    (node: string, at: number): RecordChange =>
    ({ history }) =>
      void history.push({ node, at, blocks: [{ hash: 'r21', height: 21, parent: 'm20' }] })
  testCases('history', [
    [
      'another block on one node',
      false,
      'c serves other at height 2, where the chain has m2',
      served(['c'], { hash: 'other' }),
    ],
    ['on all nodes', false, 'a serves other at height 2', served(names, { hash: 'other' })],
    ['another producer than in the events', false, 'with another producer', served(names, { producer: 'other' })],
    [
      'another time than before the faults, on all nodes',
      false,
      'a serves block 2 with another time than b before the faults',
      all(servedBefore({ timestamp: 2_000 }), served(names, { timestamp: 2_001 })),
    ],
    [
      'a time that the client has pruned',
      true,
      '40 old blocks',
      all(servedBefore({ timestamp: 2_000 }), served(names, { timestamp: 0 })),
    ],
    ['no producer', true, '40 old blocks', served(['a'], { producer: '' })],
    [
      'more transactions than before the faults, on all nodes',
      false,
      'a serves block 2 with 1 transaction, but b before the faults with 0',
      all(servedBefore({ transactionCount: 0 }), served(names, { transactionCount: 1 })),
    ],
    [
      'other transactions than before the faults, on all nodes',
      false,
      'a serves block 2 with another list of transactions than b before the faults',
      all(servedBefore({ transactionCount: 1, body: 'x' }), served(names, { transactionCount: 1, body: 'y' })),
    ],
    [
      'below what the samples show',
      false,
      'c serves other at height 2, where a has m2',
      all(longAgo, served(['c'], { hash: 'other' })),
    ],
    [
      'there, on all nodes',
      false,
      'block 3 of a is not the child of its block 2',
      all(longAgo, served(names, { hash: 'other' })),
    ],
    [
      'the transactions that a block had',
      true,
      '40 old blocks',
      all(had(3), served(names, { transactionCount: 3, body: 'x' })),
    ],
    [
      'a block without them',
      false,
      'c serves block 2 with 0 transactions, but it had 3',
      all(had(3), served(['c'], { transactionCount: 0 })),
    ],
    ['a block whose body all nodes got later', true, '40 old blocks', served(names, { transactionCount: 1 })],
    [
      'other counts below what the events show',
      false,
      'c serves block 2 with 1 transaction, but a with 2',
      all(longAgo, served(names, { transactionCount: 2 }), served(['c'], { transactionCount: 1 })),
    ],
    [
      'as many, but others',
      false,
      'c serves block 2 with another list of transactions than a',
      all(
        had(3),
        served(['a', 'd'], { transactionCount: 3, body: 'x' }),
        served(['b'], { transactionCount: 3 }),
        served(['c'], { transactionCount: 3, body: 'y' }),
      ),
    ],
    ['a node that has pruned', true, '35 old blocks', run => void run.history[0]!.blocks.splice(0, 5)],
    [
      'the same on a chain that does not prune',
      false,
      'a does not serve block 1, as b did',
      all(promises({ prunes: false }), run => void run.history[0]!.blocks.splice(0, 5)),
    ],
    ['all of them on such a chain', true, '40 old blocks', promises({ prunes: false })],
    [
      'a node that refuses',
      null,
      'a: busy',
      run => void Object.assign(run.history[0]!, { blocks: [], problem: 'busy' }),
    ],
    ['nothing read', null, 'no old blocks', run => void run.history.splice(0)],
    ['nothing from one node', true, '30 old blocks', run => void run.history[0]!.blocks.splice(0)],
    ['a reading just before a reorg', null, 'b: a reorg reached', lostBranch('b', 40_700)],
    ['the same after a missed answer', null, 'b: a reorg', all(lostBranch('b', 40_700), silent(40_500, 41_000, ['b']))],
    ['a reorg on another node', false, 'a serves r21', lostBranch('a', 40_700)],
    ['a reorg before the reading', false, 'b serves r21', lostBranch('b', 41_000)],
    ['a reorg after it', null, 'b: a reorg', all(lostBranch('b', 50_000), headAt(['b'], 50_500, 51_000, 'r25', 25))],
  ])
  test('the evidence has what the value does not name', () => {
    const busy: RecordChange = run => void Object.assign(run.history[3]!, { blocks: [], problem: 'busy' })
    expect(finding('history', busy)).toMatchObject({ figures: { blocks: 30, changed: 0 }, evidence: [] })
    expect(finding('history', all(served(['a', 'b'], { hash: 'other' }), busy))).toMatchObject({
      figures: { blocks: 30, changed: 2 },
      evidence: ['b serves other at height 2, where the chain has m2', 'd: busy'],
    })
  })
  test('a node that cannot serve its blocks keeps the run from passing', () => {
    expect(judgeWith(run => void Object.assign(run.history[0]!, { problem: 'busy' })).result).toBe('inconclusive')
  })
})

describe('one state', () => {
  const stateless = (nodes: string[], from: number) => answers(nodes, from, Infinity, () => ({ state: undefined }))
  const weight = (nodes: string[], from: number, weight: number) =>
    answers(nodes, from, Infinity, () => ({ validators: { fromHeight: 1, members: [{ key: 'a', weight }] } }))
  /** Every block has another weight. On these heights, b reports that of the next block. */
  const moving = (isAhead: (height: number) => boolean) =>
    all(
      ...names.map(node =>
        answers([node], 0, Infinity, ({ head: { height } }) => {
          const weight = 1 + height + Number(node === 'b' && isAhead(height))
          return { validators: { fromHeight: height, members: [{ key: 'a', weight }] } }
        }),
      ),
    )
  testCases('state', [
    [
      'other weights, which change with every block',
      false,
      '2 validator sets at height 35',
      moving(height => height >= 35),
    ],
    ['a script that now and then reads the weights a block later', true, 'the same', moving(height => height % 3 > 0)],
    [
      'another validator set',
      false,
      '2 validator sets at height 35, 5.3 s after the last fault: one on a, c, d; one on b',
      all(weight(names, 0, 1), weight(['b'], 45_500, 2)),
    ],
    [
      'a new validator set that one node reports a block earlier',
      true,
      'the same',
      all(weight(names, 0, 1), weight(['b'], 45_500, 2), weight(names, 47_000, 2)),
    ],
    ['one root for each block', true, 'the same after each of', silent(45_000, 46_000, ['b'])],
    ['a network that never heals', true, 'the same', headAt(['b'], 40_000, Infinity, 'r25', 25)],
    ['a node whose last root is from the round of the heal', true, 'the same', stateless(['b'], 41_500)],
    [
      'two nodes report roots, one until the heal',
      null,
      'no state',
      all(stateless(['a', 'd'], 0), stateless(['b'], 40_000)),
    ],
    [
      'another root',
      false,
      '2 state roots at height 35, 5.3 s after the last fault: state-m35 on a, c, d; other on b',
      answers(['b'], 45_500, 46_500, ({ state }) => ({ state: { ...state!, root: 'other' } })),
    ],
    ['no roots', null, 'no state root', answers(names, 0, Infinity, () => ({ state: undefined }))],
    [
      'those of one node only',
      null,
      'no two nodes',
      answers(['a', 'b', 'c'], 0, Infinity, () => ({ state: undefined })),
    ],
  ])
  test('counts the blocks that were compared, and those that differ', () => {
    const other = answers(['b'], 57_500, 59_500, ({ state }) => ({ state: { ...state!, root: 'other' } }))
    // The heights 0 to 49, and five blocks of the losing branch.
    expect(finding('state', other)).toMatchObject({
      figures: { blocks: 55, differing: 2 },
      evidence: [expect.stringContaining('at height 48')],
    })
  })
  test('a node that was not compared since the heal keeps the run from passing', () => {
    const alone = answers(['b'], 40_000, Infinity, ({ state }) => ({
      state: { ...state!, hash: `own-${state!.hash}` },
    }))
    const mute = answers(['b'], 40_000, Infinity, () => ({ state: undefined }))
    for (const change of [alone, mute]) {
      const { result, reason } = judgeWith(change)
      expect([result, reason]).toEqual(['inconclusive', expect.stringContaining('no state of b since the heal')])
    }
  })
  test('a pass says that it was not measured', () => {
    const { reason } = judgeWith(answers(names, 0, Infinity, () => ({ state: undefined })))
    expect(reason).toMatch(/; not measured: state$/)
  })
})

describe('no double signing', () => {
  const proof =
    (producer: string, at: number): RecordChange =>
    run => {
      for (const node of run.testnet.nodes) node.validator = `key-${node.name}`
      run.events.push({ node: 'b', event: { at, kind: 'equivocation', producer, height: 24 } })
    }
  testCases('signing', [
    [
      'a proof',
      false,
      'a signed twice at height 24; b had the proof 850 ms after the last fault',
      proof('key-a', 41_000),
    ],
    [
      'on a chain without votes',
      false,
      'a signed twice',
      all(proof('key-a', 41_000), promises({ finality: 'reported' })),
    ],
    ['none, from clients that may not report one', null, 'does not promise', promises({ reportsDoubleSigning: false })],
    ['one from them', false, 'a signed twice', all(proof('key-a', 41_000), promises({ reportsDoubleSigning: false }))],
    [
      'against a beacon validator of no known node',
      false,
      'validator 7 signed twice',
      all(proof('validator 7', 41_000), promises({ blocks: 'duties' })),
    ],
    ['against an attacker', true, 'no node', proof('key-attacker', 41_000)],
    ['from an earlier run, found again', true, 'no node', all(proof('key-a', 500), proof('key-a', 41_000))],
  ])
  test('names the earliest proof against each validator, in the order of time', () => {
    const proofs = all(proof('key-c', 45_150), ...[44_150, 42_150, 43_150].map(at => proof('key-a', at)))
    expect(finding('signing', proofs)).toMatchObject({
      value: 'a signed twice at height 24; b had the proof 2.0 s after the last fault',
      figures: { validators: 2 },
      evidence: ['c signed twice at height 24; b had the proof 5.0 s after the last fault'],
    })
  })
  test('does not apply to a chain without votes or proofs', () =>
    expect(finding('signing', promises({ finality: 'reported', reportsDoubleSigning: false }))).toBeUndefined())
})
