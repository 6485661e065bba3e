import { lines, type PanelSource, type PanelUnit } from './panel.ts'
import { sum } from './series.ts'

/** Returns a function that makes a Grafana graph with a line for each node. `shows` says when the graph has data. */
export const byNode =
  (shows: PanelSource['shows']) =>
  (title: string, description: string, unit: PanelUnit, expression: string): PanelSource =>
    lines({ title, description, unit, shows, of: { '{{node}}': sum('node', expression) } })
