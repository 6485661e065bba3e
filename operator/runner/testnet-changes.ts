// Detects changes to the Testnet during an experiment.

import type { TestnetStatus } from '../../api/cluster/status.ts'
import { testnetDocument } from '../../api/testnet/testnet.ts'
import { changeAt } from '../../chaos/history/nodes/interruptions.ts'
import { type Interruption, MAX_NODE_ERRORS } from '../../chaos/journal/record.ts'
import { pause } from '../../foundation/async/pause.ts'
import { placements } from '../../testnet/expand.ts'
import { EXPERIMENT_RUNNING } from '../testnet/planning/locked-specs.ts'
import { checkStored } from '../testnet/stored-testnet.ts'
import type { StoredTestnet } from '../testnet/world.ts'

/**
 * Returns whether the spec of that generation has had no effect yet: the operator has not acted on it, or holds it back
 * until the experiment is over.
 */
function isUnchanged(generation = 0, { conditions = [] }: TestnetStatus = {}): boolean {
  const provisioned = conditions.find(({ type }) => type === 'Provisioned')
  if (!provisioned) return false
  return (provisioned.observedGeneration ?? 0) < generation || provisioned.reason === EXPERIMENT_RUNNING
}

type Change = { readonly node: string; readonly change: NonNullable<Interruption['change']> }

/** A runner has no right to watch Testnets, so it reads its own this often. */
const READ_EVERY_MS = 2_000

/** Returns how the Testnet has changed since the run began with the nodes `names` and the spec of `generation`. */
export function changesSince(
  { names, generation }: { readonly names: readonly string[]; readonly generation: number | undefined },
  { metadata, spec, status }: StoredTestnet,
): Change[] {
  if (metadata.generation === generation || isUnchanged(metadata.generation, status)) return []
  const { valid } = checkStored({ metadata, spec, ...(status && { status }) })
  const whole: Change = { node: metadata.name, change: valid?.spec.suspend ? 'suspended' : 'reconfigured' }
  if (!valid || valid.spec.suspend) return [whole]
  const now = placements(testnetDocument(valid)).map(({ name }) => name)
  const changes: Change[] = [
    ...now.filter(name => !names.includes(name)).map(node => ({ node, change: 'joined' as const })),
    ...names.filter(name => !now.includes(name)).map(node => ({ node, change: 'removed' as const })),
  ]
  return changes.length > 0 ? changes : [whole]
}

/**
 * Polls the changes until the signal aborts. Returns a list that keeps growing. Each change has the time of the last
 * poll that did not show it.
 */
export function followChanges(read: () => Promise<Change[]>, signal: AbortSignal): readonly Interruption[] {
  const found: Interruption[] = []
  async function follow(): Promise<void> {
    for (let since = Date.now(); !signal.aborted; await pause(READ_EVERY_MS, signal)) {
      const askedAt = Date.now()
      const changes = await read().catch(() => undefined)
      for (const { node, change } of changes ?? [])
        if (found.length < MAX_NODE_ERRORS && !found.some(known => known.node === node && known.change === change))
          found.push(changeAt(since, node, change))
      if (changes) since = askedAt
    }
  }
  void follow()
  return found
}
