// The first process of an observer's pod.

import { subscribe } from 'node:diagnostics_channel'
import { readFileSync } from 'node:fs'
import type { ClientRequest } from 'node:http'
import { required } from '../../../foundation/required.ts'
import { PodObserver } from './pod-observer.ts'

/**
 * Starts the observer. The arguments are the file with the administration token, the two ports, and optionally the
 * host.
 */
export async function observePod([tokenFile, http, admin, host = '0.0.0.0']: readonly string[]): Promise<void> {
  // Requests may go only to the local port that leads to the observed pod. An expression in a mapping can compute any
  // URL, and not every cluster enforces NetworkPolicies.
  subscribe('http.client.request.created', message => {
    const { request } = message as { request: ClientRequest }
    if (request.host !== (host === '0.0.0.0' ? '127.0.0.1' : host))
      request.destroy(new Error(`an observer sends requests only to its pod, not to ${request.host}`))
  })
  const token = readFileSync(required(tokenFile, 'the argument with the file of the token'), 'utf8')
  await new PodObserver({ host, http: Number(http), admin: Number(admin), token }).start()
}
