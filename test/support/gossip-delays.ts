// Delays of blocks in recorded runs, and the gossip model beside the code that it stands for.
import { parseRunRecord, type RunRecord } from '../../api/run.ts'
import type { StackName } from '../../api/stacks.ts'
import type { GossipFigures } from '../../sim/model/gossip.ts'
import type { CommandLine } from '../local/command-line.ts'

/** Milliseconds from producer to each other node, of the blocks that were produced since `since` and came by gossip. */
export const gossipDelays = ({ events }: RunRecord, since: number): number[] =>
  events.flatMap(({ event }) =>
    event.kind === 'block' && !/^(self|sync:)/.test(event.from) && event.at - event.delayMs >= since
      ? [event.delayMs]
      : [],
  )

/** The testnet `wide`: four miners among full nodes, all 50 ms apart. Without a `degree` they discover each other. */
export const wideTestnet = (
  stack: StackName,
  nodes: number,
  degree?: number,
): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: wide }
spec:
  chain: { blockInterval: 2s, finality: { checkpointInterval: 4 } }
  network:
    stack: ${stack}
    topology: { shape: ${degree === undefined ? 'discovered' : `random, degree: ${degree}`} }
    links: [{ delay: 50ms }]
  groups:
    - { name: boot, role: bootstrap, count: ${Math.ceil(nodes / 100)} }
    - { name: miner, role: miner, count: 4 }
    - { name: full, role: full, count: ${nodes - 4 - Math.ceil(nodes / 100)} }
`

/** A run needs a fault, and this one does not delay gossip. */
const quiet = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: quiet }
spec:
  testnet: wide
  steadyState: { finalizing: false }
  faults: [{ name: early, duration: 10s, select: { names: [full-0] }, clock: { ahead: 1s } }]
  heal: { observe: 1s }
`

/** Mean delay of a block in milliseconds: in the model, and in a simulated run once it is steady. */
export async function meanDelays(cli: CommandLine, testnet: string): Promise<{ model: number; code: number }> {
  const file = cli.file('wide.yaml', testnet)
  const [modelled, simulated] = await Promise.all([
    cli.run('model', 'gossip', file, '--blocks', '100', '-o', 'json'),
    cli.run('chaos', 'run', cli.file('quiet.yaml', quiet), '--on', file, '--simulated', '--record', 'run.json'),
  ])
  for (const { stdout, stderr } of [modelled, simulated]) if (stdout === '') throw new Error(stderr)
  const [figures] = JSON.parse(modelled.stdout) as GossipFigures[]
  const record = parseRunRecord(cli.read('run.json'))
  const steadyAt = record.windows[0]?.injectedAt
  if (!steadyAt) throw new Error(simulated.stdout)
  const delays = gossipDelays(record, steadyAt)
  return { model: figures!.delayMs!.mean, code: delays.reduce((sum, ms) => sum + ms) / delays.length }
}
