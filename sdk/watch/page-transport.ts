// Chooses how the light node in the browser page of `trellis open` reaches full nodes (ADR 34). It connects to them as
// a peer where it can. Otherwise the command relays its requests.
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
