// Tracks the *callers*, which are the inbound gRPC connections of the kademlia stack. Until a caller has identified
// itself with a Ping, all its other calls are refused.
import type { TLSSocket } from 'node:tls'
import { status } from '@grpc/grpc-js'
import { MAX_PENDING_INBOUND } from '../../../runtime/wire/handshakes.ts'
import type { RawConnection } from '../../../runtime/wire/wire.ts'
import type { NodeId } from '../../peers/kademlia-table.ts'
import type { PeerId } from '../../port/stack.ts'
import type { Contact } from './identity.ts'
import type { WithSender } from './protocol/services.ts'
import { CallRefused } from './rpc/call-refused.ts'

/** A connection without a Ping is closed after this. */
const PING_DEADLINE_MS = 10_000
/** Time for a refused caller to read the reason before its connection is closed. */
const REFUSAL_READ_MS = 1_000
/** The most callers that do not listen, such as tools. */
const MAX_CLIENTS = 16

export interface Caller {
  /** The node id of its certificate. */
  readonly id: NodeId
  readonly publicKey: Uint8Array
  readonly raw: RawConnection
  readonly socket: TLSSocket
  /** This is set once a Ping has proved who the caller is. */
  contact: Contact | null
}

export class Callers {
  readonly #callers = new Set<Caller>()
  readonly #chainId: string
  readonly #deny: (peer: PeerId) => boolean

  constructor(chainId: string, deny: (peer: PeerId) => boolean) {
    this.#chainId = chainId
    this.#deny = deny
  }

  /**
   * Adds a caller, and calls `onGone` when its connection ends. If there are too many unidentified callers, it closes
   * the connection and returns false.
   */
  add(caller: Caller, onGone: () => void): boolean {
    const unidentified = [...this.#callers].filter(({ contact }) => contact === null).length
    if (unidentified >= MAX_PENDING_INBOUND) {
      caller.socket.destroy()
      return false
    }
    this.#callers.add(caller)
    const timer = setTimeout(() => caller.contact === null && caller.socket.destroy(), PING_DEADLINE_MS)
    caller.socket.once('close', () => {
      clearTimeout(timer)
      this.#callers.delete(caller)
      onGone()
    })
    return true
  }

  of(peer: PeerId): Caller[] {
    return [...this.#callers].filter(({ contact }) => contact?.peer === peer)
  }

  /**
   * Closes a refused caller's connection once it has had time to read the answer. Until then it counts as unidentified.
   */
  dismiss(caller: Caller): void {
    caller.contact = null
    setTimeout(() => caller.socket.destroy(), REFUSAL_READ_MS).unref()
  }

  /** Throws CallRefused when there are too many callers that do not listen. */
  admitClient(): void {
    const clients = [...this.#callers].filter(({ contact }) => contact?.port === 0).length
    if (clients >= MAX_CLIENTS) throw new CallRefused(status.RESOURCE_EXHAUSTED, 'too many callers without a port')
  }

  /** Returns the peer that sent a call other than a Ping. @throws CallRefused if the named sender is not the caller. */
  senderOf({ sender }: WithSender, caller: Caller): PeerId {
    const { id, contact } = caller
    if (sender === null || sender.id.toString('hex') !== id)
      throw new CallRefused(status.UNAUTHENTICATED, 'the sender is not the owner of the certificate')
    if (sender.chainId !== this.#chainId)
      throw new CallRefused(status.UNAUTHENTICATED, 'the sender belongs to another chain')
    if (contact === null) throw new CallRefused(status.UNAUTHENTICATED, 'the first call on a connection must be a Ping')
    // A caller that does not listen has no link, so a ban does not disconnect it otherwise.
    if (this.#deny(contact.peer)) {
      this.dismiss(caller)
      throw new CallRefused(status.PERMISSION_DENIED, 'the sender is banned')
    }
    return contact.peer
  }

  closeAll(): void {
    for (const { socket } of this.#callers) socket.destroy()
  }
}
