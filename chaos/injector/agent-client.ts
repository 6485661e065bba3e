// Client of the net agent for one node (chaos/agent/protocol.ts).

import type { LinkRow } from '../../api/link.ts'
import type { PodReference, Preflight, Report } from '../agent/protocol.ts'
import { callNode, type NodeCallOptions } from '../runner/node-client.ts'

const MAX_ANSWER_BYTES = 8 * 1024 * 1024

export interface AgentAccess {
  /** Returns the node's pod, and the base URL of the agent on its machine. @throws when the node has no pod */
  readonly place: () => { readonly url: string; readonly pod: PodReference }
  readonly token: () => Promise<string>
  /** The absolute end of the run, milliseconds since the epoch. */
  readonly notAfter: number
}

/** Methods reject with NodeRefused when the agent refuses, and with a network error when it does not answer in time. */
export class AgentClient {
  readonly #access: AgentAccess

  constructor(access: AgentAccess) {
    this.#access = access
  }

  /** Replaces the rows of what the agent knows as one experiment. They are in force until the last of them ends. */
  async put(
    experiment: string,
    rows: readonly LinkRow[],
    options: NodeCallOptions,
    startsAt?: number,
  ): Promise<Report> {
    const { notAfter } = this.#access
    const bounded = rows.map(row => ({ ...row, endsAt: Math.min(row.endsAt, notAfter) }))
    const until = Math.max(...bounded.map(({ endsAt }) => endsAt))
    return (await this.#call(`experiments/${experiment}`, 'PUT', options, { until, startsAt, rows: bounded })) as Report
  }

  async report(experiment: string, options: NodeCallOptions): Promise<Report> {
    return (await this.#call(`experiments/${experiment}`, 'GET', options)) as Report
  }

  /** Ends the experiment; the agent then refuses rows for it. */
  async end(experiment: string, options: NodeCallOptions): Promise<Report> {
    return (await this.#call(`experiments/${experiment}`, 'DELETE', options)) as Report
  }

  /** What the kernel can do. `afresh`: the agent tests that again, which takes it a dozen commands. */
  async preflight(options: NodeCallOptions, afresh = false): Promise<Preflight> {
    return (await this.#call('preflight', afresh ? 'POST' : 'GET', options)) as Preflight
  }

  /** Lets the node's sidecar hold the traffic at these ports while its client starts. */
  async gate(ports: readonly number[], options: NodeCallOptions): Promise<void> {
    await this.#call('gate', 'PUT', options, { ports })
  }

  async #call(route: string, method: string, options: NodeCallOptions, body?: object): Promise<unknown> {
    const { url: base, pod } = this.#access.place()
    const token = await this.#access.token()
    const path = `/v1/pods/${pod.name}/${pod.uid}/${route}`
    return JSON.parse(await callNode({ base, token, method, path, body, maxBytes: MAX_ANSWER_BYTES }, options))
  }
}
