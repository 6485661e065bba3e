// The running or last experiment on a testnet of this machine, as its journal shows it.
import { statusLines } from '../../chaos/report/status-lines.ts'
import type { ListedRuns } from '../../local/state/runs.ts'
import { phases } from '../model/phase-labels.ts'
import { type WatchedExperiment, watchedFault } from '../watch/picture.ts'

export function localExperiments(runs: ListedRuns, testnet: string): WatchedExperiment[] {
  const { claim, running, ended } = runs.read()
  const run = claim ? running : ended.at(-1)
  const fold = run?.follow()
  const known = claim ?? run?.listed
  if (!known) return []
  const { phase, message, faults = [], traffic, routes } = fold?.read() ?? {}
  const timeline = fold?.timeline() ?? []
  const shown = {
    name: known.experiment,
    testnet,
    startedAt: known.since,
    faults: faults.map(watchedFault),
    timeline,
    traffic: fold?.testnet === testnet ? traffic : undefined,
    routes,
  }
  if (claim) {
    const now = phase
      ? { phase: phases[phase], message: message ? `waiting for ${message}` : '' }
      : { phase: 'starting', message: `process ${claim.pid}` }
    return [{ ...shown, ...now, over: false, verdict: [] }]
  }
  const verdict = run?.readVerdict()
  // The faults of a runner that was killed would seem to be in force forever.
  if (!verdict) return []
  const { result, reason } = verdict
  timeline.push({ at: timeline.at(-1)?.at ?? known.since, text: result })
  return [{ ...shown, phase: result, message: reason, over: true, verdict: statusLines(verdict) }]
}
