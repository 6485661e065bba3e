// Who may use the page's server. Other users of the machine, and any site in the browser, can reach its port.

import { randomBytes } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { isSameSecret } from '../../foundation/same-secret.ts'

/** False for a site whose name resolves to loopback (DNS rebinding). Any port is allowed, for `ssh -L`. */
export const isLoopbackHost = ({ host = '' }: IncomingHttpHeaders): boolean =>
  /^(127\.0\.0\.1|localhost)(:\d+)?$/.test(host)

export class PageAccess {
  readonly token = randomBytes(24).toString('base64url')
  /** The path below which reports are served. Its secret opens nothing else, because a link is easily passed on. */
  readonly reports = `/reports/${randomBytes(24).toString('base64url')}/`

  /** Returns the experiment whose report the path asks for; undefined for other paths. */
  reportIn(path: string): string | undefined {
    const [, folder = '', name] = /^(.*\/)([a-z0-9][-a-z0-9.]{0,252})$/.exec(path) ?? []
    return isSameSecret(folder, this.reports) ? name : undefined
  }

  /** Whether a WebSocket may be opened. Its subprotocol is the token, as browsers can set no other header. */
  admits(headers: IncomingHttpHeaders): boolean {
    if (!isLoopbackHost(headers) || headers.origin !== `http://${headers.host}`) return false
    return isSameSecret(headers['sec-websocket-protocol'] ?? '', this.token)
  }
}
