// The runner's client for the net agent of one node. The net agent is the privileged program that applies link rules in
// the kernel, and runtime/network/protocol.ts describes its API.

import type { LinkRow } from '../../api/control/link.ts'
import { isWorthPacking, withoutPeerIds } from '../../api/observing/compact.ts'
import { packText, textDigest } from '../../foundation/text/packed-text.ts'
import type { ClassesReference } from '../../runtime/network/packed-classes.ts'
import type {
  ContainerOrder,
  ContainerReport,
  PodReference,
  Preflight,
  Report,
} from '../../runtime/network/protocol.ts'
import { callNode, type NodeCallOptions, NodeRefused } from '../target/node-client.ts'

const MAX_ANSWER_BYTES = 8 * 1024 * 1024

/** Caches the packed form of long lists of link classes, together with the URLs of the agents that have received it. */
const packedClasses = new WeakMap<LinkRow['classes'], ReturnType<typeof pack>>()

/** Compresses a long list of link classes. Returns undefined for a list that is too short to be worth it. */
function pack(classes: LinkRow['classes']) {
  if (!isWorthPacking(classes)) return undefined
  const packed = packText(JSON.stringify(withoutPeerIds(classes)))
  return { packed, digest: textDigest(packed), agents: new Set<string>() }
}

export interface AgentAccess {
  /**
   * Returns the node's pod, and the base URL of the agent on its machine.
   * @throws If the node has no pod.
   */
  readonly place: () => { readonly url: string; readonly pod: PodReference }
  readonly token: () => Promise<string>
  /** No rule lasts beyond this time, which is the end of the run in milliseconds since the epoch. */
  readonly notAfter: number
}

/**
 * Calls the net agent of one node. The methods reject with `NodeRefused` if the agent refuses, and with a network error
 * if it does not answer in time.
 */
export class AgentClient {
  readonly #access: AgentAccess

  constructor(access: AgentAccess) {
    this.#access = access
  }

  /**
   * Replaces the link rules that the agent stores under the name `experiment`. They stay in force until the last of
   * them ends.
   */
  async put(
    experiment: string,
    rows: readonly LinkRow[],
    options: NodeCallOptions,
    startsAt?: number,
  ): Promise<Report> {
    const { notAfter } = this.#access
    const bounded = rows.map(row => ({ ...row, endsAt: Math.min(row.endsAt, notAfter) }))
    const until = Math.max(...bounded.map(({ endsAt }) => endsAt))
    const send = async (classes?: ClassesReference): Promise<Report> => {
      const body = { until, startsAt, rows: classes ? [{ ...bounded[0], classes }] : bounded }
      return (await this.#call(`experiments/${experiment}`, 'PUT', options, body)) as Report
    }
    // The rule of a large testnet lists many peers, and many nodes have the same list. So each agent gets the list
    // once, compressed, and afterwards only its digest.
    const onlyRow = rows.length === 1 ? rows[0] : undefined
    const long = onlyRow && packedClasses.getOrInsertComputed(onlyRow.classes, pack)
    if (!long) return await send()
    const { packed, digest, agents } = long
    const { url } = this.#access.place()
    try {
      if (agents.has(url)) return await send({ digest })
    } catch (error) {
      // A 404 means that the agent no longer has the list, because it has restarted or dropped it. It is sent again.
      if (!(error instanceof NodeRefused && error.status === 404)) throw error
    }
    const report = await send({ digest, packed })
    agents.add(url)
    return report
  }

  /** Returns the state and the counters of the rules that the agent stores under the name `experiment`. */
  async report(experiment: string, options: NodeCallOptions): Promise<Report> {
    return (await this.#call(`experiments/${experiment}`, 'GET', options)) as Report
  }

  /** Ends the experiment. From then on the agent refuses rules for it. */
  async end(experiment: string, options: NodeCallOptions): Promise<Report> {
    return (await this.#call(`experiments/${experiment}`, 'DELETE', options)) as Report
  }

  /** Returns what the kernel can do. With `afresh` the agent tests that again, which takes a dozen commands. */
  async preflight(options: NodeCallOptions, afresh = false): Promise<Preflight> {
    return (await this.#call('preflight', afresh ? 'POST' : 'GET', options)) as Preflight
  }

  /** Lets the node's sidecar hold the traffic at these ports while its client starts. */
  async gate(ports: readonly number[], options: NodeCallOptions): Promise<void> {
    await this.#call('gate', 'PUT', options, { ports })
  }

  /** Asks the agent to send a signal to a container of the pod. */
  async signal(order: ContainerOrder, options: NodeCallOptions): Promise<ContainerReport> {
    return (await this.#call('signal', 'POST', options, order)) as ContainerReport
  }

  /** Extends the lease of a SIGSTOP. Returns false if it had ended. */
  async keepFrozen(leaseMs: number, options: NodeCallOptions): Promise<boolean> {
    return (await this.#call('frozen', 'PUT', options, { leaseMs })) === true
  }

  /** Ends a SIGSTOP. Returns false if it had ended. */
  async thaw(options: NodeCallOptions): Promise<boolean> {
    return (await this.#call('frozen', 'DELETE', options)) === true
  }

  async #call(route: string, method: string, options: NodeCallOptions, body?: object): Promise<unknown> {
    const { url: base, pod } = this.#access.place()
    const token = await this.#access.token()
    const path = `/v1/pods/${pod.name}/${pod.uid}/${route}`
    return JSON.parse(await callNode({ base, token, method, path, body, maxBytes: MAX_ANSWER_BYTES }, options))
  }
}
