// Defines the parts from which the Grafana dashboards are written. render.ts converts them to Grafana's JSON.

/** Says when a panel has data: on every healthy testnet, or only in one case. Outside that case it shows the text. */
export type Shows =
  | 'healthy'
  /** The panel has data only during or after a fault. */
  | { readonly faults: string }
  /** The panel has data only after an attack. */
  | { readonly attack: string }
  /** The panel has data only in a cluster. */
  | { readonly cluster: string }
  /** The panel has data only with certain clients of other projects. */
  | { readonly client: string }

/**
 * `count` is a whole number, and `short` any other plain number. A rate is written as `blocks/s`. The other units are
 * Grafana's.
 */
export type PanelUnit = 'count' | 'short' | 'blocks' | `${string}/s` | 's' | 'bytes' | 'Bps' | 'percentunit' | 'hex'

/** The text and colour of a range of values. Bounds are included; null means no bound. */
export interface Meaning {
  readonly from: number | null
  readonly to: number | null
  /** Without a text, the panel shows the value itself. */
  readonly text?: string
  readonly color: Color
}
/** Green is only for a testnet that is healthy as a whole. A value that is merely normal is blue. */
export type Color = 'green' | 'yellow' | 'orange' | 'red' | 'blue' | 'purple' | 'gray' | `#${string}`

interface PanelQuery {
  readonly expression: string
  /** The name of the line. Grafana replaces `{{label}}` with the value of that label. */
  readonly legend: string
}

export interface PanelSource {
  readonly kind: 'lines' | 'number' | 'states' | 'heat' | 'table'
  readonly title: string
  /** What the panel shows, and how to read it. */
  readonly description: string
  readonly unit: PanelUnit
  readonly targets: readonly PanelQuery[]
  readonly shows: Shows
  /** The panel shows this text instead of "No data". Set it where a healthy testnet can have no data. */
  readonly withoutData?: string
  /** The width in columns, of which the page has 24. The panels of a line grow until they fill it. */
  readonly width: number
  /** These texts and colours replace the numbers of all series in `states`, and of the last target in a `number`. */
  readonly meanings?: readonly Meaning[]
  /** Draws lines on top of each other, so that the outline is their sum. */
  readonly stacked?: boolean
  /** Whether values may be below 0. */
  readonly signed?: boolean
}

interface RowSource {
  readonly title: string
  /** Whether the row starts collapsed. Set it for rows for which most testnets have no data. */
  readonly collapsed?: boolean
  readonly panels: readonly PanelSource[]
}

export interface DashboardSource {
  /** The uid must not change, because links, bookmarks and provisioning depend on it. */
  readonly uid: string
  readonly title: string
  readonly description: string
  readonly variables: readonly ('namespace' | 'testnet' | 'group' | 'node' | 'operator')[]
  readonly rows: readonly RowSource[]
}

type PanelOptions = Omit<PanelSource, 'kind' | 'shows' | 'width' | 'targets'> & {
  readonly shows?: Shows
  readonly width?: number
  /** Maps each legend to its PromQL expression. */
  readonly of: Readonly<Record<string, string>>
}

const panel =
  (kind: PanelSource['kind'], usualWidth: number) =>
  ({ of, shows = 'healthy', width = usualWidth, ...rest }: PanelOptions): PanelSource => ({
    kind,
    ...rest,
    shows,
    width,
    targets: Object.entries(of).map(([legend, expression]) => ({ legend, expression })),
  })

/** Makes a graph of values over time. */
export const lines = panel('lines', 8)
/** Makes a panel that shows the latest values in large type. */
export const number = panel('number', 4)
/** Makes a timeline with a band for each series, in the colours and texts of its values. */
export const states = panel('states', 24)
/** Makes a heat map of a histogram over time, from an expression that returns its buckets by `le`. */
export const heat = panel('heat', 8)
/** Makes a table with a row for the labels of each series. */
export const table = panel('table', 24)

/** Returns the panels of a row that has data only in the given case. */
export const onlyIf = (shows: Shows, panels: readonly PanelSource[]): PanelSource[] =>
  panels.map(each => ({ ...each, shows }))
