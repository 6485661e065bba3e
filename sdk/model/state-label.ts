// Shows the state of a node as a glyph, a colour and a word.
import { glyphs, type Style } from '../../foundation/text/theme.ts'
import type { NodeRow } from './node-rows.ts'

/** Gives each state its glyph and colour. */
const marks: Readonly<Record<NodeRow['state'], readonly [string, Style]>> = {
  ready: [glyphs.good, 'good'],
  'not-joined': [glyphs.idle, 'dim'],
  pending: [glyphs.idle, 'accent'],
  starting: [glyphs.idle, 'accent'],
  unable: [glyphs.bad, 'bad'],
  waiting: [glyphs.warn, 'warn'],
  silent: [glyphs.warn, 'warn'],
  paused: [glyphs.paused, 'warn'],
  killed: [glyphs.idle, 'dim'],
  stopped: [glyphs.idle, 'dim'],
  finished: [glyphs.idle, 'dim'],
  failed: [glyphs.bad, 'bad'],
}

export interface StateLabel {
  /** The glyph tells states apart without colour. */
  readonly glyph: string
  readonly tone: Style
  readonly text: string
  readonly reason: string
}

/** Returns the label of a node's state. For a node that joins later, the text says when it joins. */
export function stateLabel({ state, reason }: Pick<NodeRow, 'state' | 'reason'>): StateLabel {
  const [glyph, tone] = marks[state]
  return state === 'not-joined' ? { glyph, tone, text: reason, reason: '' } : { glyph, tone, text: state, reason }
}
