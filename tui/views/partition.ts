// The map below the header: which nodes follow which chain, the spread of heights, and active faults.

import { shortHash } from '../../api/values/hash.ts'
import { age } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import { cut, padEnd, padStart, widthOf, wrapped } from '../../foundation/text/width.ts'
import { withTimeLeft } from '../../sdk/model/time-left.ts'
import { chainsOf, forkText } from '../../sdk/watch/branches.ts'
import { faultAimText, type HeadSummary, type WatchedExperiment, type WatchedFault } from '../../sdk/watch/picture.ts'
import { branchTone } from '../model/branch-tone.ts'
import { sparkline } from '../model/sparkline.ts'
import { line, type ScreenLine, type TextSpan } from './line.ts'

const BAR_COLUMNS = 24
/** Makes the bars of branches differ without colour. */
const fills = ['█', '▓', '▒', '░', '■', '▪', '▬', '•']

/** Returns the title of the map: the number of chains, where they forked, and the cause if an experiment explains it. */
export function chainsTitle(branches: readonly HeadSummary[], faults: readonly WatchedFault[]): string {
  const followed = chainsOf(branches)
  if (followed.length === 0) return 'no node answers'
  const begun = faults.filter(({ state }) => state !== 'waiting')
  const cut = begun.find(({ state, sides }) => sides.length > 1 && state !== 'over' && state !== 'failed')
  if (followed.length === 1) return cut ? `one chain so far, in the partition ${cut.name}` : 'one chain'
  const chains = `${followed.length} chains${forkText(followed)}`
  if (cut) return `${chains}, in the partition ${cut.name}`
  if (begun.length === 0) return `${chains}: a partition, or a fork`
  return `${chains}, ${begun.every(({ state }) => state === 'over') ? 'not healed yet' : 'while faults are in force'}`
}

/** One line per branch, at most `height`. */
export function branchBars(branches: readonly HeadSummary[], columns: number, height: number): ScreenLine[] {
  const largest = branches
    .toSorted((a, b) => b.count - a.count)
    .slice(0, branches.length > height ? height - 1 : height)
  const shown = branches.filter(branch => largest.includes(branch))
  const nodes = branches.reduce((sum, { count }) => sum + count, 0)
  const width = Math.max(6, Math.min(BAR_COLUMNS, columns - 70))
  const digits = String(Math.max(0, ...shown.map(branch => branch.height))).length
  const nameWidth = Math.max(0, ...shown.map(({ name }) => name.length))
  const lines = shown.map((branch, index) => {
    const bar = Math.max(1, Math.round((branch.count / nodes) * width))
    const behind = branch.isBehind ? ', before the fork' : ''
    const count = padStart(String(branch.count), String(nodes).length)
    const head = ` ${count} on ${shortHash(branch.hash, 8)} at ${padStart(String(branch.height), digits)}`
    return line(
      ['strong', ` ${padEnd(branch.name, nameWidth)} `],
      [branchTone(branch), padEnd(fills[index % fills.length]!.repeat(bar), width)],
      head,
      ['warn', behind],
      ['dim', `  ${namesWithin(branch.members, columns - nameWidth - width - head.length - behind.length - 4)}`],
    )
  })
  if (shown.length < branches.length)
    lines.push(line(['warn', ` ${glyphs.warn} and ${branches.length - shown.length} more branches`]))
  return lines
}

const blocks = (count: number): string => `${count} ${count === 1 ? 'block' : 'blocks'}`

/** All names or, if they do not fit, ranges per group: `miner-0..3,5`. */
export function namesWithin(names: readonly string[], columns: number): string {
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
    [undefined, `: ${running.phase}`],
    ['dim', running.message === '' ? '' : `; ${running.message}`],
  )
  const faults = [...running.faults].sort((a, b) => Number(active.has(b.state)) - Number(active.has(a.state)))
  return [head, ...faults.map(fault => faultLine(fault, now, columns))].slice(0, height)
}

const results: Readonly<Record<string, TextSpan>> = { passed: ['good', glyphs.good], failed: ['bad', glyphs.bad] }

/** The verdict of the latest experiment in at most three lines; none while one runs. */
export function verdictLines(experiments: readonly WatchedExperiment[], now: number, columns: number): ScreenLine[] {
  const [latest] = experiments
  if (!latest || experiments.some(({ over }) => !over)) return []
  const result = latest.phase.toLowerCase()
  const [tone, glyph] = results[result] ?? ['warn', glyphs.warn]
  const ended = latest.timeline.at(-1)
  const when = ended ? ` ${age(now - ended.at)} ago` : ''
  return [
    line([tone, ` ${glyph} ${latest.name} ${result}`], ['dim', `${when}; x shows the findings`]),
    ...wrapped(`   ${latest.message}`, columns, '   ')
      .slice(0, 2)
      .map(text => line(text)),
  ]
}

function faultLine(fault: WatchedFault, now: number, columns: number): ScreenLine {
  const { name, state } = fault
  const mark: TextSpan =
    state === 'failed'
      ? ['bad', `${glyphs.bad} ${name}`]
      : active.has(state)
        ? ['warn', `${glyphs.warn} ${name}`]
        : ['dim', `${glyphs.idle} ${name}`]
  const what = faultAimText(fault)
  return line([undefined, '   '], mark, [undefined, cut(` ${withTimeLeft(state, fault, now)}, ${what}`, columns)])
}
