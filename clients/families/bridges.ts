// Opens the bridges between the chains of a run, as IBC channels or as the user's file describes them.
import type { BridgeRoute, BridgeSettings, TransferLimit } from '../../api/testnet/bridge.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import { describedRoute } from '../checks/bridge.ts'

type Bridge = BridgeSettings & Pick<BridgeRoute, 'from' | 'to'> & TransferLimit

/**
 * Returns the routes of all bridges: two for an IBC channel, and one for any other entry. `commandsOf` takes the name
 * of a bridge. CosmJS is large, so it is loaded only for `ibc`.
 */
export async function openRoutes(bridges: readonly Bridge[], commandsOf: (bridge: string) => Exec) {
  const openIbc = bridges.some(({ ibc }) => ibc)
    ? (await import('../cosmos/ibc/routes.ts')).ibcRouteOpener()
    : undefined
  return bridges.flatMap(bridge =>
    (bridge.ibc && openIbc ? openIbc(bridge) : [describedRoute(bridge, commandsOf(bridge.name))]).map(route => ({
      route,
      bridge: bridge.name,
      withinMs: bridge.withinMs,
      afterCut: bridge.afterCut,
    })),
  )
}
