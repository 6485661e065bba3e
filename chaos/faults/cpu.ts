// `cpu` limits the CPU time of nodes.

import { z } from 'zod'
import { cpu, milliCores } from '../../api/quantity.ts'
import { span } from '../../foundation/format.ts'
import { faultOn } from '../explore/choices.ts'
import { byCounters, holdCounted } from './families/host.ts'
import type { FaultType } from './fault-type.ts'

/** A node under the limit can need longer than the usual lease to handle a renewal. */
const CPU_LEASE_MS = 60_000

const schema = z.strictObject({
  limit: cpu({ min: '10m', max: '8' }).describe('The most CPU time that a node gets: `50m` is a twentieth of a core.'),
})

export const cpuFault: FaultType<typeof schema, { readonly kind: 'cpu'; readonly milliCores: number }> = {
  meaning: 'Gives each of the selected nodes only a share of a core.',
  schema,
  resolve: ({ limit }) => ({ kind: 'cpu', milliCores: milliCores(limit) }),
  suitsServices: true,
  traits: () => ({ impairsNodes: true, needs: 'cpu', needsTrueTime: true, leasesHostFault: true }),
  // The node may also be too slow to handle the request that lifts the limit.
  act: (compiled, run) =>
    holdCounted(compiled, run, compiled.fault.action, { endsWithLease: true, leaseMs: CPU_LEASE_MS }),
  tookEffectWhen: 'it kept each target from running for some time',
  effect: (_, window) =>
    byCounters(
      window,
      'CPU',
      ['stoppedMs'],
      of => `stopped for ${span(of('stoppedMs'))}, ran for ${span(of('cpuMs'))}`,
    ),
  variants: [
    {
      kind: 'cpu',
      draw: faultOn(['one', 'one', 'spare', 'blocking'], [8, 20], ({ chance }) => ({
        cpu: { limit: `${chance.pick([10, 10, 20, 50])}m` },
      })),
    },
  ],
}
