// The first lines of every view: its path, the age of the data, and the state of the testnet.

import { age } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import { widthOf } from '../../foundation/text/width.ts'
import { testnetNameOf } from '../../sdk/watch/state.ts'
import { type DashboardState, topOf } from '../model/state.ts'
import { flag, line, type ScreenLine, type TextSpan } from './line.ts'

/** Older data is shown with its age; a round of a thousand nodes takes this long. */
const FRESH_MS = 5_000
/** Older data counts as out of date, even without an error. */
const STALE_MS = 20_000

export function headerLines(state: DashboardState, columns: number, now: number): ScreenLine[] {
  const { testnet, node, kind } = topOf(state)
  const crumbs = [testnet && testnetNameOf(testnet), node, words[kind] ?? ''].filter(Boolean)
  const left: TextSpan[] = [
    ['strong', ' trellis'],
    ['dim', ` ${state.place}`],
    ...crumbs.flatMap((crumb): TextSpan[] => [
      ['dim', ' › '],
      ['accent', crumb],
    ]),
  ]
  const right = freshness(state, now)
  const gap = columns - widthOf(left.map(([, text]) => text).join('')) - widthOf(right[1]) - 1
  const first = line(...left, [undefined, ' '.repeat(Math.max(1, gap))], right)
  return testnet === '' ? [first] : [first, summary(state, columns)]
}
export const headerHeight = (state: DashboardState): number => (topOf(state).testnet === '' ? 1 : 2)

const words: Readonly<Record<string, string>> = {
  log: 'log',
  describe: 'describe',
  experiments: 'experiments',
  blocks: 'blocks',
  library: 'run an experiment',
  testnets: 'testnets',
  help: 'help',
}

/** When the source last answered; null before the first answer. */
export const dataAt = (state: DashboardState): number | null =>
  topOf(state).kind === 'testnets' ? state.testnetsAt : (state.picture?.at ?? null)

export const isStale = (state: DashboardState, now: number): boolean => {
  const at = dataAt(state)
  return state.lost !== undefined || (at !== null && now - at > STALE_MS)
}

function freshness(state: DashboardState, now: number): TextSpan {
  const at = dataAt(state)
  if (at === null) return state.lost ? ['warn', `${glyphs.warn} no answer yet`] : ['dim', `${glyphs.idle} asking`]
  if (!isStale(state, now)) return ['good', `${glyphs.good} ${now - at < FRESH_MS ? 'live' : `${age(now - at)} old`}`]
  return ['warn', `${glyphs.warn} ${age(now - at)} old`]
}

function summary({ picture }: DashboardState, columns: number): ScreenLine {
  if (!picture) return line(['dim', ' waiting for the first answer'])
  const { conditions, ready, nodes, height, finalized, ageMs, state } = picture.report
  // Ready sums up all others, and those that do not hold need the room.
  const sum = conditions.filter(({ name }) => name === 'Ready')
  const causes = conditions.filter(({ name, holds }) => !holds && name !== 'Ready')
  const shown = [causes, sum, conditions].find(({ length }) => length > 0) ?? []
  const { halt, blockAgeMs = null, calendar, aheadMs } = picture.progress ?? {}
  const flags: TextSpan[] = halt
    ? [['bad', ` ${glyphs.bad} Halted`]]
    : shown.flatMap(({ name, holds }): TextSpan[] => [[undefined, ' '], flag(holds, name)])
  const facts = [
    `${ready}/${nodes} ready`,
    ...(height === null ? [] : [`height ${height.max}`]),
    ...(finalized === null ? [] : [`final ${finalized}`]),
    ...(blockAgeMs === null ? [] : [`last block ${age(blockAgeMs)} ago`]),
    ...(calendar?.next ? [`${calendar.next.name} in ${calendar.next.distance}`] : []),
    ...(aheadMs ? [`clocks ${age(aheadMs)} ahead`] : []),
    `up ${age(ageMs)}`,
  ]
  const lead: TextSpan[] = flags.length > 0 ? flags : [['warn', ` ${glyphs.warn} ${state}`]]
  // The least important are last.
  const room = columns - widthOf(lead.map(([, text]) => text).join('')) - 2
  while (facts.length > 1 && widthOf(facts.join(' · ')) > room) facts.pop()
  return line(...lead, ['dim', '  '], [undefined, facts.join(' · ')])
}
