// Reads the operator's API (api/cluster/read-api.ts) through the API server's service proxy, with the
// caller's permissions.

import { StringDecoder } from 'node:string_decoder'
import { createParser } from 'eventsource-parser'
import type { NodeView, TestnetView } from '../../api/cluster/read-api.ts'
import type { Branch } from '../../api/observing/branch.ts'
import type { PeerStatus } from '../../api/observing/observation.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { answerText } from '../../operator/runtime/api.ts'
import type { ObjectName } from '../../operator/runtime/resource.ts'
import type { Cluster } from './connect.ts'
import { type OperatorService, operatorServices } from './operator-service.ts'
import { fetchText } from './text.ts'

/** The operator does not answer. The message gives the reason, worded to follow "the operator". */
export class OperatorSilent extends Error {
  override readonly name = 'OperatorSilent'
}

const DEADLINE_MS = 10_000
/** The operator sends a heartbeat every 15 s; a stream that is silent for longer is dead. */
const SILENT_STREAM_MS = 40_000
/** Streams have no deadline; this is the longest delay of a timer. */
const STREAM_DEADLINE_MS = 2 ** 31 - 1
/** This limit is four times the size of the first message for the largest testnet. */
const MAX_FRAME_CHARS = 16 * 1024 * 1024
type Answer = { readonly kind: 'value'; readonly value: unknown } | { readonly kind: 'no'; readonly why: string }

const pathOf = ({ namespace = '', name }: ObjectName): string =>
  `/v1/namespaces/${encodeURIComponent(namespace)}/testnets/${encodeURIComponent(name)}`

export class ReadApiClient {
  readonly #cluster: Cluster
  readonly #env: NodeJS.ProcessEnv
  #services: Promise<OperatorService[]> | undefined

  constructor(cluster: Cluster, env: NodeJS.ProcessEnv) {
    this.#cluster = cluster
    this.#env = env
  }

  /** Returns the testnet with its latest status. @throws OperatorSilent */
  async testnet(testnet: ObjectName, signal: AbortSignal): Promise<TestnetView> {
    return (await this.#ask(pathOf(testnet), signal)) as TestnetView
  }

  /** Returns the nodes of the testnet. @throws OperatorSilent */
  async nodes(testnet: ObjectName, signal: AbortSignal): Promise<NodeView[]> {
    return (await this.#ask(`${pathOf(testnet)}/nodes`, signal)) as NodeView[]
  }

  /** Returns the branches that the nodes follow. @throws OperatorSilent */
  async heads(testnet: ObjectName, signal: AbortSignal): Promise<Branch[]> {
    return (await this.#ask(`${pathOf(testnet)}/heads`, signal)) as Branch[]
  }

  /** Returns the peers of one node. @throws OperatorSilent */
  async peers(testnet: ObjectName, node: string, signal: AbortSignal): Promise<PeerStatus[]> {
    return (await this.#ask(`${pathOf(testnet)}/nodes/${encodeURIComponent(node)}/peers`, signal)) as PeerStatus[]
  }

  /**
   * Passes the stream of a testnet, with the events of these nodes, to `onEvent` until the operator ends it. Calls
   * `onBytes` whenever data arrives, heartbeats included. @throws OperatorSilent
   */
  async follow(
    testnet: ObjectName,
    nodes: readonly string[],
    signal: AbortSignal,
    { onEvent, onBytes }: { onEvent: (event: string, data: string) => void; onBytes: () => void },
  ): Promise<void> {
    await this.#askEachOperator(signal, service => {
      const query = nodes.length > 0 ? `?node=${nodes.map(encodeURIComponent).join(',')}` : ''
      return this.#stream(service, `${pathOf(testnet)}/events${query}`, signal, onEvent, onBytes)
    })
  }

  async #ask(path: string, signal: AbortSignal): Promise<unknown> {
    return await this.#askEachOperator(signal, service => this.#askOne(service, path, signal))
  }

  /** Returns the answer of the first operator that gives one. A cluster may have several, for different namespaces. */
  async #askEachOperator(signal: AbortSignal, ask: (service: OperatorService) => Promise<Answer>): Promise<unknown> {
    this.#services ??= operatorServices(this.#cluster, this.#env, signal)
    let why = ''
    for (const service of await this.#services) {
      const answer = await ask(service)
      if (answer.kind === 'value') return answer.value
      why ||= answer.why
    }
    // Look for Services again next time: the operator may have moved, or the search was interrupted.
    this.#services = undefined
    throw new OperatorSilent(why)
  }

  async #askOne(service: OperatorService, path: string, signal: AbortSignal): Promise<Answer> {
    try {
      const limit = AbortSignal.any([signal, AbortSignal.timeout(DEADLINE_MS)])
      const { status, text } = await fetchText(this.#cluster, { path: proxied(service, path), signal: limit })
      const body = tryParseJson(text)
      if (status === 200 && typeof body === 'object' && body !== null) return { kind: 'value', value: body }
      return explainRefusal(service, status, body)
    } catch (error) {
      if (signal.aborted) throw error
      return noAnswer(`cannot be reached: ${(error as Error).message}`)
    }
  }

  /** Reads the server-sent events of one operator, and gives up if the stream is silent for too long. */
  async #stream(
    service: OperatorService,
    path: string,
    signal: AbortSignal,
    onEvent: (event: string, data: string) => void,
    onBytes: () => void,
  ): Promise<Answer> {
    const silent = new AbortController()
    const timer = setTimeout(() => silent.abort(), SILENT_STREAM_MS)
    const parser = createParser({
      maxBufferSize: MAX_FRAME_CHARS,
      onError: error => {
        if (error.type === 'max-buffer-size-exceeded') silent.abort()
      },
      onEvent: ({ event = '', data }) => onEvent(event, data),
    })
    const request = {
      method: 'GET' as const,
      path: proxied(service, path),
      signal: AbortSignal.any([signal, silent.signal]),
      deadlineMs: STREAM_DEADLINE_MS,
    }
    try {
      return await this.#cluster.transport.exchange(request, async answer => {
        if (answer.status !== 200) return explainRefusal(service, answer.status, tryParseJson(await answerText(answer)))
        const decoder = new StringDecoder('utf8')
        for await (const chunk of answer.chunks) {
          timer.refresh()
          onBytes()
          parser.feed(decoder.write(chunk))
        }
        return { kind: 'value', value: undefined }
      })
    } catch (error) {
      if (signal.aborted) throw error
      return noAnswer(
        silent.signal.aborted ? 'sent nothing for too long' : `cannot be reached: ${(error as Error).message}`,
      )
    } finally {
      clearTimeout(timer)
    }
  }
}

const noAnswer = (why: string): Answer => ({ kind: 'no', why })

const proxied = ({ namespace, name }: OperatorService, path: string): string =>
  `/api/v1/namespaces/${namespace}/services/${name}:api/proxy${path}`

/** Turns an error response into the reason why the operator gave no answer. */
function explainRefusal({ namespace, name }: OperatorService, status: number, answer: unknown): Answer {
  const body = answer as { error?: unknown; message?: unknown } | undefined
  // The operator answers with `error`, the API server with a Status.
  if (typeof body?.error === 'string') return noAnswer(`answers: ${body.error}`)
  if (status === 403)
    return noAnswer(
      `cannot be reached: the API server requires permission to \`get\` services/proxy of ${namespace}/${name}`,
    )
  if (status === 404) return noAnswer(`has no Service ${namespace}/${name}: set TRELLIS_OPERATOR=NAMESPACE/NAME`)
  const why = typeof body?.message === 'string' ? body.message : `code ${status}`
  if (status === 503 && why.includes('no endpoints'))
    return noAnswer(`does not run: the Service ${namespace}/${name} has no ready pod`)
  return noAnswer(`cannot be reached: ${why}`)
}
