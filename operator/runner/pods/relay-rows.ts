// Applies link rules to a testnet's connections to other testnets. Each pod that uses another testnet has relays of its
// own.

import { faultStatusSchema } from '../../../api/observing/read-node.ts'
import { RELAY_ROWS_ROUTE } from '../../../api/testnet/several-testnets.ts'
import { callNode, type NodeCallOptions, type NodeEndpoint } from '../../../chaos/target/node-client.ts'
import type { ChaosTarget } from '../../../chaos/target/target.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'

/**
 * Returns the store for these rules. `holders` returns the nodes and services with relays that have a pod now. A pod
 * that comes later gets a rule with its next renewal.
 */
export function podRelayRows(
  holders: () => readonly NodeEndpoint[],
  notAfter: number,
): NonNullable<ChaosTarget['linksToOthers']> {
  const callAll = (method: string, id: string, options: NodeCallOptions, body?: object) =>
    Promise.all(
      holders().map(({ adminUrl: base, adminToken: token }) => {
        const call = () =>
          callNode({ base, token, method, path: `${RELAY_ROWS_ROUTE}/${encodeURIComponent(id)}`, body }, options)
        // The call is retried once, because a kill of the program at the same moment resets the connection.
        return call().catch(error => (error.code === 'ECONNRESET' ? call() : Promise.reject(error)))
      }),
    )
  return {
    put: async (_, row, options) =>
      void (await callAll('PUT', row.id, options, { ...row, endsAt: Math.min(row.endsAt, notAfter) })),
    async end(_, id, options) {
      const all = (await callAll('DELETE', id, options)).flatMap(
        text => faultStatusSchema.safeParse(tryParseJson(text)).data ?? [],
      )
      return all[0] && { ...all[0], links: all.flatMap(({ links }) => links) }
    },
  }
}
