// The part of the runner that injects, renews and lifts one fault, over net agents or nodes, as a process that tests can
// kill. Reads one line of JSON from stdin; prints `injecting`, `active`, `lifting` and `over`.

import { createInterface } from 'node:readline'
import { promisesOfProtocol } from '../../api/testnet/promises.ts'
import { compile } from '../../chaos/faults/compile.ts'
import { AgentClient } from '../../chaos/injector/agent-client.ts'
import { agentLinks } from '../../chaos/injector/agent-links.ts'
import { addEvidence } from '../../chaos/journal/fold.ts'
import type { FaultWindow } from '../../chaos/journal/record.ts'
import { lengthOf } from '../../chaos/model/network/link-rules.ts'
import type { ExperimentFault } from '../../chaos/model/values.ts'
import { type LeaseTiming, runFault } from '../../chaos/runner/injecting/fault.ts'
import type { Session } from '../../chaos/runner/session.ts'
import { buildTarget } from '../../chaos/target/build.ts'
import type { TargetNode } from '../../chaos/target/node.ts'
import { Processes } from '../../chaos/target/processes.ts'
import { ANY_POD, tokenFor } from './running-agent.ts'

export interface RunnerOrders {
  readonly run: string
  readonly fault: ExperimentFault
  /** Each with the address of its net agent, or of its own administration port without agents. */
  readonly nodes: readonly { readonly name: string; readonly host: string; readonly url: string }[]
  readonly hasAgents?: true
  readonly lease: LeaseTiming
  readonly notAfter: number
}

export async function runFaultOf({
  run,
  fault,
  nodes,
  hasAgents,
  lease,
  notAfter,
}: RunnerOrders): Promise<FaultWindow> {
  const id = `campaign.${fault.name}`
  const facts = nodes.map(({ name, host }) => ({
    name,
    host,
    peerId: `id-${name}`,
    group: 'miner',
    role: 'miner',
    region: 'here',
    weight: 1,
  }))
  const [compiled] = compile({ seed: run, faults: [fault] }, facts)
  const plannedStart = Date.now()
  const window: FaultWindow = {
    fault: fault.name,
    plannedStart,
    plannedEnd: plannedStart + lengthOf(compiled!),
    injectedAt: null,
    liftedAt: null,
    endedAt: null,
    targets: [...compiled!.targets],
    sides: [],
    failures: [],
    counters: [],
  }
  const token = async () => tokenFor(run, notAfter)
  const reached = nodes.map(({ name, url }): TargetNode => {
    const client = new AgentClient({ place: () => ({ url, pod: ANY_POD }), token, notAfter })
    return {
      name,
      endpoint: { name, statusUrl: url, adminUrl: url },
      act: () => Promise.reject(new Error('this runner only makes faults of links')),
      links: hasAgents && agentLinks({ client, place: () => url, run, ids: [id] }),
    }
  })
  const target = buildTarget(reached, {
    testnet: {
      name: 'campaign',
      seed: run,
      blockIntervalMs: 1_000,
      lacks: {},
      checkpointInterval: 4,
      load: { modestRate: 0, payloadBytes: 0, whyNoSending: 'these nodes have no chain' },
      quorum: { numerator: 2, denominator: 3 },
      ...promisesOfProtocol.trellis,
      nodes: facts,
    },
    fidelity: hasAgents ? 'kernel' : 'userspace',
  })
  console.log('injecting')
  await runFault(
    compiled!,
    {
      target,
      // Faults of links need nothing of the session.
      session: {} as Session,
      processes: new Processes(target.act, Date.now),
      window,
      id,
      lease,
      now: Date.now,
      isAwaited: () => false,
      isStopped: () => false,
      isKeptStopped: () => false,
      isDown: () => false,
      onLasting: () => {},
      isGone: () => false,
      report: evidence => addEvidence(window, evidence),
      flush: async () => {},
      releaseFailpoint: async () => {},
      onRenewal: () => {},
    },
    new AbortController().signal,
  )
  return window
}

for await (const line of createInterface({ input: process.stdin })) {
  console.log('ready')
  await runFaultOf(JSON.parse(line) as RunnerOrders)
  process.exit(0)
}
