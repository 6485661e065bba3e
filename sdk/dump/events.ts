// Finds the events of a testnet among those of its namespace.
import { experiments } from '../../operator/chaos/stored-experiment.ts'
import type { Event } from '../../operator/runtime/resource.ts'
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'

/**
 * Returns the events that concern the testnet. `runs` has the names of its experiments, and `objects` those of all its
 * other objects.
 */
export function eventsAbout(
  { metadata, spec }: StoredTestnet,
  { runs, objects }: { readonly runs: ReadonlySet<string>; readonly objects: ReadonlySet<string> },
  events: readonly Event[],
): Event[] {
  const groups = (spec as { groups?: { name?: string }[] } | undefined)?.groups ?? []
  const sets = new Set(groups.map(({ name }) => `${metadata.name}-${name}`))
  return events.filter(({ regarding: { kind, name = '' } = {} }) => {
    if (kind === testnets.kind) return name === metadata.name
    if (kind === experiments.kind) return runs.has(name)
    // Matching the StatefulSet's name also finds the events of pods that are gone.
    return objects.has(name) || sets.has(name.replace(/-\d+$/, ''))
  })
}
