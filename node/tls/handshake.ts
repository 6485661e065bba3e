// Mutual TLS 1.3 over a raw connection: both ends show a self-signed certificate and prove that they have its key.
import { X509Certificate } from 'node:crypto'
import type { Duplex } from 'node:stream'
import { connect, createSecureContext, type SecureContext, TLSSocket } from 'node:tls'
import type { Credentials, KeyAlgorithm } from './certificate.ts'
import { certificateFault, tlsOptions } from './rules.ts'

/** Handshakes that take longer are aborted. */
export const HANDSHAKE_TIMEOUT_MS = 10_000

export interface SecureConnection {
  readonly socket: TLSSocket
  /** The peer's SubjectPublicKeyInfo, DER. */
  readonly publicKey: Uint8Array
}

/** The handshake failed because of the peer. */
export class HandshakeError extends Error {
  override readonly name = 'HandshakeError'
}

/** What one end needs for all its handshakes. */
export class Handshakes {
  readonly #algorithm: KeyAlgorithm
  readonly #context: SecureContext
  readonly #protocol: string | undefined

  /** `protocol` is negotiated by ALPN, for protocols that require that. */
  constructor(algorithm: KeyAlgorithm, credentials: Credentials, protocol?: string) {
    this.#algorithm = algorithm
    this.#protocol = protocol
    this.#context = createSecureContext(tlsOptions(algorithm, credentials))
  }

  /**
   * Resolves when both ends have proved their keys. Rejects, and destroys the stream, when the peer cannot or the
   * signal aborts.
   */
  async secure(stream: Duplex, side: 'client' | 'server', signal?: AbortSignal): Promise<SecureConnection> {
    // This class checks the certificate itself: there is no authority that OpenSSL could verify it by.
    const options = {
      secureContext: this.#context,
      rejectUnauthorized: false,
      ...(this.#protocol !== undefined && { ALPNProtocols: [this.#protocol] }),
    }
    const socket =
      side === 'client'
        ? connect({ ...options, socket: stream })
        : new TLSSocket(stream, { ...options, isServer: true, requestCert: true })
    const deadline = AbortSignal.timeout(HANDSHAKE_TIMEOUT_MS)
    const ended = signal === undefined ? deadline : AbortSignal.any([deadline, signal])
    try {
      await finished(socket, side === 'client' ? 'secureConnect' : 'secure', ended)
      // tls.Server clears this flag on its sockets too. While it is set, HTTP/2 keeps waiting for the handshake.
      Object.assign(socket, { secureConnecting: false })
      return { socket, publicKey: this.#publicKeyOf(socket) }
    } catch (error) {
      socket.destroy()
      stream.destroy()
      throw error
    }
  }

  #publicKeyOf(socket: TLSSocket): Uint8Array {
    const certificate = socket.getPeerX509Certificate()
    if (certificate === undefined) throw new HandshakeError('the peer presents no certificate')
    const fault = certificateFault(this.#algorithm, new X509Certificate(certificate.raw))
    if (fault !== undefined) throw new HandshakeError(`the peer's certificate is refused: ${fault}`)
    return new Uint8Array(certificate.publicKey.export({ format: 'der', type: 'spki' }))
  }
}

function finished(socket: TLSSocket, event: 'secure' | 'secureConnect', signal: AbortSignal): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const onClose = (): void => reject(new HandshakeError('the peer closed the connection during the handshake'))
  const onAbort = (): void => reject(new HandshakeError('the handshake did not finish in time'))
  // This listener stays after the handshake. A later error closes the connection, which the event `close` reports.
  socket.on('error', reject)
  socket.once(event, resolve)
  socket.once('close', onClose)
  signal.addEventListener('abort', onAbort, { once: true })
  if (signal.aborted) onAbort()
  return promise.finally(() => {
    socket.off('close', onClose)
    signal.removeEventListener('abort', onAbort)
  })
}
