// Lifts the faults that a runner has left in force when it died. Each would also end by itself, but a kill only after
// its whole duration.

import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import { compile } from '../../faults/compile.ts'
import type { RunRecord } from '../../journal/record.ts'
import { rowId } from '../../model/network/link-rules.ts'
import { writtenName } from '../../model/values.ts'
import type { ChaosTarget } from '../../target/target.ts'

/**
 * Lifts the faults of the record, and returns the nodes at which something could not be lifted. `isTruncated` means
 * that the run went on after the end of the record. It never rejects.
 */
export async function liftLeftovers(
  record: RunRecord,
  target: ChaosTarget,
  signal: AbortSignal,
  isTruncated = false,
): Promise<string[]> {
  const { experiment, testnet, windows, starts } = record
  const { act, maintenance, links, machines } = target
  const faults = compile(experiment, testnet.nodes, starts)
  // The runner stores a kill or a pause in the journal before it acts, but not a fault with a lease. The journal may
  // lack such a fault from the runner's last moments, so the ids of all faults of the experiment are looked for.
  const ids = experiment.faults.flatMap(fault => [fault.name, writtenName(fault)].map(it => rowId(experiment.name, it)))

  /** Starts or resumes the node if a fault still keeps it down, and removes the run's link rules and host faults. */
  async function liftAt(node: string): Promise<void> {
    const open = windows.filter(({ hits }) => hits?.some(hit => hit.node === node && hit.until === null))
    // These faults may still keep the node killed, paused or on another build. A truncated record does not show which
    // have begun, so all faults on processes count then.
    const held = faults.filter(({ fault, traits }) =>
      isTruncated ? traits.process : open.some(window => window.fault === fault.name),
    )
    if (held.some(({ traits }) => traits.process === 'replace')) await unlessAborted(act(node, 'restore'), signal)
    if (held.length > 0) {
      await unlessAborted(act(node, 'revive'), signal)
      await unlessAborted(act(node, 'resume'), signal)
    }
    // A node that does not answer, for example because it is starting, loses these items with their leases.
    await Promise.allSettled([
      ...held.map(({ fault }) => maintenance?.(node).end(rowId(experiment.name, fault.name), { signal })),
      ...[links, machines].map(async store => {
        for (const id of await store.inForce(node, { signal }))
          if (ids.includes(id)) await store.end(node, id, { signal })
      }),
    ])
  }

  const failed = await Promise.all(
    target.nodes.map(({ name }) =>
      liftAt(name).then(
        () => [],
        () => [name],
      ),
    ),
  )
  return failed.flat()
}
