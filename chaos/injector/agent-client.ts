// Client of one net agent (chaos/agent/protocol.ts).

import type { LinkRow } from '../../api/link.ts'
import type { Preflight, Report } from '../agent/protocol.ts'
import { mintToken } from '../agent/token.ts'
import { callNode, type NodeCallOptions } from '../runner/node-client.ts'

const MAX_ANSWER_BYTES = 8 * 1024 * 1024

export interface AgentAccess {
  /** Base URL of the agent. @throws when the node has no pod */
  readonly url: () => string
  readonly key: Uint8Array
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
    return (await this.#call(experiment, 'PUT', options, { until, startsAt, rows: bounded })) as Report
  }

  async report(experiment: string, options: NodeCallOptions): Promise<Report> {
    return (await this.#call(experiment, 'GET', options)) as Report
  }

  /** Ends the experiment; the agent then refuses rows for it. */
  async end(experiment: string, options: NodeCallOptions): Promise<Report> {
    return (await this.#call(experiment, 'DELETE', options)) as Report
  }

  /** What the kernel can do. `afresh`: the agent tests that again, which takes it a dozen commands. */
  async preflight(experiment: string, options: NodeCallOptions, afresh = false): Promise<Preflight> {
    return (await this.#call(experiment, afresh ? 'POST' : 'GET', options, undefined, '/v1/preflight')) as Preflight
  }

  async #call(
    experiment: string,
    method: string,
    options: NodeCallOptions,
    body?: object,
    path = `/v1/experiments/${experiment}`,
  ): Promise<unknown> {
    const { url, key, notAfter } = this.#access
    const token = mintToken({ experiment, notAfter }, key)
    return JSON.parse(await callNode({ base: url(), token, method, path, body, maxBytes: MAX_ANSWER_BYTES }, options))
  }
}
