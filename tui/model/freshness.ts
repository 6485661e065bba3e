// Says how old the data on screen is.
import { age } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import type { TextCell } from './cells.ts'
import { type DashboardState, topOf } from './state.ts'

/** Older data is shown with its age. It takes this long to poll a thousand nodes. */
const LIVE_MS = 5_000
/** Older data counts as stale, even if the feed has reported no error. */
const STALE_MS = 20_000

/** Returns when the feed last delivered the data of the open view, or null before its first answer. */
const lastAnswerAt = (state: DashboardState): number | null =>
  topOf(state).kind === 'testnets' ? state.testnetsAt : (state.picture?.at ?? null)

/** Returns whether the screen has data that can no longer be trusted. */
export function hasStaleData(state: DashboardState, now: number): boolean {
  const at = lastAnswerAt(state)
  return at !== null && (state.lost !== undefined || now - at > STALE_MS)
}

/** Returns the label for the top right corner, such as `● live` or `▲ 40s old`. */
export function freshnessLabel(state: DashboardState, now: number): TextCell {
  const at = lastAnswerAt(state)
  if (at === null && state.lost) return { tone: 'warn', text: `${glyphs.warn} no answer yet` }
  if (at === null) return { tone: 'dim', text: `${glyphs.idle} asking` }
  const ageText = `${age(now - at)} old`
  if (hasStaleData(state, now)) return { tone: 'warn', text: `${glyphs.warn} ${ageText}` }
  return { tone: 'good', text: `${glyphs.good} ${now - at < LIVE_MS ? 'live' : ageText}` }
}
