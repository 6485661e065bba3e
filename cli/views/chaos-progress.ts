// Formats a running experiment: its phase, the faults with their countdown, and the branches with their nodes. From the
// start of a partition until it has healed, each side has a line. The order of the sides is fixed, so that the user can
// watch each chain.

import type { Branch } from '../../api/observing/branch.ts'
import { shortHash } from '../../api/values/hash.ts'
import { branchByNode, branchLabel, chainsOf, forkText, TRUNK } from '../../chaos/model/chain/branches.ts'
import { END_OF_FAULTS, type FaultProgress, type RunProgress } from '../../chaos/progress/progress.ts'
import { listed } from '../../foundation/text/listed.ts'
import { glyphs, type Paint, type Style } from '../../foundation/text/theme.ts'
import { phaseLabels } from '../../sdk/model/phase-labels.ts'
import { withTimeLeft } from '../../sdk/model/time-left.ts'

/** At most this many sides of a partition are shown. */
const MAX_SIDES = 6

/** Returns the progress as several lines, for a terminal that redraws them. */
export function progressBlock(progress: RunProgress, now: number, paint: Paint): string {
  const { phase, faults, chains } = progress
  const lines = [`${paint('strong', phaseLabels[phase])}${waitText(progress)}`]
  for (const fault of faults) lines.push(`  ${faultLine(fault, now, paint)}`)
  const states = chains?.flatMap(chain => stateLines(chain, paint).map(line => `  ${chain.testnet}:${line.slice(1)}`))
  return [...lines, ...(states ?? stateLines(progress, paint))].join('\n')
}

const waitText = ({ message }: RunProgress): string => message && `: waiting for ${message}`

/** Returns the lines about one chain: its sides or heads, and the nodes that do not answer. */
function stateLines(progress: RunProgress, paint: Paint): string[] {
  const cut = cutOf(progress)
  const { silent } = progress
  const lines = cut ? sideLines(cut, progress, paint) : headLines(progress, paint)
  if (silent.length > 0) lines.push(`  ${paint('warn', `${glyphs.warn} no answer`)} from ${listed(silent)}`)
  return lines
}

/** Returns the phase with its faults, or with what it waits for. */
export function phaseLine(progress: RunProgress, now: number): string {
  const { phase, message, faults } = progress
  const active = faults.filter(({ state }) => state === 'active')
  const labels = active.map(fault => ` ${withTimeLeft(faultLabel(fault), fault, now)}`).join(';')
  // A fault that ends when it is done has no countdown, so the line says what it waits for.
  const hasOwnWait = active.some(({ mayEndEarly }) => mayEndEarly) && message !== END_OF_FAULTS
  return `${phaseLabels[phase]}${active.length === 0 || hasOwnWait ? labels + waitText(progress) : labels}`
}

/** Returns the content of `progressBlock` in one line, for logs. */
export function progressLine(progress: RunProgress, now: number): string {
  const states = progress.chains?.flatMap(chain => stateTexts(chain).map(text => `${chain.testnet}: ${text}`))
  return [phaseLine(progress, now), ...(states ?? stateTexts(progress))].join(' | ')
}

/** Returns the content of `stateLines` as short texts without colours. */
function stateTexts(progress: RunProgress): string[] {
  const cut = cutOf(progress)
  const { heads, silent } = progress
  const chains = cut
    ? sides(cut, progress).map(({ number, head, members }) => `side ${number}: ${head} (${listed(members)})`)
    : heads.map(head => `${nodes(head.members)} on ${headText(head, heads)}`)
  const parted = cut ? [forkStateText(heads)] : []
  return [...chains, ...parted, ...(silent.length > 0 ? [`no answer: ${listed(silent)}`] : [])]
}

const faultMarks: Partial<Record<FaultProgress['state'], readonly [Style, string]>> = {
  active: ['warn', glyphs.warn],
  failed: ['bad', glyphs.bad],
}

const faultLabel = ({ name, repetition }: FaultProgress): string =>
  repetition ? `${name} ${repetition.number}/${repetition.times}` : name

function faultLine(fault: FaultProgress, now: number, paint: Paint): string {
  const { state, targets, sides } = fault
  const [tone, glyph] = faultMarks[state] ?? (['dim', glyphs.idle] as const)
  const what = sides.length > 1 ? `cuts ${sides.map(side => side.length).join(' from ')} nodes` : nodes(targets)
  const label = paint(tone, `${glyph} ${faultLabel(fault)} ${state}`)
  return `${withTimeLeft(label, fault, now)}${targets.length > 0 ? `, ${what}` : ''}`
}

function headLines({ heads }: RunProgress, paint: Paint): string[] {
  const mark = heads.length > 1 ? paint('warn', glyphs.warn) : paint('good', glyphs.good)
  return heads.map(
    head =>
      `  ${mark} ${nodes(head.members)} on ${paint('accent', headText(head, heads))}${heads.length > 1 ? `: ${listed(head.members)}` : ''}`,
  )
}

/** Describes a head. It leaves out the branch's name while all nodes are on the trunk. */
const headText = ({ name, hash, height }: Branch, all: readonly Branch[]): string =>
  `${name === TRUNK && all.length === 1 ? '' : `${branchLabel(name)}, `}head ${shortHash(hash, 8)} at ${height}`

/** Returns the partition whose sides are shown: one that is active, or one that has ended and not yet healed. */
function cutOf({ phase, faults, heads, views }: RunProgress): FaultProgress | undefined {
  if (views.length === 0) return undefined
  const cuts = faults.filter(({ sides }) => sides.length > 1)
  return (
    cuts.find(({ state }) => state === 'active' || state === 'lifting') ??
    (phase === 'heal' && chainsOf(heads).length > 1 ? cuts.findLast(({ state }) => state === 'over') : undefined)
  )
}

interface Side {
  readonly number: number
  readonly members: readonly string[]
  /** This text gives the branch and the height of the side's highest head. */
  readonly head: string
}

function sides(cut: FaultProgress, { views, heads }: RunProgress): Side[] {
  const branches = branchByNode(heads)
  return cut.sides.slice(0, MAX_SIDES).map((members, index) => {
    const memberSet = new Set(members)
    const [top] = views
      .filter(({ name }) => memberSet.has(name) && branches.has(name))
      .sort((a, b) => b.height - a.height)
    const branch = top && branches.get(top.name)
    const head = top && branch ? `${branchLabel(branch.name)} at ${top.height}` : 'no answer'
    return { number: index + 1, members, head }
  })
}

function sideLines(cut: FaultProgress, progress: RunProgress, paint: Paint): string[] {
  const lines = sides(cut, progress).map(
    ({ number, head, members }) => `  side ${number}  ${paint('accent', head)}: ${listed(members)}`,
  )
  const parted = forkStateText(progress.heads)
  return [...lines, `  ${chainsOf(progress.heads).length > 1 ? paint('warn', `${glyphs.warn} ${parted}`) : parted}`]
}

function forkStateText(heads: readonly Branch[]): string {
  const chains = chainsOf(heads)
  return chains.length < 2 ? 'no fork seen yet' : `different chains${forkText(chains)}`
}

const nodes = ({ length }: readonly string[]): string => `${length} ${length === 1 ? 'node' : 'nodes'}`
