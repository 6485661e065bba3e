// All text on the screen goes through these components, and never directly into Ink's `Text`. They apply the theme, and
// they remove control characters: Ink would pass on the colours, links and line breaks in a node's log or name. A
// *tone* is a meaning, such as `good` or `warn`, to which the theme gives a colour.
import { stripVTControlCharacters } from 'node:util'
import { Box, Text, type TextProps, Transform } from 'ink'
import { Children, createContext, createElement as h, type ReactNode, use } from 'react'
import { oneLine } from '../../foundation/text/printable.ts'
import type { Style } from '../../foundation/text/theme.ts'
import { toneProps } from '../theme.ts'

/** This tone replaces that of every text below it. It dims stale data, and highlights the row under the cursor. */
export const ForcedTone = createContext<Style | undefined>(undefined)

/** Ink measures a text as a whole before it truncates it, which takes too long for a log line of a megabyte. */
const MAX_TEXT_CHARS = 4_096

const sanitize = (child: ReactNode): ReactNode =>
  typeof child === 'string' ? oneLine(child.slice(0, MAX_TEXT_CHARS)) : child

interface ToneProps {
  readonly tone?: Style | undefined
  readonly children?: ReactNode
}

/** Shows text in a tone. It may contain other `Toned` texts. By default, it is truncated at the end of its box. */
export function Toned({ tone, wrap = 'truncate-end', children }: ToneProps & Pick<TextProps, 'wrap'>) {
  const shownTone = use(ForcedTone) ?? tone
  return h(Text, { ...(shownTone && toneProps[shownTone]), wrap }, Children.map(children, sanitize))
}

/** Shows text that keeps its whole width when its neighbours in a row are truncated. */
export const Unshrinkable = (props: ToneProps) => h(Box, { flexShrink: 0 }, h(Toned, props))

interface IndentedProps extends ToneProps {
  /** The text begins after this many columns. The default is the margin of the screen, which is 1. */
  readonly indent?: number
}

/** Shows one line of text, which is truncated if it is too long. */
export const TextLine = ({ indent = 1, ...props }: IndentedProps) =>
  h(Box, { paddingLeft: indent, height: 1, flexShrink: 0 }, h(Toned, props))

interface ParagraphProps extends IndentedProps {
  /** All lines but the first are indented by this many more columns. */
  readonly hangingIndent?: number
  readonly maxRows?: number
}

/** Shows text on as many lines as it needs. */
export function Paragraph({ indent = 1, hangingIndent = 0, maxRows, tone, children }: ParagraphProps) {
  const transform = (line: string, index: number): string =>
    index === 0 ? line : ' '.repeat(hangingIndent) + dropLeadingSpace(line)
  return h(
    Box,
    // Ink wraps the text before it calls `transform`, so the right padding keeps room for the hanging indent.
    { paddingLeft: indent, paddingRight: hangingIndent, flexShrink: 0, maxHeight: maxRows, overflowY: 'hidden' },
    h(Box, { flexGrow: 1, flexBasis: 0 }, h(Transform, { transform }, h(Toned, { tone }, children))),
  )
}

/** When a line is exactly full, Ink begins the next one with the space that follows it. */
const dropLeadingSpace = (line: string): string =>
  stripVTControlCharacters(line).startsWith(' ') ? line.replace(' ', '') : line

/** Explains why a view has nothing to show. */
export const EmptyNote = ({ children }: { readonly children?: ReactNode }) =>
  h(Box, { paddingTop: 1, flexDirection: 'column' }, h(Paragraph, { indent: 2 }, children))
