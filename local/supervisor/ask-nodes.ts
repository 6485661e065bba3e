// Asks the nodes of a testnet on this machine for their status, as close to one moment as their number allows.
import { isHonest } from '../../api/control/attack.ts'
import { followsChain } from '../../api/testnet/roles.ts'
import { NodeWatcher } from '../../chaos/target/node-watcher.ts'
import type { Observation } from '../../testnet/state/convergence.ts'
import type { NodeState, TestnetRecord } from '../state/record.ts'

const MAX_RECENT = 64
/** A node that does not answer within this counts as silent. */
const MAX_ANSWER_MS = 1_500

export interface AskNodesOptions {
  /** Only nodes in these states are asked. By default these are the ready ones, and those that can report why not. */
  readonly states?: readonly NodeState[]
  /** The time limit for all nodes together; no limit by default. */
  readonly withinMs?: number
  /** Chooses the processes to ask. By default these are the nodes that follow the chain. */
  readonly among?: typeof followsChain
  readonly watcher?: NodeWatcher
}

/**
 * Returns the status of every node that has joined, except twins and services. A status is null if the node did not
 * answer in time or was not asked.
 */
export async function askNodes(
  { name: testnet, nodes }: Pick<TestnetRecord, 'name' | 'nodes'>,
  {
    states = ['ready', 'unable'],
    withinMs = Infinity,
    among = followsChain,
    watcher = new NodeWatcher(),
  }: AskNodesOptions = {},
): Promise<Observation> {
  const joined = nodes.filter(node => node.state !== 'not-joined' && among(node))
  const deadline = Date.now() + withinMs
  const targets = joined
    .filter(({ state }) => states.includes(state))
    .map(({ name, address }) => ({ name, host: address.host, port: address.http }))
  const options = { testnet, maxRecent: MAX_RECENT, withinMs: MAX_ANSWER_MS }
  const round = await watcher.round(testnet, targets, options, () => deadline - Date.now())
  const answers = new Map(joined.map(({ name }) => [name, round.get(name)?.status ?? null]))
  return { at: Date.now(), nodes: answers, attackers: nodes.flatMap(node => (isHonest(node) ? [] : node.name)) }
}
