// Says where a client's API is, and reads the credentials that it demands.

import { readFileSync } from 'node:fs'
import type { ConnectionOptions } from 'node:tls'
import { type ApiSettings, mappedUrl } from '../../api/client/client-api.ts'
import { pathPrefixOf } from '../../api/testnet/attached.ts'
import { required } from '../../foundation/required.ts'
import type { CallListener } from './api-survey.ts'
import type { ObservedClient } from './observed-node.ts'

export type ApiClient = Pick<
  ObservedClient,
  'host' | 'api' | 'speaks' | 'pathPrefix' | 'direct' | 'inPod' | 'isSelected' | 'onCall' | 'aheadMs'
>

/** The address and credentials of an API. The paths of its files are absolute. */
export interface ApiTarget extends Pick<ApiSettings, 'headers' | 'tls' | 'cookieFile'> {
  /** The URL may contain a user and a password. */
  readonly url: string
  /** Whether Trellis has started or found the server, at an address that no certificate can name beforehand. */
  readonly isOurs?: boolean
  readonly onCall?: CallListener | undefined
}

export const LOOPBACK_HOSTS: readonly string[] = ['127.0.0.1', 'localhost', '[::1]']

/** Returns the target of the requests to a client. */
export function apiTargetOf({ host, api, speaks = {}, direct, inPod, isSelected, onCall }: ApiClient): ApiTarget {
  const { url = `http://${host}:${api}`, headers, tls, cookieFile } = speaks
  const target = { url, headers, tls, cookieFile, onCall, isOurs: isSelected ?? host !== undefined }
  const place = direct && !inPod ? new URL(url) : undefined
  if (!place || !LOOPBACK_HOSTS.includes(place.hostname)) return target
  // The client listens on the loopback of its own network namespace, which cannot be reached from here. So the request
  // goes to the node's address, where a forwarder passes it on (clients/sidecar/network/loopback.ts), and keeps its
  // Host header.
  const written = place.host
  place.hostname = required(host, "the client's host")
  return { ...target, url: place.href, headers: { host: written, ...headers } }
}

/** Returns the target with a path after its own. */
export function targetBelow(target: ApiTarget, path: string): ApiTarget {
  return { ...target, url: mappedUrl(target.url, pathPrefixOf(target.url), path) }
}

/**
 * Returns the headers and the TLS options of one request. It reads the files each time, because a client may replace
 * them at any start. @throws Error while a file is missing
 */
export function readCredentials({ url, headers, cookieFile, tls = {}, isOurs }: ApiTarget) {
  const cookie = cookieFile && Buffer.from(readApiFile('cookieFile', cookieFile).trim()).toString('base64')
  const plain = { headers: { ...(cookie && { authorization: `Basic ${cookie}` }), ...headers } }
  if (!/^https:/i.test(url)) return { ...plain, tls: undefined }
  const { ca, cert, key, serverName, verify = !isOurs || ca !== undefined } = tls
  const options: ConnectionOptions = {
    rejectUnauthorized: verify,
    ...(ca && { ca: readApiFile('tls.ca', ca) }),
    ...(cert && { cert: readApiFile('tls.cert', cert), key: readApiFile('tls.key', key ?? cert) }),
    ...(serverName ? { servername: serverName } : isOurs && verify && anyName),
  }
  return { ...plain, tls: options }
}

/**
 * These options accept any name in the certificate. `sessionIdContext` makes the HTTPS agent pool such connections
 * separately, so that a request which does verify the name never reuses one.
 */
const anyName: ConnectionOptions = { checkServerIdentity: () => undefined, sessionIdContext: 'any name' }

function readApiFile(field: string, path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    throw new Error(`the file of \`api.${field}\` cannot be read: ${(error as Error).message}`)
  }
}
