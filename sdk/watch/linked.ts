// What the screens show of each of several testnets that belong together (ADR 26).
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

export const activeFaultsText = (testnet: string, experiments: readonly WatchedExperiment[]): string =>
  faultsOn(testnet, experiments)
    .flatMap(({ name, state }) => (state === 'active' ? name : []))
    .join(', ')

/** Returns the transfers of the running experiment, or else of the latest one. */
export const latestRoutes = (experiments: readonly WatchedExperiment[]): readonly RouteProgress[] =>
  (experiments.find(({ over, routes }) => routes && !over) ?? experiments[0])?.routes ?? []

export const transferCounts = ['sent', 'arrived', 'refunded', 'pending'] as const
