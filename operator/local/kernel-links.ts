// Lets the kernel apply link rows in the network namespaces of the nodes. The net agents run in the process of the runner: the
// kernel ends their leases, so nothing has to outlive it.
import { rmSync } from 'node:fs'
import type { Experiment } from '../../api/experiment-values.ts'
import type { LinkRow } from '../../api/link.ts'
import type { TestnetFacts } from '../../api/run.ts'
import { Agent } from '../../chaos/agent/agent.ts'
import { DEFAULT_MAX_LEASE_MS } from '../../chaos/agent/limits.ts'
import { reasonOf } from '../../chaos/runner/node-client.ts'
import type { FaultStore } from '../../chaos/runner/target.ts'
import { type AgentCalls, agentLinks } from '../agents/agent-links.ts'
import { CommonStart } from '../agents/common-start.ts'
import { type AgentStatus, chooseInjector, type InjectorChoice, rowsNeeded } from '../agents/injector.ts'
import type { TestnetRecord } from './record.ts'
import { agentStateFile } from './state-folder.ts'

export interface KernelLinks {
  readonly choice: InjectorChoice
  /** For use when the choice is the kernel. */
  readonly links: FaultStore<LinkRow>
  /** Stops the agents. */
  readonly stop: () => void
}

/** Starts an agent for each node that gets rows, and chooses the injector. The caller must hold the claim on the testnet. */
export async function kernelLinks(
  folder: string,
  { nodes, whyNoNamespaces = 'no network namespace' }: TestnetRecord,
  experiment: Experiment,
  facts: TestnetFacts,
): Promise<KernelLinks> {
  const needed = rowsNeeded(experiment, facts)
  const wanted = experiment.injector === 'userspace' ? [] : nodes.filter(({ name }) => needed.has(name))
  const agents = new Map<string, Agent>()
  const found = await Promise.all(
    wanted.map(async ({ name: node, namespace }): Promise<AgentStatus> => {
      if (namespace === undefined) return { node, primitives: undefined, reason: whyNoNamespaces }
      try {
        const agent = await startAgent(namespace, agentStateFile(folder, node))
        agents.set(node, agent)
        return { node, primitives: agent.primitives }
      } catch (error) {
        return { node, primitives: undefined, reason: reasonOf(error) }
      }
    }),
  )
  const start = new CommonStart(needed.size)
  const clientOf = (node: string): AgentCalls => callsOf(agents.get(node)!)
  return {
    choice: chooseInjector(experiment.injector, needed, found),
    // New agents have no rows of earlier runs, so there are no ids to ask for.
    links: start.awaitedBy(agentLinks({ clientOf, run: 'local', ids: [], startOf: row => start.of(row) })),
    stop: () => {
      for (const agent of agents.values()) agent.stop()
    },
  }
}

/** Without its earlier state, an agent begins by removing the rules that a killed runner left. */
function startAgent(namespace: string, stateFile: string): Promise<Agent> {
  rmSync(stateFile, { force: true })
  // It logs only that it could not remove expired rules, which match no packets.
  return Agent.start({ namespace, stateFile, maxLeaseMs: DEFAULT_MAX_LEASE_MS, log: () => {} })
}

function callsOf(agent: Agent): AgentCalls {
  // The run ends with this process at the latest.
  const claimOf = (experiment: string) => ({ experiment, notAfter: Number.MAX_SAFE_INTEGER })
  return {
    put: (experiment, rows, _options, startsAt) =>
      agent.put(claimOf(experiment), { until: Math.max(...rows.map(({ endsAt }) => endsAt)), startsAt, rows }),
    report: experiment => agent.report(claimOf(experiment)),
    end: experiment => agent.end(claimOf(experiment)),
  }
}
