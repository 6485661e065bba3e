// The running or last experiment on a testnet of this machine.
import { claimed } from '../../local/experiment-claim.ts'
import { readProgress } from '../../local/experiment-progress.ts'
import { phases } from '../model/phase-labels.ts'
import type { WatchedExperiment } from '../watch/picture.ts'

export function localExperiments(folder: string, testnet: string): WatchedExperiment[] {
  const running = claimed(folder)
  const last = readProgress(folder)
  if (last && (last.verdict !== null || last.pid === running?.pid)) {
    const { experiment, verdict, pid: _pid, ...rest } = last
    if (verdict !== null) return [{ ...rest, name: experiment, testnet, over: true, verdict }]
    const phase = Object.hasOwn(phases, last.phase) ? phases[last.phase as keyof typeof phases] : last.phase
    const message = last.message === '' ? '' : `waiting for ${last.message}`
    return [{ ...rest, phase, message, name: experiment, testnet, over: false, verdict: [] }]
  }
  if (!running) return []
  // It waits for its turn, or has not reported any progress yet.
  const { experiment: name, since: startedAt, pid } = running
  const rest = { phase: 'starting', message: `process ${pid}`, until: null, faults: [], verdict: [], timeline: [] }
  return [{ name, testnet, startedAt, over: false, ...rest }]
}
