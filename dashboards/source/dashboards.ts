// All dashboards, in the order of their links.
import { chain } from './chain.ts'
import { chaos } from './chaos.ts'
import { otherClients } from './clients.ts'
import { gossip } from './gossip.ts'
import { nodes } from './node.ts'
import { operators } from './operator.ts'
import type { DashboardSource } from './panel.ts'
import { renderDashboard } from './render.ts'
import { testnet } from './testnet.ts'

export const dashboards: readonly DashboardSource[] = [testnet, gossip, chain, nodes, otherClients, chaos, operators]

const folders = ['dashboards/grafana', 'charts/trellis/files/dashboards'] as const

/**
 * Returns the text of each generated file by its path. There is one copy for Grafana's provisioning, and one for the
 * chart, which cannot read files outside its own folder.
 */
export function dashboardFiles(): Record<string, string> {
  const files: Record<string, string> = {}
  for (const source of dashboards) {
    const content = `${JSON.stringify(renderDashboard(source), null, 2)}\n`
    for (const folder of folders) files[`${folder}/${source.uid}.json`] = content
  }
  return files
}
