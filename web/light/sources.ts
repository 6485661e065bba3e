// The full nodes that the light node follows. To the syncer they are the peers of a stack, but requests go through the
// command to their HTTP ports: the page must not count as a peer in a verdict (ADR 24).
import { fromHex, toHex } from '../../node/chain/hex.ts'
import { type Method, type PeerInfo, RequestFailed, type RequestOptions } from '../../node/port/stack.ts'
import { type MethodLimits, methodLimits } from '../../node/stacks/limits.ts'
import type { SyncOffence } from '../../node/sync/offences.ts'
import type { Syncer } from '../../node/syncer/syncer.ts'
import type { AskCommand } from '../socket.ts'

const MAX_SOURCES = 4
/** How long a node is not asked after it was silent or unhelpful. */
const BACKOFF_MS = 5_000
/** Offences that neither a fault nor a reorg can explain. */
const lies: ReadonlySet<SyncOffence> = new Set(['sync-invalid-headers', 'sync-wrong-body', 'sync-wrong-proof'])

type SourceEvents = Pick<Syncer, 'onConnected' | 'onDisconnected'>

/** Its tables have at most one entry for each node of the testnet. */
export class LightSources {
  /** They are not asked again. */
  readonly liars = new Map<string, SyncOffence>()
  /** Why the last request failed; empty if it was answered. */
  failure = ''
  readonly #ask: AskCommand
  readonly #limits: Readonly<Record<Method, MethodLimits>>
  readonly #events: SourceEvents
  readonly #followed = new Map<string, PeerInfo>()
  readonly #retryAt = new Map<string, number>()

  constructor(ask: AskCommand, maxBlockBytes: number, events: SourceEvents) {
    this.#ask = ask
    this.#limits = methodLimits(maxBlockBytes)
    this.#events = events
  }

  /** Follows the first of these nodes that are usable, and no others. */
  choose(nodes: readonly string[]): void {
    const isUsable = (node: string): boolean =>
      !this.liars.has(node) && (this.#retryAt.get(node) ?? 0) <= performance.now()
    const chosen = nodes.filter(isUsable).slice(0, MAX_SOURCES)
    for (const node of this.#followed.keys()) if (!chosen.includes(node)) this.#drop(node)
    for (const id of chosen.filter(node => !this.#followed.has(node))) {
      const peer: PeerInfo = {
        id,
        address: id,
        host: id,
        direction: 'outbound',
        connectedAt: Date.now(),
        latencyMs: null,
      }
      this.#followed.set(id, peer)
      this.#events.onConnected(peer)
    }
  }

  peers(): PeerInfo[] {
    return [...this.#followed.values()]
  }

  offended(node: string, offence: SyncOffence): void {
    if (lies.has(offence)) this.liars.set(node, offence)
    void this.disconnect(node)
  }

  async disconnect(node: string): Promise<void> {
    this.#retryAt.set(node, performance.now() + BACKOFF_MS)
    this.#drop(node)
  }

  async *request(node: string, method: Method, bytes: Uint8Array, options: RequestOptions): AsyncGenerator<Uint8Array> {
    try {
      const response = this.#ask({ kind: 'read', node, path: `/v1/sync/${method}/${toHex(bytes)}` })
      const { status, text } = await inTime(response, options)
      if (status !== 200) throw new RequestFailed('refused', `it answered with status ${status}`)
      this.failure = ''
      yield* framesOf(text, this.#limits[method])
    } catch (error) {
      const { message } = error as Error
      this.failure = `${node}: ${message}`
      throw error instanceof RequestFailed ? error : new RequestFailed('closed', message)
    }
  }

  #drop(node: string): void {
    if (this.#followed.delete(node)) this.#events.onDisconnected(node)
  }
}

function inTime<T>(answer: Promise<T>, { timeoutMs, signal }: RequestOptions): Promise<T> {
  return new Promise((resolve, reject) => {
    const late = (): void => reject(new RequestFailed('timeout', 'it did not answer in time'))
    const timer = setTimeout(late, timeoutMs)
    signal?.addEventListener('abort', late, { once: true })
    answer.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}

/** Reads the answer of node/http/sync-requests.ts. @throws RequestFailed */
function framesOf(text: string, { maxFrames, maxFrameBytes }: MethodLimits): Uint8Array[] {
  try {
    const { frames } = JSON.parse(text) as { frames: string[] }
    if (frames.length <= maxFrames && frames.every(hex => hex.length <= 2 * maxFrameBytes)) return frames.map(fromHex)
  } catch {
    throw new RequestFailed('malformed', 'its answer is not a list of frames')
  }
  throw new RequestFailed('oversized', 'its answer is too long')
}
