// How many columns text takes on a terminal: wide characters take two, combining marks none (Unicode TR11, TR29).
// string-width and the packages built on it take too long to load for every command (ADR 1).
import { stripVTControlCharacters } from 'node:util'
import { eastAsianWidth } from 'get-east-asian-width'

let segmenter: Intl.Segmenter | undefined

/** Creates the segmenter at its first use: that takes 10 ms, and most commands never need it. */
function graphemesOf(text: string): Intl.Segments {
  segmenter ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' })
  return segmenter.segment(text)
}

/** A fast path for most text: printable ASCII, and Latin letters, arrows, boxes and shapes of one column each. */
const narrow = /^[\x20-\x7e\u00a1-\u00ac\u00ae-\u02ff\u2026\u203a\u2190-\u21ff\u2500-\u25fc\u276f]*$/

/** Returns how many columns one line takes. Colour codes take none. */
export function widthOf(text: string): number {
  if (narrow.test(text)) return text.length
  const visible = stripVTControlCharacters(text)
  let width = 0
  for (const { segment } of graphemesOf(visible)) width += graphemeWidth(segment)
  return width
}

/**
 * Cuts the end of a text so that it fits `columns`, and marks the cut with an ellipsis. The text must have no
 * colour codes.
 */
export function cut(text: string, columns: number): string {
  if (widthOf(text) <= columns) return text
  let kept = ''
  let width = 0
  for (const { segment } of graphemesOf(text)) {
    const next = graphemeWidth(segment)
    if (width + next > columns - 1) break
    kept += segment
    width += next
  }
  return columns > 0 ? `${kept}…` : ''
}

/**
 * A line may break before a space, unless the space stands between a number and its unit, as in `5.3 s`, `80 %`
 * and `(8 nodes),`. A short command of Trellis stays whole too, so that it can be pasted.
 */
const LINE_BREAK = /(?<=\S)(?= )(?<!`trellis[^`]{0,30})(?!(?<=(?:^|[ (])[\d.]*\d) (?:%|\p{L}{1,12})[),.:;]*(?: |$))/u

/**
 * Breaks text between words into lines of `columns`; all but the first begin with `indent`. A longer word stays whole.
 */
export function wrap(text: string, columns: number, indent = ''): string[] {
  const lines: string[] = []
  let current = ''
  for (const word of text.split(LINE_BREAK)) {
    if (current !== '' && widthOf(current + word) > columns) {
      lines.push(current)
      current = indent + word.trimStart()
    } else current += word
  }
  return [...lines, current]
}

export const padEnd = (text: string, columns: number): string => text + ' '.repeat(Math.max(0, columns - widthOf(text)))
export const padStart = (text: string, columns: number): string =>
  ' '.repeat(Math.max(0, columns - widthOf(text))) + text

function graphemeWidth(segment: string): number {
  const code = segment.codePointAt(0) ?? 0
  if (code < 0x20 || (code >= 0x7f && code < 0xa0) || /^[\p{Mn}\p{Me}\p{Cf}]/u.test(segment)) return 0
  return eastAsianWidth(code) === 2 || /\p{Emoji_Presentation}|\ufe0f/u.test(segment) ? 2 : 1
}
