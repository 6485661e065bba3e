// Canary transactions of a simulated run. They do not travel: the first block after a given wait contains them.
import type { Canary } from '../../chaos/journal/record.ts'
import type { SimulatedBlock } from './ledger.ts'
import type { Simulation } from './simulation.ts'

const CANARIES = 8
/** They are sent in this time from the start of the faults; the shortest fault lasts 4 s. */
const SENT_MS = [1_600, 2_400] as const
const POLL_MS = 500

/** Sends canaries and keeps their fates up to date. `waiting`: their fate until they are included. */
export function simulateCanaries(
  simulation: Simulation,
  waitMs: () => number,
  waiting: 'pool' | 'missing' = 'pool',
): void {
  const { agenda, chance, network, record, watcher } = simulation
  record.canaryAccounts = 64
  for (let index = 0; index < CANARIES; index++)
    agenda.after(record.experiment.faults[0]!.atMs + chance.between(...SENT_MS), () => {
      const node = chance.pick(network.nodes)
      const canary: Canary = {
        index,
        id: `${index}`.repeat(64),
        node: node.name,
        side: index % 2,
        submittedAt: watcher.now,
        duringFault: 'pool',
        fate: waiting,
        blocks: [],
      }
      record.canaries.push(canary)
      const dueAt = agenda.now + waitMs()
      const poll = (): void => {
        if (simulation.isOver) return
        let block: SimulatedBlock | undefined
        for (let at = node.ledger.head; at.madeAt > dueAt; at = at.parent!) block = at
        Object.assign(canary, block ? { fate: 'included', blocks: [block.ref] } : { fate: waiting, blocks: [] })
        agenda.after(POLL_MS, poll)
      }
      poll()
    })
}

/** Returns when the block with the canary was made; undefined when it is in none. */
export const includedAt = ({ network }: Simulation, { blocks: [block] }: Canary): number | undefined =>
  network.blocks.find(({ hash }) => hash === block?.hash)?.madeAt
