// Turns a connection into a peer: TLS proves the identity, the HTTP upgrade makes it a WebSocket, and the VERSION
// messages tell what both ends support. The dialler sends its VERSION first; the answer means that it is accepted.
import type { Duplex } from 'node:stream'
import { publicKeyFromRaw } from '@libp2p/crypto/keys'
import { peerIdFromPublicKey } from '@libp2p/peer-id'
import type { WebSocket } from 'ws'
import type { RawConnection } from '../../../runtime/wire/wire.ts'
import type { PeerId } from '../../port/stack.ts'
import type { Handshakes } from '../../tls/handshake.ts'
import { MAX_VERSION_BYTES } from './limits.ts'
import { decodeMessage, encodeMessage, MessageError } from './messages.ts'
import { closeSocket } from './peer.ts'
import type { Upgrades } from './upgrade.ts'
import { type Agreement, negotiate, type Version } from './version.ts'

/** Bytes of the key at the end of an ed25519 SubjectPublicKeyInfo (RFC 8410). */
const KEY_BYTES = 32

export interface IdentifiedConnection {
  readonly raw: RawConnection
  readonly socket: WebSocket
  readonly peer: PeerId
  readonly version: Version
  readonly agreement: Agreement
}

/** One end refuses the other, or the exchange failed. `offence` is set when it is the peer's fault. */
export class IntroductionFailed extends Error {
  readonly peer: PeerId
  readonly offence: 'wrong-network' | 'malformed-frame' | null
  constructor(peer: PeerId, message: string, offence: IntroductionFailed['offence'] = null) {
    super(message)
    this.name = 'IntroductionFailed'
    this.peer = peer
    this.offence = offence
  }
}

export interface IntroductionsInit {
  readonly handshakes: Handshakes
  readonly upgrades: Upgrades
  readonly version: () => Version
  /** Returns why a peer that has proved its identity is refused, or null. */
  readonly refuses: (peer: PeerId, raw: RawConnection) => string | null
  /** Called synchronously when both ends agree, so that no later message of the peer is missed. */
  readonly onIntroduced: (introduced: IdentifiedConnection) => void
}

export class Introductions {
  readonly #init: IntroductionsInit

  constructor(init: IntroductionsInit) {
    this.#init = init
  }

  /**
   * Introduces the two ends of a connection to each other. `expected` is the peer that the dialler wants. It rejects
   * and closes the connection on a failure, or when the signal aborts, which is the only deadline.
   */
  async introduce(raw: RawConnection, signal: AbortSignal, expected?: PeerId): Promise<PeerId> {
    const { handshakes, upgrades } = this.#init
    const side = raw.direction === 'outbound' ? 'client' : 'server'
    const { socket: secured, publicKey } = await handshakes.secure(raw.stream, side, signal)
    const peer = peerIdFromPublicKey(publicKeyFromRaw(publicKey.subarray(-KEY_BYTES))).toString()
    raw.identify(peer)
    const refusal =
      expected !== undefined && peer !== expected
        ? `the address belongs to ${peer}, not to ${expected}`
        : this.#init.refuses(peer, raw)
    if (refusal !== null) {
      secured.destroy()
      raw.stream.destroy()
      throw new IntroductionFailed(peer, refusal)
    }
    const socket = side === 'client' ? await upgrades.request(secured, signal) : await upgrades.accept(secured, signal)
    await this.#exchange(raw, secured, socket, peer, signal)
    return peer
  }

  /** Exchanges the VERSION messages, and calls `onIntroduced` if both ends agree. Rejects with IntroductionFailed. */
  #exchange(raw: RawConnection, secured: Duplex, socket: WebSocket, peer: PeerId, signal: AbortSignal): Promise<void> {
    const { version, refuses, onIntroduced } = this.#init
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const ours = version()
    let hasVersion = false
    const fail = (error: Error): void => {
      closeSocket(socket, error.message)
      reject(error)
    }
    const onAbort = (): void => fail(new IntroductionFailed(peer, 'no VERSION in time'))
    signal.addEventListener('abort', onAbort, { once: true })
    if (signal.aborted) onAbort()
    // Messages of a peer may be long, but before VERSION a long message is refused before it is complete.
    let unread = 0
    const onData = ({ length }: Buffer): void => {
      unread += length
      if (hasVersion || unread <= MAX_VERSION_BYTES) return
      reject(new IntroductionFailed(peer, 'the first message is too long for a VERSION', 'malformed-frame'))
      socket.terminate()
    }
    secured.on('data', onData)
    socket.once('close', (_code, reason) => reject(new IntroductionFailed(peer, `the peer refuses: ${reason}`)))
    socket.once('message', (data: Buffer) => {
      hasVersion = true
      secured.off('data', onData)
      signal.removeEventListener('abort', onAbort)
      try {
        const theirs = firstMessage(data, peer)
        const outcome = negotiate(ours, theirs)
        // In the meantime another connection to the peer may have been opened, or the last free place taken.
        const refusal = outcome.kind === 'refused' ? null : refuses(peer, raw)
        if (refusal !== null) throw new IntroductionFailed(peer, refusal)
        // A node of another network receives our VERSION too, so that it can report the reason.
        if (raw.direction === 'inbound') socket.send(encodeMessage(ours), { binary: false })
        if (outcome.kind === 'refused')
          throw new IntroductionFailed(peer, outcome.reason, outcome.code === 'wrong-network' ? outcome.code : null)
        onIntroduced({ raw, socket, peer, version: theirs, agreement: outcome })
        resolve()
      } catch (error) {
        fail(error as Error)
      }
    })
    if (raw.direction === 'outbound') socket.send(encodeMessage(ours), { binary: false })
    socket.resume()
    return promise
  }
}

function firstMessage(data: Buffer, peer: PeerId): Version {
  try {
    if (data.length > MAX_VERSION_BYTES) throw new MessageError('oversized', `a VERSION of ${data.length} bytes`)
    const message = decodeMessage(data)
    if (message.type === 'VERSION') return message
    throw new MessageError('malformed', `${message.type} before VERSION`)
  } catch (error) {
    throw new IntroductionFailed(peer, (error as Error).message, 'malformed-frame')
  }
}
