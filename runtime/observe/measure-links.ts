import type { LinkRows } from '../links/link-rows.ts'
import type { Metrics } from './metrics.ts'

/** Sets the metrics of the node's link rules; call it at each scrape. */
export function measureLinks(metrics: Metrics, links: LinkRows): void {
  metrics.get('trellis_node_link_rows').set(links.status().length)
  for (const direction of ['in', 'out'] as const) {
    const { heldBytes, delayedBytes, leakedBytes } = links.totals[direction]
    metrics.raise('trellis_node_link_held_bytes_total', { direction }, heldBytes)
    metrics.raise('trellis_node_link_delayed_bytes_total', { direction }, delayedBytes)
    metrics.raise('trellis_node_link_leaked_bytes_total', { direction }, leakedBytes)
  }
}
