// Sends requests to the node supervisors in the pods of a testnet (api/cluster/pod-supervisor.ts).

import type { Duplex } from 'node:stream'
import {
  POD_CALLS,
  type PodActionOptions,
  type SupervisorReport,
  supervisorActSchema,
  supervisorReportSchema,
} from '../../../api/cluster/pod-supervisor.ts'
import type { NodeAction, ProcessAct } from '../../../api/control/node-action.ts'
import { USUAL_STOP_TIMEOUT_MS } from '../../../api/observing/node-exit.ts'
import { NodeRefused } from '../../../chaos/target/node-client.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { requestText } from '../../../foundation/net/http-request.ts'
import { socketChannel } from '../../../foundation/rpc/channels.ts'
import { ConnectionLost, connectRpc, type RemoteCalls } from '../../../foundation/rpc/connection.ts'
import type { PodCalls } from '../../../runtime/supervisor/pod-supervisor.ts'
import type { PodHistory } from './pod-history.ts'

/** A node supervisor that does not answer within this time counts as unreachable. */
const READ_WITHIN_MS = 5_000
/** An action may take this long, plus the time of a shutdown. A power loss is slow because it changes files. */
const ACT_WITHIN_MS = 15_000

export interface PodControlOptions {
  /** Returns the node's pod with the URL of its node supervisor, or undefined while the node has no pod. */
  readonly podOf: (node: string) => { readonly uid: string; readonly url: string } | undefined
  readonly adminToken: string
  /** How long a client may take to shut down. */
  readonly stopsWithinMs: number
  /** This history receives the exits that the node supervisors report. */
  readonly history: PodHistory
}

export class PodControl {
  readonly #options: PodControlOptions
  /** The time of the last reported exit of each node. */
  readonly #seen = new Map<string, number>()

  constructor(options: PodControlOptions) {
    this.#options = options
  }

  /** Has the node supervisor carry out the action. @throws NodeRefused, or an Error if it does not answer. */
  async act(node: string, action: NodeAction, signal: AbortSignal, terms?: PodActionOptions): Promise<ProcessAct> {
    const shutsDown = action === 'halt' || action === 'restart' || action === 'restore'
    const withinMs = ACT_WITHIN_MS + (shutsDown ? Math.max(USUAL_STOP_TIMEOUT_MS, this.#options.stopsWithinMs) : 0)
    return supervisorActSchema.parse(await this.#call(node, calls => calls.act(action, terms), withinMs, signal))
  }

  /**
   * Returns the state of the node, and adds the exits of its processes to the history. Returns undefined if no node
   * supervisor runs. It throws what `act` throws.
   */
  async read(node: string, signal?: AbortSignal): Promise<SupervisorReport | undefined> {
    const { history, podOf } = this.#options
    const pod = podOf(node)
    const at = Date.now()
    if (!pod) return undefined
    const since = (): number => this.#seen.get(node) ?? 0
    try {
      const answer = await this.#call(node, calls => calls.read(since()), READ_WITHIN_MS, signal)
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
      if (code === 'ECONNREFUSED' || code === 'ECONNRESET' || error instanceof ConnectionLost) return undefined
      throw error
    }
  }

  /**
   * Connects to the node supervisor, and returns the result of the call that `use` makes. It always opens a new
   * connection, because the container may have been replaced.
   */
  async #call(
    node: string,
    use: (calls: RemoteCalls<PodCalls>) => Promise<unknown>,
    withinMs: number,
    signal: AbortSignal | undefined,
  ): Promise<unknown> {
    const pod = this.#options.podOf(node)
    if (!pod) throw new Error('the node has no pod')
    let result: Promise<unknown> | undefined
    const onOpen = (socket?: Duplex): void => {
      if (!socket) return
      result = use(connectRpc<PodCalls>(socketChannel(socket, POD_CALLS.maxChars)).call)
      void Promise.allSettled([result]).then(() => socket.destroy())
    }
    const { status, text } = await requestText(`${pod.url}${POD_CALLS.path}`, {
      withinMs,
      signal,
      agent: false,
      maxBytes: POD_CALLS.maxChars,
      headers: {
        authorization: `Bearer ${this.#options.adminToken}`,
        connection: 'upgrade',
        upgrade: POD_CALLS.protocol,
      },
      stream: { silenceMs: withinMs, onOpen, onText() {} },
    })
    const refusal = tryParseJson(text) as { readonly error?: { readonly message?: string } } | undefined
    if (!result) throw new NodeRefused(status, refusal?.error?.message ?? `its supervisor answered ${status}`)
    return await result.catch((error: Error) => {
      throw error instanceof ConnectionLost ? error : new NodeRefused(422, error.message)
    })
  }
}
