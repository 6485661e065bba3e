// Sums up *linked* testnets, which are the chains of a setup with several (ADR 26), for the dashboard and the page. A
// *picture* is the feed's snapshot of one testnet, and a *route* is one direction of a bridge.
import type { RouteProgress } from '../../api/testnet/bridge.ts'
import { faultsOn, type LinkedTestnetRow, type TestnetPicture, type WatchedExperiment } from './picture.ts'

/** Sums up the picture of a testnet. `picture` is undefined if its feed is lost. */
export function summarizeLinked(key: string, picture: TestnetPicture | undefined): LinkedTestnetRow {
  if (!picture) return { key, state: 'unreachable', tone: 'bad' }
  const { state, ready, nodes, height, finalized, headCount } = picture.report
  const known = { key, figures: { ready, nodes, height, finalized } }
  if (state !== 'running') return { ...known, state, tone: 'warn' }
  if (headCount === 0) return { ...known, state: 'no answer', tone: 'bad' }
  if (picture.progress?.halt) return { ...known, state: 'halted', tone: 'bad' }
  if (headCount > 1) return { ...known, state: `split in ${headCount}`, tone: 'warn' }
  return { ...known, state, tone: ready < nodes ? 'warn' : 'good' }
}

/** Returns the names of the active faults that hit this testnet or its links, separated by commas. */
export const activeFaultsText = (testnet: string, experiments: readonly WatchedExperiment[]): string =>
  faultsOn(testnet, experiments)
    .flatMap(({ name, state }) => (state === 'active' ? name : []))
    .join(', ')

/** Returns the transfers of the running experiment, or else of the latest one. */
export const latestRoutes = (experiments: readonly WatchedExperiment[]): readonly RouteProgress[] =>
  (experiments.find(({ over, routes }) => routes && !over) ?? experiments[0])?.routes ?? []

export const transferCounts = ['sent', 'arrived', 'refunded', 'pending'] as const
