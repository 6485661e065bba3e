// Starts a client from a snapshot. All protocols with a `snapshotInterval` share this one mechanism.
export { StateSync } from '../cometbft/state-sync.ts'
