// Explains why the node of a pod is not ready. A kubelet reports only the status code of a probe, so the operator asks
// the node supervisor.

import { type PodTrouble, podTroubleSchema, TROUBLE_PATH } from '../../api/cluster/pod-supervisor.ts'
import { crashesOf, type ProcessExit } from '../../api/observing/node-exit.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import type { Readiness } from '../readiness.ts'
import { CRASH_WINDOW_MS } from './restart-policy.ts'

const MAX_ANSWER_BYTES = 16_384

/** Returns why a node is not ready; undefined when it is, or only starts. Pure. */
export function explainTrouble(
  { state, reason }: { readonly state: string; readonly reason?: string | undefined },
  readiness: Readiness | undefined,
  exits: readonly ProcessExit[],
  now: number,
): PodTrouble | undefined {
  if (state === 'killed' || state === 'paused') return { kind: 'waiting', reason: `an experiment has ${state} it` }
  if (state === 'failed') return { kind: 'crashing', reason: `its node cannot run: ${reason}` }
  if (readiness?.state === 'ready') return undefined
  if (readiness?.state === 'unable') return { kind: 'unable', reason: readiness.reason }
  const crashes = crashesOf({ exits }).filter(({ at }) => now - at < CRASH_WINDOW_MS)
  const last = crashes.at(-1)
  const how = last && `${last.process ? 'its' : 'it'} ${last.reason}`
  // The first crash may be chance, such as a port that was still taken.
  if (crashes.length > 1) return { kind: 'crashing', reason: `its node keeps crashing: ${how}` }
  const waitsFor = readiness?.waitsFor ?? (how && `it starts again after a crash: ${how}`)
  return waitsFor ? { kind: 'waiting', reason: waitsFor } : undefined
}

/** Asks a pod's node supervisor. Resolves with undefined when it knows no reason, or does not answer. */
export async function requestTrouble(host: string, port: number, withinMs: number): Promise<PodTrouble | undefined> {
  const options = { agent: false, withinMs, maxBytes: MAX_ANSWER_BYTES }
  const answer = await requestText({ host, port, path: TROUBLE_PATH }, options).catch(() => undefined)
  return podTroubleSchema.safeParse(tryParseJson(answer?.text ?? '')).data
}
