import { INSTEAD_OF_VARY } from '../api/experiment/variations.ts'

/** What to use in place of each option of the library that was removed. The command's flags had the same names. */
export const removedOptions: ReadonlyMap<string, string> = new Map([
  ['vary', INSTEAD_OF_VARY],
  [
    'timeLapse',
    "to save time, shorten the block interval and the timeouts in the client's configuration, or simulate the built-in node",
  ],
])
