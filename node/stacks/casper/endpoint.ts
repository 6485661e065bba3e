// Listens and dials: opens raw connections, secures them with TLS and identifies the peer by the handshake.

import { required } from '../../../foundation/required.ts'
import { announcedAddress } from '../../../runtime/wire/addresses.ts'
import { type RawConnection, Wire } from '../../../runtime/wire/wire.ts'
import type { PeerAddress, PeerId } from '../../port/stack.ts'
import { type Credentials, newCredentials } from '../../tls/certificate.ts'
import { HANDSHAKE_TIMEOUT_MS, HandshakeError, Handshakes } from '../../tls/handshake.ts'
import type { StackOptions } from '../options.ts'
import { Channel, type ChannelOptions } from './channel.ts'
import { greet, type Introduction, introduce } from './handshake.ts'
import type { MessageOf } from './messages.ts'

/** A connection whose peer has proved its identity. */
export interface IdentifiedConnection extends Introduction {
  readonly channel: Channel
  /** The host that the connection comes from or leads to. */
  readonly host: string
}

export interface EndpointOptions {
  readonly stack: StackOptions<'casper'>
  readonly self: PeerId
  readonly channel: ChannelOptions
}

export class Endpoint {
  readonly #options: EndpointOptions
  readonly #credentials: Credentials
  readonly #handshakes: Handshakes
  readonly #wire: Wire
  /** The Handshake that this node sends on every connection, once it listens. */
  #ownHandshake: MessageOf<'Handshake'> | undefined
  #address: string | undefined

  private constructor(options: EndpointOptions, credentials: Credentials) {
    const { config, wrapTransport, onIdentified } = options.stack
    this.#options = options
    this.#credentials = credentials
    this.#handshakes = new Handshakes('p521', credentials)
    this.#wire = new Wire({ listen: config.listen, defences: config.defences, wrapTransport, onIdentified })
  }

  /** Creates a new key, so the certificate's id differs at every start. */
  static async create(options: EndpointOptions): Promise<Endpoint> {
    return new Endpoint(options, await newCredentials('p521'))
  }

  /** The address that this node announces. It is undefined before `listen`. */
  get address(): string | undefined {
    return this.#address
  }

  async listen(onIntroduced: (introduced: IdentifiedConnection) => void): Promise<void> {
    const { self, stack } = this.#options
    const port = await this.#wire.listen(raw => {
      // Before the handshake succeeds there is no known peer to report.
      this.#secureAndIdentify(raw, 'server', AbortSignal.timeout(HANDSHAKE_TIMEOUT_MS)).then(
        onIntroduced,
        () => undefined,
      )
    })
    this.#address = announcedAddress(stack.config, port)
    this.#ownHandshake = introduce(stack, this.#credentials, { peer: self, address: this.#address })
  }

  /** Tries the peer's addresses in turn. Rejects with what went wrong at the last. */
  async dial({ id, addresses }: PeerAddress, signal: AbortSignal): Promise<IdentifiedConnection> {
    let failure: unknown = new HandshakeError('the peer has no address')
    for (const address of addresses) {
      signal.throwIfAborted()
      try {
        const introduced = await this.#secureAndIdentify(await this.#wire.dial(address, signal), 'client', signal)
        if (introduced.peer === id) return introduced
        introduced.channel.close('another peer than expected')
        failure = new HandshakeError(`at ${address} is ${introduced.peer}, not ${id}`)
      } catch (error) {
        failure = error
      }
    }
    throw failure
  }

  close(): Promise<void> {
    return this.#wire.close()
  }

  async #secureAndIdentify(
    raw: RawConnection,
    side: 'client' | 'server',
    signal: AbortSignal,
  ): Promise<IdentifiedConnection> {
    const { socket, publicKey } = await this.#handshakes.secure(raw.stream, side, signal)
    const channel = new Channel(socket, this.#options.channel)
    channel.closed.addEventListener('abort', () => raw.stream.destroy(), { once: true })
    const onAbort = (): void => channel.close('no handshake in time')
    signal.addEventListener('abort', onAbort, { once: true })
    if (signal.aborted) onAbort()
    try {
      const introduction = await greet(channel, required(this.#ownHandshake, 'the handshake of this node'), publicKey)
      raw.identify(introduction.peer)
      return { ...introduction, channel, host: raw.host }
    } catch (error) {
      channel.close('the handshake failed')
      throw error
    } finally {
      signal.removeEventListener('abort', onAbort)
    }
  }
}
