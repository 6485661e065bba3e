// The help page with the keys of a view.
import { padEnd } from '../../foundation/text/width.ts'
import { bindingsOf } from '../keys.ts'
import type { DashboardState } from '../model/state.ts'
import { line, type Text } from './line.ts'

/** The keys of the view in which `?` was pressed. */
export function helpText({ views, readonly }: DashboardState): Text {
  const shown = bindingsOf(views.at(-2)?.kind ?? 'testnets', readonly).filter(({ help }) => help !== '')
  const width = Math.max(...shown.map(({ label }) => label.length))
  const lines = shown.map(({ label, help }) => line(['accent', ` ${padEnd(label, width)}  `], help))
  if (readonly) lines.push(line(['dim', ' --readonly disables changes']))
  return { title: 'keys', lines }
}
