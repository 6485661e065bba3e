// Reads /readyz of a node process.

import { tryParseJson } from '../foundation/json/json.ts'
import { requestText } from '../foundation/net/http-request.ts'

const limits = { withinMs: 1_000, maxBytes: 1_048_576 }
const MAX_REASON_CHARS = 512
const MIN_POLL_MS = 50
const MAX_POLL_MS = 500

/**
 * An `unable` node runs, but cannot work until it is restarted. `waitsFor` says what a starting node waits for, which
 * may be a mistake in its settings or may resolve itself.
 */
export type Readiness =
  | { readonly state: 'ready' }
  | { readonly state: 'starting'; readonly waitsFor?: string }
  | { readonly state: 'unable'; readonly reason: string }

/**
 * Returns the pause before a starting node is asked again. It grows, because a slow start means a busy machine, which
 * frequent requests would slow further.
 */
export const readyPollMs = (startingForMs: number): number =>
  Math.min(Math.max(MIN_POLL_MS, startingForMs / 10), MAX_POLL_MS)

/** Requests the readiness of a node. Resolves with undefined if it does not answer. */
export async function readinessOf(host: string, port: number): Promise<Readiness | undefined> {
  try {
    const { status, text } = await requestText({ host, port, path: '/readyz' }, limits)
    if (status === 200) return { state: 'ready' }
    const { reason, waitsFor } = (tryParseJson(text) ?? {}) as { reason?: unknown; waitsFor?: unknown }
    if (typeof reason !== 'string')
      return {
        state: 'starting',
        ...(typeof waitsFor === 'string' && { waitsFor: waitsFor.slice(0, MAX_REASON_CHARS) }),
      }
    return { state: 'unable', reason: reason.slice(0, MAX_REASON_CHARS) }
  } catch {
    return undefined
  }
}

/** What a node says about its readiness. */
interface ReadinessSource {
  ready(): boolean
  storeFailure(): string | undefined
  problem?(): string | undefined
  waitsFor?(): string | undefined
}

/** Returns the readiness of a node of this process. */
export function readinessIn(view: ReadinessSource): Readiness {
  const reason = view.storeFailure() ?? view.problem?.()
  if (reason !== undefined) return { state: 'unable', reason: reason.slice(0, MAX_REASON_CHARS) }
  if (view.ready()) return { state: 'ready' }
  const waitsFor = view.waitsFor?.()?.slice(0, MAX_REASON_CHARS)
  return { state: 'starting', ...(waitsFor && { waitsFor }) }
}
