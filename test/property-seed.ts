// Gives property tests the same inputs in every run, so that no change is turned away by a rare input of an older bug. The full
// tier draws new ones; fast-check prints the seed of a failure, which belongs into the test as an example.
import * as fc from 'fast-check'

if (!process.env.TRELLIS_NEW_INPUTS) fc.configureGlobal({ seed: 1 })
