// Disturbances that occur on every machine and are not problems of the network: missing answers, interrupted streams, slow imports
// and records without their optional fields.
import type { RunRecord } from '../../chaos/record.ts'
import { IMPORT_MS } from './network.ts'
import type { Simulation } from './simulation.ts'

export function noise(simulation: Simulation): void {
  const { chance, watcher, network, agenda, findings } = simulation
  const later = (act: () => void): void => agenda.after(chance.between(0, 60_000), act)
  if (chance.is(0.25)) watcher.answers = { ...watcher.answers, missed: chance.between(0.001, 0.01) }
  if (chance.is(0.1)) {
    watcher.answers = { ...watcher.answers, ms: [50, 700] }
    findings.push({ says: 'overload', certainty: 'maybe', why: 'slow answers' })
  }
  if (chance.is(0.25)) {
    const isLost = chance.is(0.2)
    for (let left = chance.whole(1, 3); left > 0; left--)
      later(() => watcher.interrupt(chance.pick(network.nodes), chance.between(250, 4_000), isLost))
  }
  if (chance.is(0.25))
    for (let left = chance.whole(1, 4); left > 0; left--)
      later(() => {
        network.importMs = [50, 1_500]
        if (simulation.enteredAt('inject') > agenda.now)
          findings.push({ says: 'overload', certainty: 'maybe', why: 'slow imports before the faults' })
        agenda.after(chance.between(500, 2_000), () => {
          network.importMs = IMPORT_MS
        })
      })
  if (simulation.story.testnet.hasSidecars) watcher.repeatMs = 1_000
  watcher.stateOf = chance.pick(['head', 'head', 'parent', undefined])
}

/** Marks a record that `removeOptionalFields` has changed. It does not contain the delays of event loops. */
export const SPARSE_RECORD = 'a record without its optional fields'

/** Removes the fields that nodes and supervisors need not report. */
export function removeOptionalFields(record: RunRecord): void {
  const { samples, events, windows } = record
  delete record.exits
  for (const { status } of samples) {
    delete status?.clock
    delete status?.lagMs
  }
  for (const { event } of events) if (event.kind === 'block') delete (event as { receivedAt?: number }).receivedAt
  for (const { hits } of windows) for (const hit of hits ?? []) delete hit.pid
}
