// NAT hole punching for the network stacks that have none of their own. A node that wants to reach a node behind NAT
// sends `relay` to a peer of both. That peer sends `dial` to the node behind NAT, which dials the first node and so
// opens its NAT to it. Both requests are JSON bodies of the method `peers`, with empty answers.
import { z } from 'zod'
import { RateLimiter } from '../../foundation/async/rate-limiter.ts'
import { hostComponent } from '../../runtime/wire/addresses.ts'
import { type PeerId, PUNCH_TIMEOUT_MS, RequestRefused, type Stack, type Traversal } from '../port/stack.ts'
import { MAX_RATED_PEERS } from '../stacks/limits.ts'
import type { HoleOpener } from './hole-opener.ts'

/** The rate of one peer's requests, which is more than its dial policy makes. */
const REQUEST_RATE = { perSecond: 16, burst: 64 }
/** A relay gives up before its client, which can then ask another. */
const FORWARD_TIMEOUT_MS = 3_000

const port = z.int().min(1).max(65_535)
const requestSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('relay'), to: z.string(), port }),
  z.object({ kind: z.literal('dial'), host: z.string().regex(/^[\w.:-]+$/), port }),
])
type Request = z.infer<typeof requestSchema>

export interface DialBackInit {
  readonly stack: Stack
  /** The port on which this node listens. */
  readonly port: number
  /** A node behind NAT opens holes with this. It is undefined for a reachable node. */
  readonly opener: HoleOpener | undefined
  readonly now: () => number
}

export class DialBack implements Traversal {
  readonly #init: DialBackInit
  readonly #rates = new RateLimiter<PeerId>(REQUEST_RATE, MAX_RATED_PEERS)

  constructor(init: DialBackInit) {
    this.#init = init
  }

  punch(peer: PeerId, relay: PeerId, signal: AbortSignal): Promise<void> {
    return this.#send(relay, { kind: 'relay', to: peer, port: this.#init.port }, PUNCH_TIMEOUT_MS, signal)
  }

  async onRequest(bytes: Uint8Array, from: PeerId): Promise<void> {
    if (!this.#rates.take(from, this.#init.now())) throw new RequestRefused('rate-limited', 'too many hole punches')
    const request = decode(bytes)
    switch (request.kind) {
      case 'relay':
        return await this.#forward(from, request.to, request.port)
      case 'dial':
        // A node that has become reachable needs no hole.
        if (this.#init.opener?.open(`${hostComponent(request.host)}/tcp/${request.port}`) === false)
          throw new RequestRefused('busy', 'too many hole punches')
    }
  }

  /**
   * Relays a request to the node behind NAT. It names the host that the client is connected from, so that a client
   * cannot have other hosts dialled.
   */
  async #forward(from: PeerId, to: PeerId, port: number): Promise<void> {
    const client = this.#init.stack.peers().find(({ id }) => id === from)
    if (client === undefined) throw new RequestRefused('unknown', 'a node relays only for its peers')
    await this.#send(to, { kind: 'dial', host: client.host, port }, FORWARD_TIMEOUT_MS).catch((error: Error) => {
      throw new RequestRefused('unknown', `cannot relay: ${error.message}`)
    })
  }

  async #send(peer: PeerId, request: Request, timeoutMs: number, signal?: AbortSignal): Promise<void> {
    const bytes = new TextEncoder().encode(JSON.stringify(request))
    await Array.fromAsync(this.#init.stack.request(peer, 'peers', bytes, { timeoutMs, ...(signal && { signal }) }))
  }
}

function decode(bytes: Uint8Array): Request {
  try {
    return requestSchema.parse(JSON.parse(new TextDecoder().decode(bytes)))
  } catch {
    throw new RequestRefused('malformed', 'expected a request for a hole punch')
  }
}
