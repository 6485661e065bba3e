// Disturbances that occur on every machine and are not problems of the network: missing answers, interrupted streams, slow imports,
// lateness, a runner that stalls, a fault without effect, and records without their optional fields.
import type { RunRecord } from '../../chaos/journal/record.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { IDLE_FAULT } from './injector.ts'
import { IMPORT_MS } from './network.ts'
import type { Simulation, Story } from './simulation.ts'

export function noise(simulation: Simulation): void {
  const { chance, watcher, network, agenda, machine, story } = simulation
  const later = (act: () => void, mostMs = 40_000): void => agenda.after(chance.between(0, mostMs), act)
  if (chance.is(0.25)) watcher.answers = { ...watcher.answers, missed: chance.between(0.001, 0.01) }
  if (chance.is(0.1)) watcher.answers = { ...watcher.answers, ms: [50, 700] }
  if (chance.is(0.25)) {
    const isLost = chance.is(0.2)
    for (let left = chance.whole(1, 3); left > 0; left--)
      later(() => watcher.interrupt(chance.pick(network.nodes), chance.between(250, 4_000), isLost))
  }
  if (chance.is(0.25))
    for (let left = chance.whole(1, 4); left > 0; left--)
      later(() => {
        network.importMs = [50, 1_500]
        agenda.after(chance.between(500, 2_000), () => {
          network.importMs = IMPORT_MS
        })
      })
  if (story.testnet.client) watcher.repeatMs = 1_000
  watcher.stateOf = chance.pick(['head', 'head', 'parent', undefined])
  if (story.isCalm) return
  if (chance.is(0.2)) {
    machine.shows = chance.pick(['timers', 'waits', 'both'] as const)
    if (machine.shows !== 'timers') watcher.sampleUsage(network)
    const beLate = (): void => machine.beLate(chance.logarithmic(2_000, 30_000), chance.between(0.3, 0.85))
    later(beLate, chance.pick([0, 40_000, 40_000]))
  }
  if (chance.is(0.08) && !story.needsAllEvents) later(() => watcher.leave(network, chance.between(3_000, 15_000)))
}

/** Returns the story, sometimes with one more fault, which the nodes accept and do not apply. */
export function withIdleFault(story: Story, chance: Chance): Story {
  if (story.isCalm || !chance.is(0.1)) return story
  const { experiment } = story
  const action = chance.pick([
    { kind: 'latency', delayMs: 50, jitterMs: 0, correlation: 0 },
    { kind: 'partition', shape: 'halves', direction: 'both' },
  ] as const)
  const fault = { name: IDLE_FAULT, atMs: chance.whole(0, 3_000), durationMs: 1_000, select: {}, action }
  return { ...story, experiment: { ...experiment, faults: [...experiment.faults, fault] } }
}

/** Removes the fields that nodes and supervisors need not report. */
export function removeOptionalFields(record: RunRecord): void {
  const { samples, events, windows } = record
  for (const { status } of samples) {
    delete status?.clock
    delete status?.lagMs
  }
  for (const { event } of events) if (event.kind === 'block') delete (event as { receivedAt?: number }).receivedAt
  for (const { hits } of windows) for (const hit of hits ?? []) delete hit.pid
}
