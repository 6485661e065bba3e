// The transactions of a simulated run. Their way through the network is not simulated: on each branch, they are in the
// first block after a given time.
import type { BlockResults, OperationOf, SendResult } from '../../api/workload/operations.ts'
import type { SimulatedNode } from './node.ts'
import type { Simulation } from './simulation.ts'

type Result = BlockResults['transactions'][number]

const FEW = 8
/** A few are sent in this time from the start of the faults; the shortest fault lasts 4 s. */
const SENT_MS = [1_600, 2_400] as const
const POLL_MS = 100

/** Records the operations that a story makes, and the results of all blocks. */
export class SimulatedWorkload {
  readonly #simulation: Simulation
  readonly #planned: { readonly result: Result; readonly dueAt: number }[] = []

  constructor(simulation: Simulation) {
    this.#simulation = simulation
    Object.assign(simulation.record, { operations: [], blockReadings: [] })
    this.#readBlocks()
  }

  send(node: SimulatedNode, id: string, answer: Partial<SendResult> = {}): void {
    this.#simulation.record.operations!.push({ kind: 'send', outcome: 'ok', id, ...answer, ...this.#placed(node) })
  }

  lookUp(node: SimulatedNode, id: string, found: 'pool' | 'nowhere'): void {
    this.#simulation.record.operations!.push({ kind: 'lookup', outcome: 'ok', id, found, ...this.#placed(node) })
  }

  /** Puts the transaction into the first block after this wait. */
  execute(id: string, waitMs: number, result: Partial<Result> = {}): void {
    this.#planned.push({ result: { id, ...result }, dueAt: this.#simulation.agenda.now + waitMs })
  }

  #placed({ name }: SimulatedNode) {
    const { now } = this.#simulation.watcher
    return { node: name, start: now, end: now }
  }

  #readBlocks(): void {
    const { agenda, network, record, isOver } = this.#simulation
    if (isOver) return
    for (const { ref, parent, madeAt, producer } of network.blocks.slice(record.blockReadings!.length)) {
      const due = this.#planned.filter(({ dueAt }) => (parent?.madeAt ?? 0) <= dueAt && dueAt < madeAt)
      const results = { ...ref, parent: parent?.hash ?? '', transactions: due.map(({ result }) => result) }
      const placed = this.#placed(network.nodes[producer] ?? network.nodes[0]!)
      record.blockReadings!.push({ ...results, ...placed })
      const found = { block: ref.hash, height: ref.height, count: due.length }
      if (due.length > 0) record.operations!.push({ kind: 'lookups', outcome: 'ok', ...found, ...placed })
    }
    agenda.after(POLL_MS, () => this.#readBlocks())
  }
}

/** Sends a few transactions early in the first fault. Their ids have the prefix only in the nodes' answers. */
export function sendFew(simulation: Simulation, waitMs: () => number, prefix = ''): void {
  const { agenda, chance, network, record } = simulation
  const workload = new SimulatedWorkload(simulation)
  for (let index = 0; index < FEW; index++)
    agenda.after(record.experiment.faults[0]!.atMs + chance.between(...SENT_MS), () => {
      const id = `${index}`.repeat(64)
      workload.send(chance.pick(network.nodes), prefix + id)
      workload.execute(id, waitMs())
    })
}

export const simulatedSends = ({ record }: Simulation): OperationOf<'send'>[] =>
  (record.operations ?? []).filter(operation => operation.kind === 'send')

/** Returns when each execution on the longest chain was made, by id. */
export function executionTimes({ network, record }: Simulation): Map<string | undefined, number[]> {
  const readings = new Map(record.blockReadings?.map(reading => [reading.hash, reading]))
  const [head] = network.nodes.map(({ ledger }) => ledger.head).sort((a, b) => b.height - a.height)
  const times = new Map<string | undefined, number[]>()
  for (let block = head ?? null; block; block = block.parent)
    for (const { id } of readings.get(block.hash)?.transactions ?? []) times.getOrInsert(id, []).unshift(block.madeAt)
  return times
}

/** Returns when the block with the transaction was made; undefined when it is in none. */
export const includedAt = (simulation: Simulation, { id }: OperationOf<'send'>): number | undefined =>
  executionTimes(simulation).get(id?.replace(/^0x/, ''))?.[0]
