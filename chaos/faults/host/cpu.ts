// `cpu` limits the CPU time of nodes.

import { z } from 'zod'
import { cpu, milliCores } from '../../../api/values/quantity.ts'
import { span } from '../../../foundation/text/format.ts'
import { consensusPromises } from '../../model/traits.ts'
import { faultOn } from '../choices.ts'
import { byCounters, keepCounted } from '../families/host.ts'
import type { FaultType } from '../fault-type.ts'

/** A node under the limit can need longer than the usual lease to handle a renewal. */
const CPU_LEASE_MS = 60_000

const schema = z.strictObject({
  limit: cpu({ min: '10m', max: '8' }).describe('The most CPU time that a node gets: `50m` is a twentieth of a core.'),
})

export const cpuFault: FaultType<typeof schema, { readonly kind: 'cpu'; readonly milliCores: number }> = {
  meaning: 'Gives each of the selected nodes only a share of a core.',
  page: {
    title: 'slow CPU',
    finds:
      'Timeouts that are too tight for a slow machine, a slow validator that holds up the others, and a node that never catches up with its backlog.',
    tookEffectWhen: 'it kept each target from running for some time',
    example: { file: 'examples/chaos/slow-cpu.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'Trellis stops the processes of a node with SIGSTOP whenever they have used their share, which needs no root. That is coarser than a cgroup: at `50m`, a busy thread runs for about 10 ms and then waits for 190 ms.',
      'A node that needs less than the limit is never stopped, so the fault has no effect. An idle client needs little: begin with `10m`, or add load.',
      'The limit does not reach a client under `docker run` or `sudo`.',
    ],
  },
  schema,
  resolve: ({ limit }) => ({ kind: 'cpu', milliCores: milliCores(limit) }),
  suitsServices: true,
  traits: () => ({
    tests: consensusPromises,
    impairs: 'work',
    needs: ['cpu'],
    leasesHostFault: true,
  }),
  // The node may also be too slow to handle the request that lifts the limit, so the lease ends with the fault.
  act: (compiled, run) =>
    keepCounted(compiled, run, compiled.fault.action, { endsWithLease: true, leaseMs: CPU_LEASE_MS }),
  effect: (_, window) =>
    byCounters(
      window,
      'CPU',
      ['stoppedMs'],
      total => `stopped for ${span(total('stoppedMs'))}, ran for ${span(total('cpuMs'))}`,
      'lower `limit`, or add load',
    ),
  search: {
    variants: [
      {
        kind: 'cpu',
        draw: faultOn(['one', 'one', 'spare', 'blocking'], [8, 20], ({ chance }) => ({
          cpu: { limit: `${chance.pick([10, 10, 20, 50])}m` },
        })),
      },
    ],
  },
}
