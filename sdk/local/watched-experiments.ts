// Reads the running or last experiment on a testnet of this machine from its journal.
import { statusLines } from '../../chaos/report/formats/status-lines.ts'
import type { ListedRuns } from '../../local/state/runs.ts'
import { phaseLabels } from '../model/phase-labels.ts'
import { type WatchedExperiment, watchedFault } from '../watch/picture.ts'

/** Returns the running or last experiment as the dashboard shows it. The list has at most one entry. */
export function localExperiments(runs: ListedRuns, testnet: string): WatchedExperiment[] {
  const { claim, running, ended } = runs.read()
  const run = claim ? running : ended.at(-1)
  const journal = run?.follow()
  const known = claim ?? run?.listed
  if (!known) return []
  const { phase, message, faults = [], traffic, routes } = journal?.read() ?? {}
  const timeline = journal?.timeline() ?? []
  const shown = {
    name: known.experiment,
    testnet,
    startedAt: known.since,
    faults: faults.map(watchedFault),
    timeline,
    traffic: journal?.testnet === testnet ? traffic : undefined,
    routes,
  }
  if (claim) {
    const now = phase
      ? { phase: phaseLabels[phase], message: message ? `waiting for ${message}` : '' }
      : { phase: 'starting', message: `process ${claim.pid}` }
    return [{ ...shown, ...now, over: false, verdict: [] }]
  }
  const verdict = run?.readVerdict()
  // A run without a verdict is not shown, because the faults of a killed runner would seem to be active forever.
  if (!verdict) return []
  const { result, reason } = verdict
  timeline.push({ at: timeline.at(-1)?.at ?? known.since, text: result })
  return [{ ...shown, phase: result, message: reason, over: true, verdict: statusLines(verdict) }]
}
