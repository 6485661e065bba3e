// A line of the screen, made of coloured pieces. All lines are painted and cut here, so that no view can break the frame.
import { glyphs, type Paint, type Style } from '../../foundation/text/theme.ts'
import { cut, widthOf } from '../../foundation/text/width.ts'

export type TextSpan = readonly [tone: Style | undefined, text: string]

export interface ScreenLine {
  readonly spans: readonly TextSpan[]
  /** Under the cursor: the whole line is shown in reverse. */
  readonly chosen?: boolean
  /** Out of date: the whole line is dim. */
  readonly stale?: boolean
}

/** A scrolling text with a title. */
export interface Text {
  readonly title: string
  readonly lines: readonly ScreenLine[]
}

export const line = (...spans: readonly (TextSpan | string)[]): ScreenLine => ({
  spans: spans.map(span => (typeof span === 'string' ? [undefined, span] : span)),
})

export const empty: ScreenLine = { spans: [] }

/** A title in a rule across the whole width. */
export function rule(title: string, columns: number, right = ''): ScreenLine {
  const shown = cut(title, Math.max(0, columns - 6))
  const end = right === '' || widthOf(shown) + widthOf(right) + 10 > columns ? '' : ` ${right} ──`
  const rest = Math.max(0, columns - widthOf(shown) - widthOf(end) - 4)
  return line(['dim', '── '], ['strong', shown], ['dim', ` ${'─'.repeat(rest)}${end}`])
}

/** Facts side by side, on as many lines as they need. */
export function flow(facts: readonly (readonly TextSpan[])[], columns: number): ScreenLine[] {
  const lines: TextSpan[][] = []
  let left = 0
  for (const fact of facts) {
    const width = fact.reduce((sum, [, text]) => sum + widthOf(text), 0)
    if (lines.length === 0 || width + 2 > left) {
      lines.push([[undefined, ' '], ...fact])
      left = columns - 1 - width
    } else {
      lines.at(-1)!.push([undefined, '  '], ...fact)
      left -= width + 2
    }
  }
  return lines.map(spans => line(...spans))
}

// Text from nodes must not move the cursor.
const control = /[\p{Control}\u2028\u2029]+/gu

/** The line as text of at most `columns`. */
export function paintLine({ spans, chosen, stale }: ScreenLine, columns: number, paint: Paint): string {
  let left = columns
  const pieces: TextSpan[] = []
  for (const [tone, text] of spans) {
    if (left <= 0) break
    const clean = text.replace(control, ' ')
    const width = widthOf(clean)
    const fitting = width > left ? cut(clean, left) : clean
    pieces.push([tone, fitting])
    left -= widthOf(fitting)
  }
  const bare = pieces.map(([, text]) => text).join('')
  if (chosen) return paint('chosen', `${bare}${' '.repeat(Math.max(0, left))}`)
  if (stale) return paint('dim', bare)
  return pieces.map(([tone, text]) => (tone === undefined || text === '' ? text : paint(tone, text))).join('')
}

/** A condition with a glyph for whether it holds, and with "not" when it does not. */
export const flag = (holds: boolean, text: string): TextSpan =>
  holds ? ['good', `${glyphs.good} ${text}`] : ['warn', `${glyphs.warn} not ${text.toLowerCase()}`]
