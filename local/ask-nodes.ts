// Asks the nodes of a testnet on this machine for their status, as close to one moment as their number allows.
import pLimit from 'p-limit'
import { isHonest } from '../api/attack.ts'
import type { NodeStatus } from '../api/observation.ts'
import { followsChain } from '../api/roles.ts'
import { askNode } from '../runtime/http/request-status.ts'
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
  /** The time limit for all nodes together; no limit by default. */
  readonly withinMs?: number
}

/** The status of every node that has joined, except twins and services; null when it did not answer in time or was not asked. */
export async function askNodes(
  { name: testnet, nodes }: Pick<TestnetRecord, 'name' | 'nodes'>,
  { states, withinMs = Number.POSITIVE_INFINITY }: AskNodesOptions,
): Promise<Observation> {
  const joined = nodes.filter(node => node.state !== 'not-joined' && followsChain(node))
  const answers = new Map<string, NodeStatus | null>(joined.map(({ name }) => [name, null]))
  const deadline = Date.now() + withinMs
  const asked = joined.filter(({ state }) => states.includes(state))
  await pLimit(MAX_AT_ONCE).map(asked, async ({ name, address }) => {
    const leftMs = Math.min(deadline - Date.now(), MAX_ANSWER_MS)
    if (leftMs <= 0) return
    const target = { name, host: address.host, port: address.http }
    const { status } = await askNode(target, { testnet, maxRecent: MAX_RECENT, withinMs: leftMs })
    answers.set(name, status ?? null)
  })
  return { at: Date.now(), nodes: answers, attackers: nodes.flatMap(node => (isHonest(node) ? [] : node.name)) }
}
