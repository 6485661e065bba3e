// What our validators sign, and how they get their chain back, in virtual time.
// @module-tag full
// @module-tag untimed

import { describe, expect, test } from 'vitest'
import { experimentYaml } from '../local/command-line.ts'
import { findingIn, linesOfFinding, remarksOn } from '../support/findings.ts'
import { passingRun, simulate } from '../support/simulated-run.ts'

describe('an honest validator never signs twice', () => {
  const testnet = (stack: string, consensus = 'chain', miners = 4) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  network: { stack: ${stack} }
  chain: { consensus: ${consensus}, blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups: [{ name: boot, role: bootstrap }, { name: miner, role: miner, count: ${miners} }]
`
  const wipe = (select: string) => `{ name: wipe, duration: 3s, select: { ${select} }, kill: { wipe: true } }`
  const wipeAndCut = (names: string) =>
    `${wipe(`names: [${names}]`)}\n    - { name: cut, at: 1s, duration: 25s, select: { names: [${names}] }, partition: { shape: isolate } }`

  async function expectOneSignature(faults: string, network: string): Promise<void> {
    const { log } = await passingRun(experimentYaml('small', faults), network, '1')
    expect(log.match(/.*"equivocation".*/g)).toBeNull()
  }

  test.each([
    ['websocket', 'chain'],
    ['kademlia', 'dag'],
  ])('on %s two validators that are wiped and cut off together wait for the others', (stack, consensus) =>
    expectOneSignature(wipeAndCut('miner-0, miner-1'), testnet(stack, consensus)),
  )

  test('a validator that is wiped and cut off does not start a DAG of its own', () =>
    expectOneSignature(wipeAndCut('miner-0'), testnet('kademlia', 'dag')))

  test('a sole validator that is wiped and cut off continues the chain of its peer', () =>
    expectOneSignature(wipeAndCut('miner-0'), testnet('websocket', 'chain', 1)))

  test('a wiped validator on slow links waits for the blocks that its peers claim', () =>
    expectOneSignature(
      `${wipe('names: [miner-0]')}\n    - { name: slow, duration: 25s, select: { groups: [miner] }, latency: { delay: 400ms } }`,
      testnet('websocket'),
    ))

  test('when all validators are wiped, they continue the chain that another node has kept', () =>
    expectOneSignature(wipe('groups: [miner]'), testnet('websocket')))

  test('when all nodes are wiped, they start a new chain and finalize it', async () => {
    // Without the long observation, the lost blocks would end the run before a checkpoint.
    const experiment = `${experimentYaml('small', wipe('groups: [boot, miner]'))}  heal: { within: 60s, observe: 40s }\n`
    const { record, verdict } = await simulate(experiment, testnet('websocket'))
    const miner = record.samples.filter(({ node, status }) => node === 'miner-0' && status)
    const finalized = miner.map(({ status }) => status!.finalized.height)
    expect(finalized.lastIndexOf(0)).toBeGreaterThan(finalized.findIndex(height => height > 0))
    // The first new checkpoint conflicts with one from before, which ends the run.
    expect(findingIn(verdict, 'fork'), verdict.reason).toMatchObject({ passed: false, cause: 'proof' })
    expect(record.events.findLast(({ event }) => event.kind === 'finalized')!.event.at).toBeGreaterThan(
      record.windows[0]!.endedAt!,
    )
  })
})

describe('twins', () => {
  const testnet = (network: string) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  network: { ${network} }
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: twin, role: twin, twinOf: miner, count: 2 }
`
  const twins = (more: string) => experimentYaml('small', `{ name: twins, duration: 20s, ${more} }`)

  const verdictOf = async (experiment: string) => (await simulate(experiment, testnet('stack: websocket'))).verdict

  test.each(['stack: kademlia', 'stack: casper, topology: { shape: full }'])(
    'with %s the chain stays safe beside one twin',
    async network => {
      const { verdict } = await passingRun(twins('select: { names: [miner-1] }, twins: {}'), testnet(network))
      expect(findingIn(verdict, 'effect').value).toMatch(/twin-1 signed [1-9].* miner-1 signed [1-9]/)
    },
  )

  test('a twin that has ended starts again for the next repetition, and is noticed', async () => {
    const repeated = twins('select: { names: [miner-0] }, repeat: { every: 21s, times: 2 }, twins: {}')
    const { record, verdict } = await passingRun(repeated, testnet('stack: websocket'))
    expect(record.windows).toHaveLength(2)
    expect(remarksOn(verdict, 'signing')).toMatch(/^miner-0 signed twice/)
  })

  test('twins of half of the weight finalize conflicting blocks', async () => {
    const verdict = await verdictOf(twins('twins: {}'))
    expect(findingIn(verdict, 'fork')).toMatchObject({ passed: false, cause: 'proof' })
    expect(findingIn(verdict, 'fork').figures).toMatchObject({
      conflicts: expect.toSatisfy(count => count > 0),
      withoutQuorum: 0,
    })
    expect(remarksOn(verdict, 'signing')).toMatch(/^50 % of the weight had twins/)
  })

  test('a twin that does not catch up in time leaves the run inconclusive', async () => {
    const verdict = await verdictOf(twins('select: { count: 1 }, twins: { catchUpWithin: 1s }'))
    expect(verdict.result).toBe('inconclusive')
    expect(linesOfFinding(findingIn(verdict, 'effect'))).toContain('raise `twins.catchUpWithin`')
  })
})

describe('snapshots', () => {
  // Among nodes with the same head, the runner asks the first one first, which starts from a snapshot.
  const testnet = (stack: string) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  network: { stack: ${stack} }
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  defaults: { logLevel: debug }
  groups:
    - { name: agile, role: miner, sync: snapshot }
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 3 }
    - { name: thorough, role: full }
    - { name: late, role: full, sync: snapshot, joins: { after: 20s } }
`
  const experiment = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: wipe }
spec:
  testnet: small
  faults:
    - { name: first, duration: 12s, select: { names: [agile-0] }, kill: { wipe: true } }
    - { name: second, duration: 20s, select: { names: [thorough-0] }, kill: { wipe: true } }
  limits: [{ figure: reorgDepth, during: recovery, atMost: 3 }]
`

  test.each(['websocket', 'kademlia'])(
    'on %s a wiped miner and a new node start from snapshots, and the run passes',
    async stack => {
      const { log } = await passingRun(experiment, testnet(stack))
      const logged = (pattern: RegExp) => log.split('\n').filter(line => pattern.test(line))
      expect(logged(/"snapshot".*agile-0/)).toEqual([
        expect.stringContaining('no peer has a finalized checkpoint'),
        expect.stringContaining('installed'),
      ])
      expect(logged(/"snapshot".*late-0/)).toEqual([expect.stringContaining('installed')])
      expect(logged(/equivocation|sync-empty-answer|sync-wrong|"level":"error"/)).toEqual([])
    },
  )

  const pruning = (stack: string, role: string) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  network: { stack: ${stack}, topology: { shape: full } }
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: miner, role: miner, count: 4, sync: snapshot }
    - { name: laptop, role: ${role}, sync: snapshot }
`
  const absence = (fault: string) => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: away }
spec:
  testnet: small
  faults:
    - { name: away, duration: 50s, select: { groups: [laptop] }, ${fault} }
    - { name: pruned, at: 10s, duration: 3s, select: { groups: [miner] }, kill: { wipe: true, stagger: 8s } }
  heal: { within: 30s }
`

  test.each([
    { stack: 'kademlia', role: 'full', fault: 'kill: {}' },
    // It has a branch of its own.
    { stack: 'websocket', role: 'miner', fault: 'partition: { shape: isolate }' },
  ])('on $stack a $role node takes a snapshot when its peers no longer keep the blocks that it lacks', async row => {
    const { log } = await passingRun(absence(row.fault), pruning(row.stack, row.role), '1')
    expect(log.match(/"snapshot".*laptop-0.*installed/g)).toHaveLength(1)
    expect(log.match(/.*(equivocation|"level":"error").*/g)).toBeNull()
  })
})
