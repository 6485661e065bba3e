// The sides of a cut with their voting power, and what the nodes wait for.

import { age, percentText } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import { padEnd, padStart, widthOf, wrapped } from '../../foundation/text/width.ts'
import type { ChainProgress, CutSide } from '../../sdk/watch/picture.ts'
import { line, rule, type ScreenLine, type TextSpan } from './line.ts'
import { namesWithin } from './partition.ts'

/** Returns at most `height` lines. The sides come first. */
export function progressLines(progress: ChainProgress | undefined, columns: number, height: number): ScreenLine[] {
  const section = (title: string, lines: readonly ScreenLine[], room: number): ScreenLine[] => {
    if (lines.length === 0 || room < 2) return []
    const hidden = lines.length - (room - 1)
    return [rule(title, columns, hidden > 0 ? `${hidden} more` : ''), ...lines.slice(0, room - 1)]
  }
  const { sides = [], rounds = [] } = progress ?? {}
  const sideLines = sides.map((side, index) => sideLine(side, index, columns))
  const roundLines = rounds.flatMap(text => wrapped(` ${text}`, columns, '   ')).map(text => line(text))
  const first = section('sides of the cut, with their voting power', sideLines, height)
  return [...first, ...section('what the nodes wait for', roundLines, height - first.length)]
}

function sideLine({ members, power, hasQuorum, blockAgeMs }: CutSide, index: number, columns: number): ScreenLine {
  const quorum: TextSpan = hasQuorum ? ['good', `  ${glyphs.good} quorum   `] : ['bad', `  ${glyphs.bad} no quorum`]
  const spans: TextSpan[] = [
    ['strong', ` side ${index + 1}`],
    [undefined, ` ${padStart(percentText(power), 5)}`],
    ...(hasQuorum === null ? [] : [quorum]),
    [undefined, `  ${padEnd(blockAgeMs === null ? 'no block' : `last block ${age(blockAgeMs)} ago`, 19)} `],
  ]
  return line(...spans, ['dim', namesWithin(members, columns - widthOf(spans.map(([, text]) => text).join('')))])
}
