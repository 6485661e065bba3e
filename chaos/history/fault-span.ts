// The checked accessor for the time of a run's faults.

import { required } from '../../foundation/required.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'

/**
 * Returns the time from the first fault to the start of the heal, for code that runs only if there is one. A history
 * that has a fault window, a heal, or any round in `after` has that time.
 * @throws An `Error` if no fault was injected.
 */
export const faultSpanOf = ({ faults }: { readonly faults: TimeSpan | null }): TimeSpan =>
  required(faults, 'the time of the faults')
