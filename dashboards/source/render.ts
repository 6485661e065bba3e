// Converts a dashboard to Grafana's JSON.

import {
  AnnotationQueryBuilder,
  type Dashboard,
  DashboardBuilder,
  DashboardCursorSync,
  DashboardLinkBuilder,
  DashboardLinkType,
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  RowBuilder,
  VariableRefresh,
  VariableSort,
} from '@grafana/grafana-foundation-sdk/dashboard'
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus'
import type { DashboardSource, PanelSource } from './panel.ts'
import { datasource, panelHeight, renderPanel } from './render-panel.ts'
import { seen, sum } from './series.ts'

/** The tag by which the dashboards link to each other. */
const TAG = 'trellis'
const COLUMNS = 24

/** Shows the links and annotations on the page. The SDK would always hide them in a menu of Grafana 12. */
function withVisibleControls(dashboard: Dashboard): Dashboard {
  for (const shown of [...(dashboard.links ?? []), ...(dashboard.annotations.list ?? [])]) delete shown.placement
  return dashboard
}

type Variable = DashboardSource['variables'][number]

/** Returns the dashboard as Grafana's JSON model. */
export function renderDashboard(source: DashboardSource): Dashboard {
  const builder = new DashboardBuilder(source.title)
    .uid(source.uid)
    .description(source.description)
    .tags([TAG])
    .readonly()
    .timezone('browser')
    .time({ from: 'now-15m', to: 'now' })
    .refresh('5s')
    .tooltip(DashboardCursorSync.Crosshair)
    .link(
      new DashboardLinkBuilder('Trellis')
        .type(DashboardLinkType.Dashboards)
        .tags([TAG])
        .asDropdown(false)
        .includeVars(true)
        .keepTime(true),
    )
    .withVariable(new DatasourceVariableBuilder('datasource').label('Data source').type('prometheus'))
  for (const name of source.variables) builder.withVariable(variable(name))
  if (source.variables.includes('testnet')) builder.annotation(faults())
  place(source, builder)
  return withVisibleControls(builder.build())
}

/** Gives each dropdown of a dashboard the metric whose labels fill it, and says whether it allows several values. */
const sources: Record<Variable, { metric: string; label: string; several: boolean }> = {
  namespace: { metric: 'trellis_testnet_nodes', label: 'Namespace', several: false },
  testnet: { metric: 'trellis_testnet_nodes{namespace=~"$namespace"}', label: 'Testnet', several: false },
  group: {
    metric: 'trellis_node_info{namespace=~"$namespace",testnet=~"$testnet"}',
    label: 'Group',
    several: true,
  },
  node: {
    metric: 'trellis_node_info{namespace=~"$namespace",testnet=~"$testnet",group=~"$group"}',
    label: 'Node',
    several: true,
  },
  operator: { metric: 'leader_election_master_status', label: 'Operator', several: true },
}

function variable(name: Variable): QueryVariableBuilder {
  const { metric, label, several } = sources[name]
  const values = `label_values(${metric}, ${name === 'operator' ? 'instance' : name})`
  const builder = new QueryVariableBuilder(name)
    .label(label)
    .datasource(datasource)
    .query({ qryType: 1, query: values, refId: name })
    .definition(values)
    .refresh(VariableRefresh.OnTimeRangeChanged)
    .sort(VariableSort.NaturalAsc)
    .multi(several)
    .includeAll(several)
  if (several) builder.allValue('.*').current({ text: 'All', value: '$__all' })
  return builder
}

/** Shades the times in which an experiment has a fault in force. */
function faults(): AnnotationQueryBuilder {
  return new AnnotationQueryBuilder()
    .name('Faults')
    .datasource(datasource)
    .enable(true)
    .iconColor('orange')
    .target(new DataqueryBuilder().refId('Faults').expr(faultWindows).range())
    .expr(faultWindows)
    .titleFormat('{{experiment}}')
    .textFormat('faults active')
    .step('')
}
export const faultWindows = `${sum('experiment', seen.gauge('trellis_experiment_faults_active'))} > 0`

/** Places the rows from top to bottom. The panels of a line fill its width, and are equally high. */
function place({ rows }: DashboardSource, builder: DashboardBuilder): void {
  let id = 1
  let y = 0
  for (const { title, collapsed, panels } of rows) {
    const row = new RowBuilder(title).id(id++).gridPos({ x: 0, y: y++, w: COLUMNS, h: 1 })
    const top = y
    const placed = linesOf(panels).flatMap(line => {
      const h = Math.max(...line.map(panelHeight))
      const edge = (at: number): number => Math.round((COLUMNS * widthOf(line.slice(0, at))) / widthOf(line))
      y += h
      return line.map((panel, at) => renderPanel(panel, id++, { x: edge(at), y: y - h, w: edge(at + 1) - edge(at), h }))
    })
    if (collapsed) {
      // Grafana keeps the panels of a collapsed row inside it, and makes room for them when it is opened.
      for (const panel of placed) row.withPanel(panel)
      builder.withRow(row.collapsed(true))
      y = top
    } else {
      builder.withRow(row)
      for (const panel of placed) builder.withPanel(panel)
    }
  }
}

const widthOf = (panels: readonly PanelSource[]): number => panels.reduce((total, { width }) => total + width, 0)

/** Breaks the panels into lines, each with as many panels as fit. */
function linesOf(panels: readonly PanelSource[]): PanelSource[][] {
  const lines: PanelSource[][] = []
  for (const panel of panels) {
    const last = lines.at(-1)
    if (last && widthOf([...last, panel]) <= COLUMNS) last.push(panel)
    else lines.push([panel])
  }
  return lines
}
