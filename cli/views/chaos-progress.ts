// A running experiment: its phase, the faults with their countdown, and the heads with their members. During a partition and
// until it has healed, each side has a line, always in the same order, so that both chains can be watched.
import { forkDepth, type NodeChain } from '../../chaos/convergence.ts'
import type { FaultProgress, RunProgress } from '../../chaos/runner/progress.ts'
import { timeLeftText } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { glyphs, type Paint, type Style } from '../../foundation/theme.ts'
import { phases } from '../../sdk/model/phase-labels.ts'

/** Sides of a partition that are shown. */
const MAX_SIDES = 6

/** Several lines, for a terminal that redraws them. */
export function progressBlock(progress: RunProgress, now: number, paint: Paint): string {
  const { phase, message, until, silent, faults } = progress
  const lines = [
    `${paint('strong', phases[phase])}${timeLeftText(until, now)}${message ? `: waiting for ${message}` : ''}`,
  ]
  for (const fault of faults) lines.push(`  ${faultLine(fault, now, paint)}`)
  const cut = cutOf(progress)
  lines.push(...(cut ? sideLines(cut, progress, paint) : headLines(progress, paint)))
  if (silent.length > 0) lines.push(`  ${paint('warn', `${glyphs.warn} no answer`)} from ${listed(silent)}`)
  return lines.join('\n')
}

/** The same in one line, for logs. */
export function progressLine(progress: RunProgress, now: number): string {
  const { phase, message, heads, silent, faults, until } = progress
  const active = faults
    .filter(({ state }) => state === 'active')
    .map(fault => `${fault.name}${timeLeftText(fault.until, now)}`)
  const what =
    active.length > 0
      ? ` ${active.join('; ')}`
      : `${timeLeftText(until, now)}${message ? `: waiting for ${message}` : ''}`
  const cut = cutOf(progress)
  const chains = cut
    ? sides(cut, progress).map(({ number, top, members }) => `side ${number}: ${headOf(top)} (${listed(members)})`)
    : heads.map(({ hash, height, members }) => `${nodes(members)} on ${hash.slice(0, 8)} at ${height}`)
  const parted = cut ? [partedText(sides(cut, progress))] : []
  return [
    `${phases[phase]}${what}`,
    ...chains,
    ...parted,
    ...(silent.length > 0 ? [`no answer: ${listed(silent)}`] : []),
  ].join(' | ')
}

const faultMarks: Partial<Record<FaultProgress['state'], readonly [Style, string]>> = {
  active: ['warn', glyphs.warn],
  failed: ['bad', glyphs.bad],
}

function faultLine({ name, state, until, targets, sides }: FaultProgress, now: number, paint: Paint): string {
  const [tone, glyph] = faultMarks[state] ?? (['dim', glyphs.idle] as const)
  const what = sides.length > 1 ? `cuts ${sides.map(side => side.length).join(' from ')} nodes` : nodes(targets)
  return `${paint(tone, `${glyph} ${name} ${state}`)}${timeLeftText(until, now)}, ${what}`
}

function headLines({ heads }: RunProgress, paint: Paint): string[] {
  const [tone, glyph] = heads.length > 1 ? (['warn', glyphs.warn] as const) : (['good', glyphs.good] as const)
  return heads.map(
    ({ hash, height, members }) =>
      `  ${paint(tone, glyph)} ${nodes(members)} on head ${paint('accent', hash.slice(0, 8))} at ${height}${heads.length > 1 ? `: ${listed(members)}` : ''}`,
  )
}

/** The partition whose sides are shown: one in force, or one that has ended and not healed yet. */
function cutOf({ phase, faults, heads, views }: RunProgress): FaultProgress | undefined {
  if (views.length === 0) return undefined
  const cuts = faults.filter(({ sides }) => sides.length > 1)
  return (
    cuts.find(({ state }) => state === 'active' || state === 'lifting') ??
    (phase === 'heal' && heads.length > 1 ? cuts.find(({ state }) => state === 'over') : undefined)
  )
}

interface Side {
  readonly number: number
  readonly members: readonly string[]
  /** The side's highest head; undefined when none of its nodes answered. */
  readonly top: NodeChain | undefined
}

const sides = (cut: FaultProgress, { views }: RunProgress): Side[] =>
  cut.sides.slice(0, MAX_SIDES).map((members, index) => ({
    number: index + 1,
    members,
    top: views
      .filter(({ name }) => members.includes(name))
      .reduce<NodeChain | undefined>((best, view) => (best && best.height >= view.height ? best : view), undefined),
  }))

function sideLines(cut: FaultProgress, progress: RunProgress, paint: Paint): string[] {
  const all = sides(cut, progress)
  const lines = all.map(
    ({ number, top, members }) =>
      `  ${paint('accent', `side ${number}`)}  head ${paint('accent', headOf(top))}: ${listed(members)}`,
  )
  const parted = partedText(all)
  return [...lines, `  ${partedAfter(all) === null ? parted : paint('warn', `${glyphs.warn} ${parted}`)}`]
}

const headOf = (top: NodeChain | undefined): string =>
  top ? `${top.recent[0]?.slice(0, 8)} at ${top.height}` : 'unknown'

/** The last common height of all sides; null on one chain, undefined when the fork is older than the known blocks. */
function partedAfter(all: readonly Side[]): number | null | undefined {
  const [first, ...others] = all.flatMap(({ top }) => top ?? [])
  let height: number | null = null
  for (const other of others) {
    const depth = forkDepth(first!, other)
    if (depth === undefined) return undefined
    if (depth > 0) height = Math.min(height ?? Number.POSITIVE_INFINITY, first!.height - depth, other.height - depth)
  }
  return height
}

function partedText(all: readonly Side[]): string {
  const height = partedAfter(all)
  if (height === null) return 'still one chain'
  return `different chains${height === undefined ? '' : ` after height ${height}`}`
}

const nodes = ({ length }: readonly string[]): string => `${length} ${length === 1 ? 'node' : 'nodes'}`
