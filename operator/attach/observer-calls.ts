// The calls that the operator and runners make to the observer of a selected pod. All throw if it does not answer.
import {
  type ObserverAim,
  type ObserverReport,
  observerReportSchema,
  observerRoutes,
} from '../../api/cluster/pod-members.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import { ports } from '../build/names.ts'

const ANSWER_WITHIN_MS = 3_000
/** The wait for a node's silence gets more time, because the observer itself waits for up to 8 s. */
const SILENCE_WITHIN_MS = 15_000
const MAX_ANSWER_BYTES = 16_384

export interface ObserverAccess {
  /** The address of the observer's pod. */
  readonly host: string
  readonly adminToken: string
}

/** Sends `value` to one route of an observer, and returns the parsed answer. */
export async function callObserver(
  { host, adminToken }: ObserverAccess,
  route: keyof typeof observerRoutes,
  value: unknown,
  signal?: AbortSignal,
): Promise<unknown> {
  const headers = { authorization: `Bearer ${adminToken}`, 'content-type': 'application/json' }
  const withinMs = route === 'silence' ? SILENCE_WITHIN_MS : ANSWER_WITHIN_MS
  const { status, text } = await requestText(
    { host, port: ports.admin, path: observerRoutes[route] },
    { method: 'PUT', headers, body: JSON.stringify(value), signal, withinMs, maxBytes: MAX_ANSWER_BYTES },
  )
  if (status !== 200) throw new Error(`the observer answered HTTP ${status}: ${text}`)
  return JSON.parse(text)
}

/**
 * Tells the observer the address of the pod to read. The address has a lease, so call this after each change and every
 * `AIM_EVERY_MS`.
 */
export const aimObserver = async (
  at: ObserverAccess,
  aim: ObserverAim,
  signal?: AbortSignal,
): Promise<ObserverReport> => observerReportSchema.parse(await callObserver(at, 'aim', aim, signal))

/** Waits until a node that was ended or paused is silent. Returns false if it still answers. */
export const confirmSilenceAt = async (at: ObserverAccess, hasEnded: boolean, signal?: AbortSignal): Promise<boolean> =>
  (await callObserver(at, 'silence', { hasEnded }, signal)) === true
