// The client of a supervisor's control endpoint (control.ts).

import { z } from 'zod'
import { USUAL_STOP_TIMEOUT_MS } from '../api/exec.ts'
import type { ProcessAct } from '../chaos/target/target.ts'
import { requestText } from '../foundation/http-request.ts'
import { tryParseJson } from '../foundation/json.ts'
import { LocalError } from './errors.ts'
import type { LinkCalls } from './network/protocol.ts'
import { readRecord, stopGraceMs, type TestnetRecord } from './record.ts'
import { controlFile, readJson } from './state-folder.ts'
import type { ActionOptions, NodeAction } from './supervised-node.ts'

const REQUEST_TIMEOUT_MS = 15_000
/** As for the file of the record. */
const MAX_ANSWER_BYTES = 64 * 1_024 * 1_024
const control = z.object({ url: z.url(), token: z.string() })

/**
 * Resolves when the supervisor has begun to stop; the data stays. Throws LocalError `supervisor-gone` when it does not
 * answer.
 */
export async function askStop(folder: string): Promise<void> {
  await ask(folder, 'POST', '/stop')
}

/** The supervisor's present record; the file may be slightly older. Throws LocalError `supervisor-gone`. */
export async function askRecord(folder: string): Promise<TestnetRecord> {
  return (await ask(folder, 'GET', '/status')) as TestnetRecord
}

/**
 * Resolves when the action is done, with the process that it ended or paused. Throws LocalError, `refused` when the
 * supervisor could not do it.
 */
export async function controlNode(
  folder: string,
  node: string,
  action: NodeAction,
  { until, build, loss, wipe = false, byHand = false }: ActionOptions = {},
): Promise<ProcessAct> {
  const query = new URLSearchParams({
    ...(until !== undefined && { until: String(Math.ceil(until)) }),
    ...(wipe && { wipe: 'true' }),
    ...(byHand && { byHand: 'true' }),
  })
  const shutsDown = ['halt', 'restart', 'restore'].includes(action)
  const stopMs = shutsDown ? Math.max(USUAL_STOP_TIMEOUT_MS, stopGraceMs(readRecord(folder)?.nodes)) : 0
  return (await ask(
    folder,
    'POST',
    `/nodes/${encodeURIComponent(node)}/${action}?${query}`,
    build ?? loss,
    stopMs,
  )) as ProcessAct
}

/** Passes a call to the network process of the testnet. Throws LocalError, `refused` when that could not do it. */
export async function askNetwork<Call extends keyof LinkCalls>(
  folder: string,
  call: Call,
  request: Parameters<LinkCalls[Call]>[0],
): Promise<Awaited<ReturnType<LinkCalls[Call]>>> {
  const answer = await ask(folder, 'POST', `/links/${call}`, request)
  return (answer as { result: Awaited<ReturnType<LinkCalls[Call]>> }).result
}

/** `workMs`: how long the supervisor may wait for a node before it answers. */
async function ask(folder: string, method: string, path: string, content?: object, workMs = 0): Promise<unknown> {
  const parsed = control.safeParse(readJson(controlFile(folder)))
  if (!parsed.success) throw gone(folder, 'it has no control endpoint')
  const answer = await requestText(parsed.data.url + path, {
    method,
    headers: { authorization: `Bearer ${parsed.data.token}` },
    body: content && JSON.stringify(content),
    withinMs: REQUEST_TIMEOUT_MS + workMs,
    maxBytes: MAX_ANSWER_BYTES,
  }).catch((error: Error) => {
    throw gone(folder, `${error.message} (${method} ${path})`)
  })
  const body = (tryParseJson(answer.text) ?? {}) as { error?: string; fix?: string }
  if (answer.status < 300) return body
  const { error = `the supervisor answered ${answer.status}`, fix = 'see `trellis logs supervisor`' } = body
  throw new LocalError('refused', error, fix)
}

const gone = (folder: string, detail: string): LocalError =>
  new LocalError(
    'supervisor-gone',
    `the supervisor of ${folder} does not answer: ${detail}`,
    '`trellis up FILE` starts the testnet again with its data',
  )
