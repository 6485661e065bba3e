// Converts a panel to Grafana's JSON.
import type { Builder, Dataquery } from '@grafana/grafana-foundation-sdk/cog'
import {
  BigValueColorMode,
  BigValueGraphMode,
  BigValueTextMode,
  HeatmapCellLayout,
  LegendDisplayMode,
  LegendPlacement,
  ReduceDataOptionsBuilder,
  SortOrder,
  StackingConfigBuilder,
  StackingMode,
  TooltipDisplayMode,
  VisibilityMode,
  VizLegendOptionsBuilder,
  VizOrientation,
  VizTooltipOptionsBuilder,
} from '@grafana/grafana-foundation-sdk/common'
import {
  DashboardLinkBuilder,
  DashboardLinkType,
  FieldColorBuilder,
  FieldColorModeId,
  type GridPos,
  MappingType,
  type Panel,
  type ValueMapping,
} from '@grafana/grafana-foundation-sdk/dashboard'
import * as heatmap from '@grafana/grafana-foundation-sdk/heatmap'
import { DataqueryBuilder, PromQueryFormat } from '@grafana/grafana-foundation-sdk/prometheus'
import * as stat from '@grafana/grafana-foundation-sdk/stat'
import * as statetimeline from '@grafana/grafana-foundation-sdk/statetimeline'
import * as tablePanel from '@grafana/grafana-foundation-sdk/table'
import * as timeseries from '@grafana/grafana-foundation-sdk/timeseries'
import type { Meaning, PanelSource, PanelUnit } from './panel.ts'

/** Every panel uses the data source that is selected at the top. */
export const datasource = { type: 'prometheus', uid: '$datasource' } as const

/** Returns the id by which Grafana refers to a panel's query: A for the first, B for the second, and so on. */
const letter = (at: number): string => String.fromCharCode('A'.charCodeAt(0) + at)

/** Returns the panel at its position in the grid. */
export function renderPanel(source: PanelSource, id: number, place: GridPos): Builder<Panel> {
  const { kind, shows, unit } = source
  const builder = builders[kind](source)
  // This text replaces "No data", which would suggest a problem with the scrape.
  const withoutData = shows === 'healthy' ? source.withoutData : Object.values(shows)[0]
  if (withoutData) builder.noValue(withoutData)
  if (['count', 'blocks', 'hex'].includes(unit)) builder.decimals(0)
  builder.id(id).title(source.title).description(source.description).datasource(datasource).gridPos(place)
  builder.unit(grafanaUnit(unit))
  return builder
}

/** Returns the height in rows of the grid. The height of a timeline depends on how many bands it can have. */
export function panelHeight({ kind, targets }: PanelSource): number {
  if (kind !== 'states') return kind === 'number' ? 4 : 8
  const legend = targets[0]?.legend ?? ''
  if (legend === '{{node}}') return 8
  return legend === '{{condition}}' ? 6 : 4
}

/** Returns Grafana's name of a unit. Counts do not use `short`, which would round a height of 1,234 to "1 K". */
const grafanaUnit = (unit: PanelUnit): string =>
  unit === 'count' ? 'locale' : unit === 'blocks' || unit.endsWith('/s') ? `suffix:${unit}` : unit

const fixedColor = (color: string) => new FieldColorBuilder().mode(FieldColorModeId.Fixed).fixedColor(color)
const legendBelow = () =>
  new VizLegendOptionsBuilder().displayMode(LegendDisplayMode.List).placement(LegendPlacement.Bottom).showLegend(true)
const hasOneSeries = ({ targets }: PanelSource): boolean => targets.length === 1 && !targets[0]?.legend.includes('{{')

const builders = {
  lines: renderLines,
  number: renderNumber,
  states: renderStates,
  heat: renderHeat,
  table: renderTable,
}

function queries(source: PanelSource, shape: (query: DataqueryBuilder) => DataqueryBuilder): Builder<Dataquery>[] {
  return source.targets.map(({ expression, legend }, at) =>
    shape(new DataqueryBuilder().refId(letter(at)).datasource(datasource).expr(expression).legendFormat(legend)),
  )
}

/** Returns the lowest value at which the axis of a graph may end. */
function softMaxOf(unit: PanelUnit): number {
  if (unit === 's' || unit === 'percentunit') return 0.01
  return unit.startsWith('B') ? 10 : 1
}

function renderLines(source: PanelSource): timeseries.PanelBuilder {
  const builder = new timeseries.PanelBuilder()
    .targets(queries(source, query => query.range()))
    // Grafana would scale a graph of zeros to 100, which is 1.67 minutes or 10,000 %.
    .axisSoftMax(softMaxOf(source.unit))
    .lineWidth(1)
    .fillOpacity(source.stacked ? 25 : 0)
    .showPoints(VisibilityMode.Never)
    .legend(legendBelow())
    .tooltip(new VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Multi).sort(SortOrder.Descending))
  if (source.stacked) builder.stacking(new StackingConfigBuilder().mode(StackingMode.Normal))
  if (hasOneSeries(source)) builder.colorScheme(fixedColor('blue'))
  if (!source.signed) builder.min(0)
  return builder
}

function renderNumber(source: PanelSource): stat.PanelBuilder {
  const { meanings, targets } = source
  const builder = new stat.PanelBuilder()
    .targets(queries(source, query => query.instant()))
    .reduceOptions(new ReduceDataOptionsBuilder().calcs(['lastNotNull']))
    // Grafana's default is green below 80 and red above, whatever is counted.
    .colorScheme(fixedColor('text'))
    .colorMode(BigValueColorMode.Value)
    .graphMode(BigValueGraphMode.None)
    .textMode(meanings || hasOneSeries(source) ? BigValueTextMode.Value : BigValueTextMode.ValueAndName)
  if (!meanings) return builder
  return builder
    .orientation(VizOrientation.Horizontal)
    .overrideByQuery(letter(targets.length - 1), [{ id: 'mappings', value: mappings(meanings) }])
}

/**
 * Renders a timeline. It maps values to colours, because with colours from thresholds Grafana would show their bounds
 * instead of the texts (Grafana's issues 41075 and 71804).
 */
function renderStates(source: PanelSource): statetimeline.PanelBuilder {
  return new statetimeline.PanelBuilder()
    .targets(queries(source, query => query.range()))
    .mappings(mappings(source.meanings ?? []))
    .colorScheme(fixedColor('gray'))
    .mergeValues(true)
    .showValue(VisibilityMode.Auto)
    .rowHeight(0.85)
    .fillOpacity(75)
    .legend(legendBelow())
    .dataLinks(source.targets.some(({ legend }) => legend === '{{node}}') ? [linkToNodeDashboard()] : [])
}

function renderHeat(source: PanelSource): heatmap.PanelBuilder {
  return new heatmap.PanelBuilder()
    .targets(queries(source, query => query.range().format(PromQueryFormat.Heatmap)))
    .calculate(false)
    .rowsFrame(new heatmap.RowsHeatmapOptionsBuilder().layout(HeatmapCellLayout.Auto))
    .yAxis(new heatmap.YAxisConfigBuilder().unit(grafanaUnit(source.unit)))
    .cellValues(new heatmap.CellValuesBuilder().unit('short'))
    .tooltip(new heatmap.HeatmapTooltipBuilder().mode(TooltipDisplayMode.Single).yHistogram(true))
    .showLegend()
}

function renderTable(source: PanelSource): tablePanel.PanelBuilder {
  return new tablePanel.PanelBuilder()
    .targets(queries(source, query => query.instant().format(PromQueryFormat.Table)))
    .filterable(true)
    .withTransformation({ id: 'organize', options: { excludeByName: { Time: true, Value: true } } })
}

function linkToNodeDashboard(): DashboardLinkBuilder {
  return new DashboardLinkBuilder('This node').type(DashboardLinkType.Link).url(
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Grafana fills it in
    '/d/trellis-node?${datasource:queryparam}&${namespace:queryparam}&${testnet:queryparam}&var-node=${__field.labels.node}&${__url_time_range}',
  )
}

function mappings(meanings: readonly Meaning[]): ValueMapping[] {
  return meanings.map(({ from, to, text, color }, index) => ({
    type: MappingType.RangeToText,
    options: { from, to, result: { ...(text !== undefined && { text }), color, index } },
  }))
}
