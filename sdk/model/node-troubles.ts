// Formats messages about nodes on this machine that cannot run, and how to restart them.

import { suggest } from '../../foundation/text/command-line.ts'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { restartAdvice } from '../../local/advice.ts'
import { cannotRun } from '../../local/state/record.ts'

const MAX_SHOWN = 5
const ATTACHED_ADVICE = "see the node's own log, or correct `client.exec` and attach again"

interface NodeState {
  readonly name: string
  readonly state: string
  readonly reason?: string | undefined
}

/**
 * Returns one sentence for each reason why nodes cannot run. After five reasons, it only counts the remaining nodes.
 */
export function nodeTroubles(testnet: string, nodes: readonly NodeState[], lacksRestart = false): string[] {
  // A reason may contain the node's folder, so the name is masked before reasons are compared.
  const byReason = Map.groupBy(nodes.filter(cannotRun), ({ name, reason = '' }) => reason.replaceAll(name, 'NODE'))
  const all = [...byReason].map(([reason, members]) => {
    const [first] = members
    const node = members.length === 1 && first ? first : { name: 'NODE', reason }
    const advice = lacksRestart ? ATTACHED_ADVICE : restartAdvice(testnet, node.name, reason)
    return `${listed(members.map(({ name }) => name))} cannot run: ${node.reason || 'no reason given'}; ${advice}`
  })
  const rest = [...byReason.values()].slice(MAX_SHOWN).flat().length
  const shown = all.slice(0, MAX_SHOWN)
  return rest > 0 ? [...shown, `${plural(rest, 'more node')} cannot run; see ${suggest`nodes ${testnet}`}`] : shown
}

/**
 * Returns a function that takes each later state of the nodes, and reports those that crash, cannot run or are
 * ready again.
 */
export function troubleReporter(
  testnet: string,
  first: readonly NodeState[],
  report: (line: string) => void,
  lacksRestart: boolean,
): (now: { readonly nodes: readonly NodeState[] }) => void {
  const known = new Map(first.map(node => [node.name, troubleOf(node)]))
  return ({ nodes }) => {
    const changed = nodes.filter(
      node => troubleOf(node) !== undefined && troubleOf(node) !== (known.get(node.name) ?? ''),
    )
    for (const line of nodeTroubles(testnet, changed, lacksRestart)) report(line)
    for (const node of changed) {
      known.set(node.name, troubleOf(node))
      if (node.state === 'waiting') report(`${node.name} restarts: ${node.reason}`)
      if (node.state === 'ready') report(`${node.name} is ready again`)
    }
  }
}

/** Returns an empty text for a node that is ready, and undefined for one that is between states. */
function troubleOf(node: NodeState): string | undefined {
  if (node.state === 'ready') return ''
  if (cannotRun(node)) return `cannot run: ${node.reason}`
  return node.state === 'waiting' ? `restarts: ${node.reason}` : undefined
}
