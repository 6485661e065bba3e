// Draws the state as exactly `rows` lines. Pure.

import { cut, cutStart } from '../../foundation/text/width.ts'
import { bindingsOf } from '../keys.ts'
import { type DashboardState, topOf, type ViewKind } from '../model/state.ts'
import { type BodyArea, blocksBody, testnetBody, testnetsBody } from './bodies.ts'
import { experimentsBody, libraryBody } from './experiments.ts'
import { dataAt, headerHeight, headerLines, isStale } from './header.ts'
import { empty, line, type ScreenLine, type TextSpan } from './line.ts'
import { nodeBody } from './node.ts'
import { textBody } from './texts.ts'

export const MIN_COLUMNS = 60
export const MIN_ROWS = 14

export interface Size {
  readonly columns: number
  readonly rows: number
}

const bodies: Record<ViewKind, (state: DashboardState, room: BodyArea) => ScreenLine[]> = {
  testnets: testnetsBody,
  testnet: testnetBody,
  node: nodeBody,
  experiments: experimentsBody,
  library: libraryBody,
  blocks: blocksBody,
  help: textBody,
  describe: textBody,
  log: textBody,
}

export const fits = ({ columns, rows }: Size): boolean => columns >= MIN_COLUMNS && rows >= MIN_ROWS

export function screen(state: DashboardState, size: Size, now: number): ScreenLine[] {
  const { columns, rows } = size
  if (!fits(size))
    return full([line(`${columns}x${rows} is too small`), line(`needs ${MIN_COLUMNS}x${MIN_ROWS}; q quits`)], rows)
  const [first, ...others] = headerLines(state, columns, now)
  const room = bodyAreaOf(state, size, now)
  const { kind } = topOf(state)
  const old = kind !== 'help' && dataAt(state) !== null && isStale(state, now)
  const content = [...others, ...full(bodies[kind](state, room), room.height)]
  return [first!, ...(old ? content.map(each => ({ ...each, stale: true })) : content), footer(state, columns)]
}

/** The area between the header and the last line. */
export const bodyAreaOf = (state: DashboardState, { columns, rows }: Size, now: number): BodyArea => ({
  columns,
  height: rows - headerHeight(state) - 1,
  now,
})

/** Rows that a page key moves by. */
export const pageOf = ({ rows }: Size): number => Math.max(1, rows - 12)

const full = (lines: readonly ScreenLine[], height: number): ScreenLine[] => [
  ...lines.slice(0, height),
  ...Array.from({ length: Math.max(0, height - lines.length) }, () => empty),
]

function footer(state: DashboardState, columns: number): ScreenLine {
  const { prompt, notice, lost } = state
  if (prompt?.kind === 'confirm') {
    const keys = ' y yes, any other key no'
    return line(['warn', ` ▲ ${cut(prompt.question, columns - keys.length - 3)}`], ['strong', keys])
  }
  // A long prompt shows its end, where the cursor is.
  if (prompt)
    return line(['accent', prompt.kind === 'filter' ? ' /' : ' :'], cutStart(prompt.text, columns - 4), ['accent', '▏'])
  if (notice !== '') return line(['warn', ` ${notice}`])
  if (lost) {
    const end = '; retrying'
    return line(['warn', ` ▲ ${cut(lost.reason, columns - end.length - 3)}${end}`])
  }
  return hints(state, columns)
}

/** The most useful keys first; as many are shown as fit. */
const hintOrder = ['enter', 'esc', '/', 'x', 'r', ':', 's', 'l', 'b', 'd', 'ctrl-d']

function hints(state: DashboardState, columns: number): ScreenLine {
  const known = bindingsOf(topOf(state).kind, state.readonly)
  const wanted = hintOrder.flatMap(key => known.find(({ keys }) => keys.includes(key)) ?? [])
  const always = known.filter(({ command }) => command === 'help' || command === 'quit')
  const shown: TextSpan[] = []
  let used = 1
  const fixed = always.reduce((sum, { label, word }) => sum + label.length + word.length + 3, 0)
  for (const { label, word } of wanted) {
    const size = label.length + word.length + 3
    if (used + size + fixed > columns) continue
    used += size
    shown.push(['accent', label], ['dim', ` ${word}  `])
  }
  for (const { label, word } of always) shown.push(['accent', label], ['dim', ` ${word}  `])
  return line(' ', ...shown)
}
