// Decides who may use the server behind `trellis open`, which shows a testnet as a page in the browser. Other users of
// the machine, and any site in the browser, can reach its port.

import { randomBytes } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { isSameSecret } from '../../foundation/secrets/same-secret.ts'

/**
 * Checks the Host header, to refuse a site whose name resolves to loopback (DNS rebinding). Any port is allowed, so
 * that `ssh -L` works.
 */
export const isLoopbackHost = ({ host = '' }: IncomingHttpHeaders): boolean =>
  /^(127\.0\.0\.1|localhost)(:\d+)?$/.test(host)

export class PageAccess {
  readonly token = randomBytes(24).toString('base64url')
  /** Maps each testnet to the secret path of its reports. */
  readonly #reports = new Map<string, string>()

  /**
   * Returns the secret path below which the reports of a testnet are served. This secret gives access to nothing else,
   * because links are easily passed on.
   */
  reportsOf(testnet: string): string {
    return this.#reports.getOrInsertComputed(testnet, () => `/reports/${randomBytes(24).toString('base64url')}/`)
  }

  /** Returns the testnet and the experiment whose report the path asks for; undefined for other paths. */
  reportIn(path: string): { readonly testnet: string; readonly experiment: string } | undefined {
    const [, folder = '', experiment = ''] = /^(.*\/)([a-z0-9][-a-z0-9.]{0,252})$/.exec(path) ?? []
    const [testnet] = this.#reports.entries().find(([, secret]) => isSameSecret(folder, secret)) ?? []
    return testnet === undefined ? undefined : { testnet, experiment }
  }

  /**
   * Tells whether a request may open a WebSocket. Browsers cannot set other headers, so the token is sent as the
   * subprotocol.
   */
  admits(headers: IncomingHttpHeaders): boolean {
    if (!isLoopbackHost(headers) || headers.origin !== `http://${headers.host}`) return false
    return isSameSecret(headers['sec-websocket-protocol'] ?? '', this.token)
  }
}
