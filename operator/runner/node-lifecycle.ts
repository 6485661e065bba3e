// Kills, pauses and restarts nodes in pods: by a request to the node itself (runtime/lifecycle), by deleting its pod, or
// by changing the image of the pod.

import { type FileLoss, lostDataSchema } from '../../api/host-faults.ts'
import { NodeRefused } from '../../chaos/runner/node-client.ts'
import type { Lifecycle, ProcessAct } from '../../chaos/runner/target.ts'
import { requestText } from '../../foundation/http-request.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { pause } from '../../foundation/pause.ts'

/** Long, because a node starts another process before it pauses, on a machine that may be busy. */
const CALL_TIMEOUT_MS = 6_000
const MAX_ANSWER_BYTES = 16 * 1024
const AGAIN_MS = 250
/** Kills and pauses end by themselves. So long after that end, undoing them is no longer tried. */
const GRACE_MS = 2_000
/**
 * How long undoing is tried when the end is not known, as after a takeover. A kubelet restarts a container at once or after
 * its back-off.
 */
const UNKNOWN_END_MS = 30_000
/** A wiped node stays down for so long, until its pod is deleted. */
const POD_HOLD_MS = 5_000

export interface NodeLifecycleOptions {
  /** Base URL of the administration port. @throws when the node has no pod */
  readonly adminUrl: (node: string) => string
  readonly adminToken: string
  /** Deletes the node's present pod. */
  readonly deletePod: (node: string, signal: AbortSignal) => Promise<void>
  /** Gives the node's present pod another image, or its own again with null. False when it has that image. */
  readonly changeImage: (node: string, image: string | null, signal: AbortSignal) => Promise<boolean>
  /** Called before each request that ends the node's container and leaves its pod. Its result is called if the request ended nothing. */
  readonly onEnding?: (node: string, signal: 'SIGTERM' | 'SIGKILL', image?: string) => () => void
  readonly now: () => number
}

export function nodeLifecycle(options: NodeLifecycleOptions): Lifecycle {
  const { adminUrl, adminToken, deletePod, changeImage, onEnding, now } = options
  /** Ends of the kills and pauses in force, by node. */
  const ends = new Map<string, number>()
  /** The process of each node that a restart has asked to shut down. */
  const leaving = new Map<string, ProcessAct['pid']>()
  const ask = async (
    node: string,
    method: string,
    act: string,
    signal: AbortSignal,
    terms?: Terms,
  ): Promise<ProcessAct> => await call(`${adminUrl(node)}/v1/lifecycle${act}`, method, adminToken, signal, terms)
  /** Retries, because a node that is starting or waits for its kubelet's back-off does not answer yet. */
  const undo = async (node: string, act: string, signal: AbortSignal): Promise<void> => {
    const deadline = Math.max(ends.get(node) ?? now() + UNKNOWN_END_MS, now()) + GRACE_MS
    ends.delete(node)
    for (;;) {
      try {
        await ask(node, 'DELETE', act, signal)
        return
      } catch (error) {
        if (error instanceof NodeRefused || signal.aborted) throw error
        // It has ended by itself.
        if (now() >= deadline) return
        await pause(AGAIN_MS, signal)
      }
    }
  }
  /** Returns the node's last process, before its pod is deleted or changed. */
  const lastOf = async (node: string, signal: AbortSignal): Promise<ProcessAct> =>
    await ask(node, 'GET', '', signal).catch(() => ({ pid: null }))
  /** Waits for the process after a restart, because a client whose shutdown is paused gets killed. False when none comes in time. */
  const untilRestarted = async (node: string, until: number, signal: AbortSignal): Promise<boolean> => {
    while (leaving.has(node)) {
      const present = await ask(node, 'GET', '', signal).catch(() => undefined)
      if (now() >= until || signal.aborted) return false
      if (present && present.pid !== leaving.get(node)) leaving.delete(node)
      else await pause(AGAIN_MS, signal)
    }
    return true
  }
  /** Announces an end, and takes that back when it is certain that the request has ended nothing. */
  const ending = async (
    node: string,
    signal: 'SIGTERM' | 'SIGKILL',
    request: () => Promise<ProcessAct>,
  ): Promise<ProcessAct> => {
    const takeBack = onEnding?.(node, signal)
    const acted = await request().catch(error => {
      if (error.code === 'ECONNREFUSED' || (error instanceof NodeRefused && error.status < 500)) takeBack?.()
      throw error
    })
    if (acted.pid === null) takeBack?.()
    return acted
  }
  const restart: Lifecycle['restart'] = async (node, signal, build) => {
    if (build === undefined) return await ending(node, 'SIGTERM', () => ask(node, 'POST', '/restart', signal))
    if (build && build.image === undefined) throw new Error('in a cluster, another build needs `image`')
    // Another image also ends a container that stands by or does not answer.
    const takeBack = onEnding?.(node, 'SIGTERM', build?.image)
    const last = await lastOf(node, signal)
    if (!(await changeImage(node, build?.image ?? null, signal))) {
      takeBack?.()
      return { pid: null }
    }
    // A paused process cannot handle the kubelet's SIGTERM.
    await ask(node, 'DELETE', '/pause', signal).catch(() => {})
    return last
  }
  return {
    kill: async (node, { until, signal, how, loss }) => {
      const wipe = loss?.kind === 'wipe'
      ends.set(node, Math.ceil(until))
      // The processes of another pod may have the same number.
      leaving.delete(node)
      const kill = (terms: Terms) => ending(node, 'SIGKILL', () => ask(node, 'PUT', '/kill', signal, terms))
      if (loss && loss.kind !== 'wipe') {
        // The container ends with the node, so the child that serves a pause changes the files first.
        await ask(node, 'PUT', '/pause', signal, { until })
        return await kill({ until, loss })
      }
      if (how !== 'pod') return await kill({ until, wipe })
      // The data is wiped while the volume is still mounted.
      const last = wipe ? await kill({ until: now() + POD_HOLD_MS, wipe }) : await lastOf(node, signal)
      await deletePod(node, signal)
      return last
    },
    revive: async (node, signal) => await undo(node, '/kill', signal),
    pause: async (node, until, signal) => {
      ends.set(node, Math.ceil(until))
      if (!(await untilRestarted(node, until, signal))) return { pid: null }
      return await ask(node, 'PUT', '/pause', signal, { until })
    },
    resume: async (node, signal) => await undo(node, '/pause', signal),
    restart: async (node, signal, build) => {
      const ended = await restart(node, signal, build)
      if (ended.pid !== null) leaving.set(node, ended.pid)
      return ended
    },
  }
}

type AnswerBody = {
  readonly pid?: unknown
  readonly lost?: unknown
  readonly runningThreads?: unknown
  readonly error?: { readonly message?: string }
}

interface Terms {
  readonly until: number
  readonly wipe?: boolean
  readonly loss?: FileLoss
}

/** Always opens a new connection, because a kept one may lead to a stopped process. */
async function call(
  url: string,
  method: string,
  token: string,
  signal: AbortSignal,
  terms: Terms | undefined,
): Promise<ProcessAct> {
  const { status, text } = await requestText(url, {
    method,
    agent: false,
    signal,
    headers: { authorization: `Bearer ${token}`, ...(terms && { 'content-type': 'application/json' }) },
    body: terms && JSON.stringify({ ...terms, until: Math.ceil(terms.until) }),
    withinMs: CALL_TIMEOUT_MS,
    maxBytes: MAX_ANSWER_BYTES,
  })
  const { pid, lost, runningThreads, error } = (tryParseJson(text) ?? {}) as AnswerBody
  if (status >= 300) throw new NodeRefused(status, error?.message ?? `${method} ${url} answered ${status}`)
  return {
    pid: typeof pid === 'number' ? pid : null,
    ...(lost !== undefined && { lost: lostDataSchema.parse(lost) }),
    ...(typeof runningThreads === 'number' && runningThreads > 0 && { runningThreads }),
  }
}
