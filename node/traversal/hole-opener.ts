// The part of a hole punch at the node behind NAT: it dials the peer that wants to connect, and closes that connection
// at once. The peer's own dial makes the lasting connection, so that it counts as inbound here and the limits of both
// nodes apply.
import { Wire, type WireOptions } from '../../runtime/wire/wire.ts'

/** The hole is open from the start of the dial, whether or not that succeeds. */
const DIAL_TIMEOUT_MS = 1_000
/**
 * The most dials within DIAL_TIMEOUT_MS. Peers choose the addresses, so this limits what they can make a node send to
 * others.
 */
const MAX_DIALS = 64

/** The options of the node's stack, whose `wrapTransport` applies the NAT. */
type HoleOpenerOptions = Pick<WireOptions, 'wrapTransport'> & { readonly config: Pick<WireOptions, 'listen'> }

export class HoleOpener {
  readonly #wire: Wire
  #dials = 0

  constructor({ config, wrapTransport }: HoleOpenerOptions) {
    this.#wire = new Wire({ listen: config.listen, wrapTransport })
  }

  /** Starts the dial. Returns false if there were too many. */
  open(address: string): boolean {
    if (this.#dials >= MAX_DIALS) return false
    this.#dials++
    setTimeout(() => this.#dials--, DIAL_TIMEOUT_MS).unref()
    this.#wire.dial(address, AbortSignal.timeout(DIAL_TIMEOUT_MS)).then(
      ({ stream }) => stream.destroy(),
      () => undefined,
    )
    return true
  }
}
