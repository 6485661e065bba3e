// The colours of branches in the terminal.
import type { Branch } from '../../api/observing/branch.ts'
import type { Style } from '../../foundation/text/theme.ts'

const tones: readonly Style[] = ['accent', 'warn', 'good', 'bad']

/** Returns the colour of a branch, in the map and in the table. */
export const branchTone = ({ colour }: Pick<Branch, 'colour'>): Style => tones[Math.max(0, colour - 1) % tones.length]!
