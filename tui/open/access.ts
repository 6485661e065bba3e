// Who may use the page's server. Other users of the machine, and any site in the browser, can reach its port.
import { hash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'

/** Time for a browser to start. */
const TICKET_MS = 60_000

const newSecret = (): string => randomBytes(24).toString('base64url')
const isSame = (a: string, b: string): boolean =>
  timingSafeEqual(hash('sha256', a, 'buffer'), hash('sha256', b, 'buffer'))

/** False for a site whose name resolves to loopback (DNS rebinding). Any port is allowed, for `ssh -L`. */
export const isLoopbackHost = ({ host = '' }: IncomingHttpHeaders): boolean =>
  /^(127\.0\.0\.1|localhost)(:\d+)?$/.test(host)

export class PageAccess {
  readonly token = newSecret()
  /** Valid once, and briefly: it is an argument of the browser, which other users see in the list of processes. */
  readonly ticket = newSecret()
  #ticketEndsAt = performance.now() + TICKET_MS

  /** Whether a WebSocket may be opened. Its subprotocol is the token or the ticket, as browsers can set no other header. */
  admits(headers: IncomingHttpHeaders): boolean {
    if (!isLoopbackHost(headers) || headers.origin !== `http://${headers.host}`) return false
    const secret = headers['sec-websocket-protocol'] ?? ''
    if (isSame(secret, this.token)) return true
    if (!isSame(secret, this.ticket) || performance.now() > this.#ticketEndsAt) return false
    this.#ticketEndsAt = 0
    return true
  }
}
