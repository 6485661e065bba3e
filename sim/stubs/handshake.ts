// Replaces node/tls/handshake.ts: both ends send their public keys, and nothing is encrypted.
import type { Duplex } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import { readExactly } from '../../foundation/net/read-exactly.ts'
import type { Credentials } from '../../node/tls/certificate.ts'
import type { SecureConnection } from '../../node/tls/handshake.ts'

export const HANDSHAKE_TIMEOUT_MS = 10_000
/** The first message is about as long as a certificate and its proof. */
const HELLO_BYTES = 1_024
const LENGTH_BYTES = 2

export class HandshakeError extends Error {}

export class Handshakes {
  readonly #hello = Buffer.alloc(HELLO_BYTES)

  constructor(_algorithm: string, { publicKey }: Credentials) {
    this.#hello.writeUInt16BE(publicKey.length)
    this.#hello.set(publicKey, LENGTH_BYTES)
  }

  async secure(stream: Duplex, _side: 'client' | 'server', signal?: AbortSignal): Promise<SecureConnection> {
    const deadline = AbortSignal.timeout(HANDSHAKE_TIMEOUT_MS)
    const ended = signal ? AbortSignal.any([signal, deadline]) : deadline
    // A later error closes the connection, which the event `close` reports.
    stream.on('error', () => {})
    try {
      stream.write(this.#hello)
      const hello = await readExactly(stream, HELLO_BYTES, ended)
      const length = hello.readUInt16BE()
      const publicKey = new Uint8Array(hello.subarray(LENGTH_BYTES, LENGTH_BYTES + length))
      return { socket: stream as TLSSocket, publicKey }
    } catch (error) {
      stream.destroy()
      throw new HandshakeError(`the peer did not finish the handshake: ${(error as Error).message}`)
    }
  }
}
