// The map below the header: which nodes follow which chain, the spread of heights, and active faults.

import { timeLeftText } from '../../foundation/format.ts'
import { glyphs } from '../../foundation/theme.ts'
import { cut, padEnd, padStart, widthOf } from '../../foundation/width.ts'
import type { WatchedExperiment, WatchedFault } from '../../sdk/watch/picture.ts'
import { type Side, toneOfSide } from '../../sdk/watch/sides.ts'
import { sparkline } from '../model/sparkline.ts'
import { line, type ScreenLine, type TextSpan } from './line.ts'

const BAR_COLUMNS = 24
/** Makes the bars of sides differ without colour. */
const fills = ['█', '▓', '▒', '░', '■', '▪', '▬', '•']

/** One line per side, at most `height`. */
export function sideLines(sides: readonly Side[], columns: number, height: number): ScreenLine[] {
  const shown = sides.slice(0, sides.length > height ? height - 1 : height)
  const nodes = sides.reduce((sum, { count }) => sum + count, 0)
  const width = Math.max(6, Math.min(BAR_COLUMNS, columns - 70))
  const digits = String(Math.max(0, ...sides.map(side => side.height))).length
  const lines = shown.map((side, index) => {
    const bar = Math.max(1, Math.round((side.count / nodes) * width))
    const forked = side.forkDepth ? `, forked ${blocks(side.forkDepth)} ago` : ''
    const count = padStart(String(side.count), String(nodes).length)
    const head = ` ${count} on ${side.hash.slice(0, 8)} at ${padStart(String(side.height), digits)}`
    return line(
      ['strong', ` ${side.letter} `],
      [toneOfSide(side.letter), padEnd(fills[index % fills.length]!.repeat(bar), width)],
      head,
      ['warn', forked],
      ['dim', `  ${shortNames(side.members, columns - width - head.length - forked.length - 5)}`],
    )
  })
  if (shown.length < sides.length)
    lines.push(line(['warn', ` ${glyphs.warn} and ${sides.length - shown.length} more heads`]))
  return lines
}

const blocks = (count: number): string => `${count} ${count === 1 ? 'block' : 'blocks'}`

/** All names or, if they do not fit, ranges per group: `miner-0..3,5`. */
function shortNames(names: readonly string[], columns: number): string {
  const all = names.join(' ')
  if (widthOf(all) <= columns) return all
  const groups = Map.groupBy(names, name => /^(.*-)(?:0|[1-9]\d{0,8})$/.exec(name)?.[1] ?? name)
  return [...groups].map(([stem, members]) => (stem === members[0] ? stem : stem + ranges(stem, members))).join(' ')
}

function ranges(stem: string, members: readonly string[]): string {
  const runs: [first: number, last: number][] = []
  for (const member of members) {
    const number = Number(member.slice(stem.length))
    const run = runs.at(-1)
    if (run?.[1] === number - 1) run[1] = number
    else runs.push([number, number])
  }
  return runs.map(([first, last]) => (first === last ? first : `${first}..${last}`)).join(',')
}

export function spreadLine(spreads: readonly (number | null)[], columns: number): ScreenLine {
  const now = spreads.findLast(value => value !== null) ?? null
  const text = now === null ? 'unknown' : now === 0 ? 'none' : blocks(now)
  const width = Math.max(8, Math.min(60, columns - 30))
  return line(['dim', ' height spread '], ['accent', sparkline(spreads, width, 4)], [undefined, ` ${text}`])
}

const active = new Set(['active', 'injecting', 'lifting', 'failed'])

/** The running experiment and its faults, at most `height` lines. */
export function faultLines(
  experiments: readonly WatchedExperiment[],
  now: number,
  columns: number,
  height: number,
): ScreenLine[] {
  const running = experiments.find(({ over }) => !over)
  if (!running) return []
  const head = line(
    ['warn', ` ${glyphs.warn} ${running.name}`],
    [undefined, `: ${running.phase}${timeLeftText(running.until, now)}`],
    ['dim', running.message === '' ? '' : `; ${running.message}`],
  )
  const faults = [...running.faults].sort((a, b) => Number(active.has(b.state)) - Number(active.has(a.state)))
  return [head, ...faults.map(fault => faultLine(fault, now, columns))].slice(0, height)
}

function faultLine({ name, state, until, targets, sides }: WatchedFault, now: number, columns: number): ScreenLine {
  const mark: TextSpan =
    state === 'failed'
      ? ['bad', `${glyphs.bad} ${name}`]
      : active.has(state)
        ? ['warn', `${glyphs.warn} ${name}`]
        : ['dim', `${glyphs.idle} ${name}`]
  const what =
    sides.length > 1 ? `cuts ${sides.join(' from ')} nodes` : `${targets} ${targets === 1 ? 'node' : 'nodes'}`
  return line([undefined, '   '], mark, [undefined, cut(` ${state}${timeLeftText(until, now)}, ${what}`, columns)])
}
