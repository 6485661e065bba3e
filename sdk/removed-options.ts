import { INSTEAD_OF_VARY } from '../api/experiment/variations.ts'

/** Says what to use in place of each removed option of the library. The command's flags had the same names. */
export const removedOptions: ReadonlyMap<string, string> = new Map([
  ['vary', INSTEAD_OF_VARY],
  [
    'timeLapse',
    "to save time, shorten the block interval and the timeouts in the client's configuration, or simulate the built-in node",
  ],
])
