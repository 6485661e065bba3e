// The runner's side of link rules that the kernel applies. It sends them to the testnet supervisor, which passes them
// to the network process or to the engine agent.
// A *link rule* delays or drops the traffic between nodes. A *store* installs and ends the rules of one node.

import { can } from '../../api/abilities.ts'
import type { LinkRow } from '../../api/control/link.ts'
import { CommonStart } from '../../chaos/injector/common-start.ts'
import { chooseInjector, rowsNeeded } from '../../chaos/injector/injector.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import type { Experiment } from '../../chaos/model/values.ts'
import { PreflightFailed } from '../../chaos/runner/phases/preflight.ts'
import type { NodeStore } from '../../chaos/target/node.ts'
import { reasonOf } from '../../chaos/target/reason.ts'
import { primitivesFor } from '../../runtime/network/preflight.ts'
import { askNetwork } from '../supervisor/control-client.ts'
import { OPT_OUT } from './support.ts'

const USE_RELAYS = `start the testnet with ${OPT_OUT} in its spec, so that relays inject the faults`

export interface RunLinks {
  /** Returns the store of a node of the testnet in this folder. The link rules of all such stores start together. */
  readonly linksAt: (folder: string, node: string) => NodeStore<LinkRow>
  /** Whether a fault of the experiment needs the delay line. */
  readonly usesDelayLine: boolean
}

/**
 * Checks that the kernel can inject the experiment's network faults, and prepares the nodes. The caller must hold the
 * claim on the testnet.
 * @throws PreflightFailed if the faults cannot be injected, or LocalError.
 */
export async function runLinks(folder: string, experiment: Experiment, facts: TestnetFacts): Promise<RunLinks> {
  const otherwise = can(facts, 'members') ? USE_RELAYS : 'choose other faults'
  if (experiment.injector === 'userspace')
    throw new PreflightFailed([
      `\`injector: userspace\` is not possible, because the clients of ${facts.name} connect directly: remove that line, or ${otherwise}`,
    ])
  const needed = rowsNeeded(experiment, facts)
  const nodes = [...needed.keys()]
  const { primitives, hasDelayLine } = await askNetwork(folder, 'begin', { nodes })
  const agents = nodes.map(node => ({ node, primitives }))
  const { reasons } = chooseInjector('kernel', needed, agents)
  if (reasons.length > 0) throw new PreflightFailed([`${reasons.join('; ')}; ${otherwise}`])
  const start = new CommonStart(needed.size)
  const linksAt = (folder: string, node: string): NodeStore<LinkRow> => ({
    put: async (row, { signal }) => {
      await askNetwork(folder, 'put', { node, row, startsAt: start.of(row) })
      await start.reached(row, signal)
    },
    end: (id, { liftedAt }) =>
      askNetwork(folder, 'end', { node, id, liftedAt }).catch(error => ({
        id,
        endsAt: 0,
        links: [],
        failure: `it is unknown whether the kernel had its rules until the end: ${reasonOf(error)}`,
      })),
    inForce: async () => [],
  })
  const classes = [...needed.values()].flat().flatMap(row => row.classes)
  const needsNetem = classes.some(({ link, direction }) => primitivesFor(link, direction).includes('netem'))
  return { linksAt, usesDelayLine: hasDelayLine && needsNetem }
}
