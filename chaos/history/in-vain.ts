// Recognizes a run in which no fault began, because the height or event that a fault waited for (`when`) did not come.

import type { RunRecord } from '../journal/record.ts'

export type BegunFaults = Partial<Pick<RunRecord, 'windows' | 'starts'>>

/** Returns whether a fault has given up its wait, and no fault has begun. */
export const hasWaitedInVain = ({ windows = [], starts = [] }: BegunFaults): boolean =>
  windows.length === 0 && starts.some(({ failure }) => failure)
