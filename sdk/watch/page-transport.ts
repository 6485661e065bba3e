// How the light node of the page reaches full nodes: as their peer where it can, else through the command (ADR 34).
import type { BrowserTransport } from '../../api/testnet/browser-transports.ts'
import { UsageError } from '../errors.ts'

export const pageTransports = ['websocket', 'webrtc', 'relay'] as const
export type PageTransport = (typeof pageTransports)[number]

/**
 * Chooses the transport. `offered` lists those of the testnet's nodes, the preferred one first.
 * @throws UsageError if the wanted transport is not possible
 */
export function chooseTransport(offered: readonly BrowserTransport[], wanted?: PageTransport): PageTransport {
  const possible = [...offered, 'relay'] as const
  if (wanted === undefined || possible.includes(wanted)) return wanted ?? possible[0]
  throw new UsageError(
    `--transport: a browser cannot reach the nodes of this testnet over ${wanted}`,
    `use ${possible.join(' or ')}`,
  )
}
