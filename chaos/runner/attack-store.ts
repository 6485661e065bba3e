// Orders of attacks, held by the attackers through their administration ports.
import type { AttackOrder } from '../../api/attack.ts'
import type { FaultWindow } from '../record.ts'
import { NodeClient, type NodeEndpoint } from './node-client.ts'
import type { FaultStore } from './target.ts'

/** Ending an attack adds the attacker's report to the window. */
export function attackStore(
  nodes: readonly NodeEndpoint[],
  window: FaultWindow,
): Omit<FaultStore<AttackOrder>, 'inForce'> {
  const clientOf = (node: string): NodeClient => {
    const endpoint = nodes.find(({ name }) => name === node)
    if (!endpoint) throw new Error('the address of the attacker is unknown')
    return new NodeClient(endpoint)
  }
  return {
    put: async (node, order, options) => await clientOf(node).putAttack(order, options),
    end: async (node, id, options) => {
      const report = await clientOf(node).deleteAttack(id, options)
      if (report) window.attacks = [...(window.attacks ?? []).filter(other => other.node !== node), { node, ...report }]
      return undefined
    },
  }
}
