// Snapshots on every stack, and the verdict on nodes that use them.
// @module-tag full
// @module-tag untimed
import { afterAll, expect, test } from 'vitest'
import { stacks } from '../../api/stacks.ts'
import type { Verdict } from '../../api/verdict.ts'
import { commandLine } from '../local/command-line.ts'
import { passingRun } from '../support/simulated-run.ts'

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
  heal: { lostTransactions: 0 }
`

const cli = commandLine()
afterAll(() => cli.remove())

test.each(stacks)('on %s a wiped miner and a new node start from snapshots, and the run passes', async stack => {
  await passingRun(cli, experiment, testnet(stack), '--log', 'nodes.log')
  const logged = (pattern: RegExp) =>
    cli
      .read('nodes.log')
      .split('\n')
      .filter(line => pattern.test(line))
  expect(logged(/"snapshot".*agile-0/)).toEqual([
    expect.stringContaining('no peer has a finalized checkpoint'),
    expect.stringContaining('installed'),
  ])
  expect(logged(/"snapshot".*late-0/)).toEqual([expect.stringContaining('installed')])
  expect(logged(/equivocation|sync-empty-answer|sync-wrong|"level":"error"/)).toEqual([])
})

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
  ...stacks.map(stack => ({ stack, role: 'full', fault: 'kill: {}' })),
  // It has a branch of its own.
  { stack: 'websocket', role: 'miner', fault: 'partition: { shape: isolate }' },
])('on $stack a $role node takes a snapshot when its peers no longer keep the blocks that it lacks', async row => {
  for (const seed of ['1', '2']) {
    const files = [
      cli.file('away.yaml', absence(row.fault)),
      '--on',
      cli.file('net.yaml', pruning(row.stack, row.role)),
    ]
    const { stdout } = await cli.run(
      'chaos',
      'run',
      ...files,
      '--simulated',
      '--seed',
      seed,
      '--log',
      'nodes.log',
      '-o',
      'json',
    )
    // No node keeps the blocks with the canary transactions, but their accounts show them.
    const { result, reason } = JSON.parse(stdout) as Verdict
    expect(result, reason).toBe('passed')
    const log = cli.read('nodes.log')
    expect(log.match(/"snapshot".*laptop-0.*installed/g)).toHaveLength(1)
    expect(log.match(/.*(equivocation|"level":"error").*/g)).toBeNull()
  }
})
