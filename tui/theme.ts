// The look of the dashboard. A tone is a meaning, such as `good` or `warn`, and this file gives each tone its colour.
// The colours are the same as those of the other commands (foundation/text/theme.ts).
import type { TextProps } from 'ink'
import type { Branch } from '../api/observing/branch.ts'
import { required } from '../foundation/required.ts'
import { glyphs, type Style } from '../foundation/text/theme.ts'

export const toneProps: Readonly<Record<Style, TextProps>> = {
  good: { color: 'blue' },
  bad: { color: 'ansi256(208)' },
  warn: { color: 'yellow' },
  dim: { dimColor: true },
  strong: { bold: true },
  accent: { color: 'cyan' },
  chosen: { inverse: true },
}

export type StatusTone = 'good' | 'bad' | 'warn' | 'dim'

/** Returns the glyph that goes with the tone of a status, so that the status can be read without colours. */
export const statusGlyph = (tone: StatusTone): string => (tone === 'dim' ? glyphs.idle : glyphs[tone])

/** This marks the row under the cursor, which a terminal without colours cannot highlight. */
export const CURSOR_MARK = '❯'

const branchTones: readonly Style[] = ['accent', 'warn', 'good', 'bad']

/** Returns the tone of a branch, for its bar and for its nodes in the table. */
export const branchTone = ({ colour }: Pick<Branch, 'colour'>): Style =>
  required(branchTones[Math.max(0, colour - 1) % branchTones.length], 'the tone of colour', colour)

const BAR_FILLS = '█▓▒░■▪▬•'

/** Returns the character for the bar of the branch at this index. The bars then differ without colours too. */
export const barFill = (index: number): string => BAR_FILLS.charAt(index % BAR_FILLS.length)
