// The parts of a dashboard, independent of Grafana's JSON.

/** When a panel has data: on every healthy testnet, or only in the given case. Otherwise the panel shows the text. */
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

/** `count` is a whole number, `short` any other plain number, and `/s` follows what is counted. The others are Grafana's. */
export type PanelUnit = 'count' | 'short' | 'blocks' | `${string}/s` | 's' | 'bytes' | 'Bps' | 'percentunit' | 'hex'

/** The text and colour of a range of values. Bounds are included; null means no bound. */
export interface Meaning {
  readonly from: number | null
  readonly to: number | null
  /** Without it the value itself is shown. */
  readonly text?: string
  readonly color: Color
}
/** Green is only for a testnet that is well as a whole. What is merely normal is blue. */
export type Color = 'green' | 'yellow' | 'orange' | 'red' | 'blue' | 'purple' | 'gray' | `#${string}`

interface PanelQuery {
  readonly expression: string
  /** Name of the line; `{{label}}` is replaced by the label's value. */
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
  /** Shown instead of "No data" where a healthy testnet can have none. */
  readonly withoutData?: string
  /** The width in columns, of 24. The panels of a line grow until they fill it. */
  readonly width: number
  /** Texts and colours instead of numbers: for all series of `states`, and for the last target of a `number`. */
  readonly meanings?: readonly Meaning[]
  /** Draws lines on top of each other, so that the outline is their sum. */
  readonly stacked?: boolean
  /** Values may be below 0. */
  readonly signed?: boolean
}

interface RowSource {
  readonly title: string
  /** Set for rows that most testnets have no data for. */
  readonly collapsed?: boolean
  readonly panels: readonly PanelSource[]
}

export interface DashboardSource {
  /** Must not change: links, bookmarks and provisioning depend on it. */
  readonly uid: string
  readonly title: string
  readonly description: string
  readonly variables: readonly ('namespace' | 'testnet' | 'group' | 'node' | 'operator')[]
  readonly rows: readonly RowSource[]
}

type PanelOptions = Omit<PanelSource, 'kind' | 'shows' | 'width' | 'targets'> & {
  readonly shows?: Shows
  readonly width?: number
  /** Expression by legend. */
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

/** Values over time. */
export const lines = panel('lines', 8)
/** The latest values, large. */
export const number = panel('number', 4)
/** A band for each series, with the colour and text of its values. */
export const states = panel('states', 24)
/** A histogram over time, from an expression that returns its buckets by `le`. */
export const heat = panel('heat', 8)
/** The labels of series as rows. */
export const table = panel('table', 24)

/** Returns the panels of a row that has data only in the given case. */
export const onlyIf = (shows: Shows, panels: readonly PanelSource[]): PanelSource[] =>
  panels.map(each => ({ ...each, shows }))
