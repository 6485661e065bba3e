// Decides who may use the administration port: clients with the token or, without a token, programs of this machine but
// no web page.

import { hash } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import { isSameSecret } from '../../foundation/secrets/same-secret.ts'
import { HttpError } from './errors.ts'

/** Returns the check of a request, which throws HttpError if the request is not allowed. */
export const authorizer = (token: string | undefined): ((request: IncomingMessage) => void) =>
  token === undefined ? refuseBrowsers : bearer(given => isSameSecret(given, token))

export const tokenDigest = (token: string): string => hash('sha256', token)

/**
 * Returns the same check for a server whose settings others can read, and which therefore knows only the `tokenDigest`.
 */
export const digestAuthorizer = (digest: string) => bearer(given => isSameSecret(tokenDigest(given), digest))

/**
 * Without a token the loopback address is the only guard, and any web page may send requests there: from its own
 * origin, or from a host name that it makes resolve to this address (DNS rebinding), which the Host header shows.
 */
function refuseBrowsers({ headers }: IncomingMessage): void {
  const { origin, host = '' } = headers
  const foreign = origin !== undefined || headers['sec-fetch-site'] !== undefined || !namesMachine(host)
  if (foreign) throw new HttpError('unauthorized', 'requests from web pages are refused; set adminToken')
}

/** Returns true for an IP address or localhost, with or without a port. */
function namesMachine(host: string): boolean {
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')
  return name === 'localhost' || isIP(name) !== 0
}

function bearer(isToken: (given: string) => boolean): (request: IncomingMessage) => void {
  return ({ headers }) => {
    const given = /^Bearer (.+)$/.exec(headers.authorization ?? '')?.[1]
    if (given === undefined || !isToken(given))
      throw new HttpError('unauthorized', 'authorization: expected "Bearer" and the administration token')
  }
}
