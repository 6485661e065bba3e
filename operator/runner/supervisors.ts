// Requests to the supervisors in the pods of a testnet (api/pod-supervisor.ts).

import type { FileLoss } from '../../api/host-faults.ts'
import { USUAL_STOP_TIMEOUT_MS } from '../../api/node-exit.ts'
import {
  type LifecycleAction,
  type SupervisorReport,
  supervisorActSchema,
  supervisorReportSchema,
} from '../../api/pod-supervisor.ts'
import { NodeRefused } from '../../chaos/target/node-client.ts'
import type { ProcessAct } from '../../chaos/target/target.ts'
import { requestText } from '../../foundation/http-request.ts'
import { tryParseJson } from '../../foundation/json.ts'
import type { PodHistory } from './pod-history.ts'

/** A supervisor that does not answer within this time counts as unreachable. */
const READ_WITHIN_MS = 5_000
/** The time for an action, besides that of a shutdown. A power loss changes files. */
const ACT_WITHIN_MS = 15_000
const MAX_ANSWER_BYTES = 256 * 1_024

export interface SupervisorsOptions {
  /** Returns the node's pod with the URL of its supervisor; undefined while it has none. */
  readonly podOf: (node: string) => { readonly uid: string; readonly url: string } | undefined
  readonly adminToken: string
  /** How long a client may take to shut down. */
  readonly stopsWithinMs: number
  /** It gets the ends that the supervisors report. */
  readonly history: PodHistory
}

interface ActionTerms {
  readonly until: number
  readonly wipe?: boolean
  readonly loss?: FileLoss | undefined
}

export class Supervisors {
  readonly #options: SupervisorsOptions
  /** By node, the time of the last end that its supervisor has reported. */
  readonly #seen = new Map<string, number>()
  readonly #polls = new Map<string, Promise<unknown>>()

  constructor(options: SupervisorsOptions) {
    this.#options = options
  }

  /** @throws NodeRefused, and an Error when no supervisor answers */
  async act(node: string, action: LifecycleAction, signal: AbortSignal, terms?: ActionTerms): Promise<ProcessAct> {
    const shutsDown = action === 'halt' || action === 'restart'
    const withinMs = ACT_WITHIN_MS + (shutsDown ? Math.max(USUAL_STOP_TIMEOUT_MS, this.#options.stopsWithinMs) : 0)
    const body = terms && JSON.stringify({ ...terms, until: Math.ceil(terms.until) })
    return supervisorActSchema.parse(await this.#call(node, `/${action}`, { method: 'POST', body, withinMs, signal }))
  }

  /** Returns the state of the node, and collects the ends of its processes. Undefined when no supervisor runs. @throws as `act` */
  async read(node: string, signal?: AbortSignal): Promise<SupervisorReport | undefined> {
    const { history, podOf } = this.#options
    const [pod, at] = [podOf(node), Date.now()]
    if (!pod) return undefined
    const since = (): number => this.#seen.get(node) ?? 0
    try {
      const answer = await this.#call(node, `?since=${since()}`, { withinMs: READ_WITHIN_MS, signal })
      const report = supervisorReportSchema.parse(answer)
      const exits = report.exits.filter(exit => exit.at > since())
      this.#seen.set(node, Math.max(since(), ...exits.map(exit => exit.at)))
      history.addExits(node, exits)
      history.reached(node, pod.uid, { at })
      if (report.addressWait) history.waitedForAddresses(node, report.addressWait)
      return report
    } catch (error) {
      const { name, code, message } = error as NodeJS.ErrnoException
      const isLost = name === 'TimeoutError' || code === 'EHOSTUNREACH' || code === 'ENETUNREACH'
      history.reached(node, pod.uid, { at, ...(isLost && { problem: `the runner cannot reach the pod: ${message}` }) })
      if (code === 'ECONNREFUSED' || code === 'ECONNRESET') return undefined
      throw error
    }
  }

  /** Reads these nodes, with one request at a time for each. Never rejects. */
  async poll(nodes: readonly string[]): Promise<void> {
    const start = (node: string) => Promise.allSettled([this.read(node)]).then(() => this.#polls.delete(node))
    await Promise.all(nodes.map(node => this.#polls.getOrInsertComputed(node, start)))
  }

  /** Always opens a new connection, because the container may have been replaced. */
  async #call(
    node: string,
    path: string,
    options: Pick<Parameters<typeof requestText>[1], 'method' | 'body' | 'withinMs' | 'signal'>,
  ): Promise<unknown> {
    const pod = this.#options.podOf(node)
    if (!pod) throw new Error('the node has no pod')
    const { status, text } = await requestText(`${pod.url}/v1/lifecycle${path}`, {
      ...options,
      agent: false,
      headers: { authorization: `Bearer ${this.#options.adminToken}` },
      maxBytes: MAX_ANSWER_BYTES,
    })
    const answer = tryParseJson(text) as { readonly error?: { readonly message?: string } } | undefined
    if (status >= 300) throw new NodeRefused(status, answer?.error?.message ?? `its supervisor answered ${status}`)
    return answer
  }
}
