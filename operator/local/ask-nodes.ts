// Asks the nodes of a testnet on this machine for their status, as close to one moment as their number allows.
import { isHonest } from '../../api/attack.ts'
import type { NodeStatus } from '../../api/observation.ts'
import { askNode } from '../ask-node.ts'
import type { Observation } from '../testnet/convergence.ts'
import type { NodeState, TestnetRecord } from './record.ts'

/** Concurrent requests; a thousand would time each other out. */
const MAX_AT_ONCE = 64
const MAX_RECENT = 64
/** A node that does not answer within this counts as silent. */
const MAX_ANSWER_MS = 1_500

export interface AskNodesOptions {
  /** Only nodes in these states are asked. */
  readonly states: readonly NodeState[]
  /** For all nodes together; no limit by default. */
  readonly withinMs?: number
}

/** The status of every node that has joined; null when it did not answer in time or was not asked. */
export async function askNodes(
  { name: testnet, nodes }: Pick<TestnetRecord, 'name' | 'nodes'>,
  { states, withinMs = Number.POSITIVE_INFINITY }: AskNodesOptions,
): Promise<Observation> {
  const joined = nodes.filter(({ state }) => state !== 'not-joined')
  const answers = new Map<string, NodeStatus | null>(joined.map(({ name }) => [name, null]))
  const deadline = Date.now() + withinMs
  const asked = joined.filter(({ state }) => states.includes(state)).values()
  const next = async (): Promise<void> => {
    for (const { name, address } of asked) {
      const left = deadline - Date.now()
      if (left <= 0) return
      const target = { name, host: address.host, port: address.http }
      const { status } = await askNode(target, {
        testnet,
        maxRecent: MAX_RECENT,
        withinMs: Math.min(left, MAX_ANSWER_MS),
      })
      answers.set(name, status ?? null)
    }
  }
  await Promise.all(Array.from({ length: Math.min(MAX_AT_ONCE, joined.length) }, next))
  return { at: Date.now(), nodes: answers, attackers: nodes.flatMap(node => (isHonest(node) ? [] : node.name)) }
}
