// Lets the sidecar start a client from a snapshot without importing a family of clients. All protocols with a
// `snapshotInterval` use CometBFT's state sync.
export { StateSync } from '../cometbft/state-sync.ts'
