// Kills, pauses and restarts nodes in pods: by a request to the node supervisor, by deleting the pod, or by changing
// its image. An action that needs a new container is complete only when Kubernetes has started that container. So the
// wait counts neither as part of the fault nor as part of the heal.

import { type ActionOptions, noProcess, type OtherBuild, type ProcessAct } from '../../../api/control/node-action.ts'
import type { ReleaseName } from '../../../api/testnet/releases.ts'
import type { TargetNode } from '../../../chaos/target/node.ts'
import { NodeRefused } from '../../../chaos/target/node-client.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { span } from '../../../foundation/text/format.ts'
import type { PodControl } from './pod-control.ts'
import type { PodHistory } from './pod-history.ts'

const AGAIN_MS = 100
/** The wait for a container may take as long as a kubelet's longest backoff, or the pull of a large image. */
export const CONTAINER_STARTS_WITHIN_MS = 330_000
/** A node supervisor answers within this time after its container has started, if the image has one. */
const ANSWERS_WITHIN_MS = 10_000
/** A wiped node is held down for this long, so that it does not start before its pod is deleted. */
const HOLD_MS = 5_000
/** With these reasons, no container starts unless somebody changes something. */
const HOPELESS = ['ImagePullBackOff', 'InvalidImageName', 'ErrImageNeverPull', 'CreateContainerConfigError']

/** The part of a node that depends on who has made its pod. */
export type PodNode = Required<Pick<TargetNode, 'act' | 'poll'>>

export interface PodNodeOptions {
  readonly supervisors: PodControl
  readonly history: PodHistory
  /** Deletes the node's present pod. */
  readonly deletePod: (node: string) => Promise<void>
  /**
   * Returns the function that gives the node's pod this image, or its own with null; undefined when it has that image.
   */
  readonly imageChange: (node: string, image: string | null) => (() => Promise<void>) | undefined
  /** Returns the whole command of the node's client in this release, or with these arguments. */
  readonly commandWith: (node: string, build: OtherBuild) => readonly string[]
  /** Returns the image of the node in this release. */
  readonly imageIn: (node: string, release: ReleaseName) => string | undefined
  /** The absolute end of the run, milliseconds since the epoch. */
  readonly endsBy: number
  /** Once this signal aborts, no action waits for Kubernetes any more. */
  readonly stop: AbortSignal
  /** Ends all requests. */
  readonly signal: AbortSignal
}

/** Returns a node whose pod the operator has made. */
export function podNode(
  node: string,
  { supervisors, history, deletePod, imageChange, commandWith, imageIn, endsBy, stop, signal }: PodNodeOptions,
): PodNode {
  /** Waits for a container that the experiment has requested, and for its node supervisor. */
  async function untilStarted(): Promise<void> {
    for (const deadline = Date.now() + CONTAINER_STARTS_WITHIN_MS; Date.now() < deadline; await pause(AGAIN_MS, stop)) {
      const last = history.lastOf(node)
      if (stop.aborted || !last?.isRequested || Date.now() > (last.to ?? Infinity) + ANSWERS_WITHIN_MS) return
      if (last.to !== null && (await supervisors.read(node).catch(() => undefined))) return
    }
  }

  /**
   * Ends a fault. It retries, because the container may be new. It may give up, because a kill and a pause also end by
   * themselves.
   */
  async function undo(action: 'revive' | 'resume' | 'restore'): Promise<ProcessAct> {
    await untilStarted()
    for (const deadline = Date.now() + ANSWERS_WITHIN_MS; ; await pause(AGAIN_MS, signal))
      try {
        return await supervisors.act(node, action, signal)
      } catch (error) {
        if (error instanceof NodeRefused || signal.aborted) throw error
        if (Date.now() >= deadline || stop.aborted) return noProcess
      }
  }

  /** Deletes the node's pod, so that its StatefulSet creates a new one. With `wipe`, it first deletes the data. */
  async function replacePod(wipe = false): Promise<ProcessAct> {
    // The data is wiped while the volume is still mounted.
    const wiped = wipe && (await supervisors.act(node, 'kill', signal, { until: Date.now() + HOLD_MS, wipe }))
    const last = await supervisors.read(node, signal).catch(() => undefined)
    await deletePod(node)
    return wiped || { pid: last?.pid ?? null }
  }

  /** Restarts the node with another image, release or list of arguments. */
  async function replaceBuild({
    release,
    args,
    image = release && imageIn(node, release),
  }: OtherBuild): Promise<ProcessAct> {
    const changesCommand = Boolean(release ?? args)
    if (!image && !changesCommand) throw new Error('in a cluster, another build needs `image` or `args`')
    const [command, ...words] = changesCommand ? commandWith(node, { release, args }) : []
    // Like an image, the arguments may last until the end of the run, because nobody knows how long a container needs
    // to start.
    const terms = changesCommand ? { build: { command, args: words }, until: endsBy } : undefined
    await untilStarted()
    const swapped = image ? await swapImage(image, terms) : undefined
    return swapped ?? (terms ? await supervisors.act(node, 'restart', signal, terms) : noProcess)
  }

  /** Restores the node's own build. It does not wait for a container first, because the other image may never start. */
  async function restore(): Promise<ProcessAct> {
    const swapped = await swapImage(null)
    const restored = await undo('restore')
    return swapped ?? restored
  }

  /**
   * Gives the pod this image, or its own with null. Returns undefined if it already has that image. `terms` has the
   * other arguments for the client, if any.
   */
  async function swapImage(image: string | null, terms?: ActionOptions): Promise<ProcessAct | undefined> {
    const change = imageChange(node, image)
    if (!change) return undefined
    const old = await supervisors.read(node, signal)
    // The node supervisor shuts the node down first, so that its exit is recorded as in any restart.
    const halts = terms !== undefined || (old !== undefined && old.state !== 'killed')
    const until = Date.now() + CONTAINER_STARTS_WITHIN_MS
    const { pid } = halts ? await supervisors.act(node, 'halt', signal, { until, inNextContainer: terms }) : noProcess
    if (halts) await supervisors.read(node, signal)
    // The node's own image must not start with the arguments of the other build.
    if (old && image === null) await supervisors.act(node, 'restore', signal)
    const since = Date.now()
    await change().catch(async error => {
      if (terms) await undo('restore')
      if (halts) await undo('revive')
      throw error
    })
    for (; !stop.aborted; await pause(AGAIN_MS, stop)) {
      const present = await supervisors.read(node, signal).catch(() => undefined)
      if (present && present.startedAt !== old?.startedAt) return { pid, at: Math.max(since, present.startedAt) }
      const last = history.lastOf(node)
      const { to = null, reasons = [] } = last && last.from >= since ? last : {}
      const hasEnded = history.exitsOf(node).some(({ at, askedBy }) => at > since && !askedBy)
      if ((image !== null && hasEnded) || Date.now() > (to ?? Infinity) + ANSWERS_WITHIN_MS) break
      const { reason, message } = reasons.at(-1) ?? {}
      const why = `${reason ?? 'no reason is given'}${message ? `: ${message}` : ''}`
      // A pod that gets its own image back may still report the problem of the other.
      if (image !== null && HOPELESS.includes(reason ?? '')) throw new Error(`Kubernetes cannot start ${image}: ${why}`)
      if (Date.now() > since + CONTAINER_STARTS_WITHIN_MS)
        throw new Error(`Kubernetes has not started its container within ${span(CONTAINER_STARTS_WITHIN_MS)}: ${why}`)
    }
    return { pid, at: since }
  }

  return {
    async act(action, { how, build, ...options } = {}) {
      if (action === 'revive' || action === 'resume') return await undo(action)
      if (action === 'restore') return await restore()
      // There is nothing to extend, because in a pod another build lasts until `endsBy` from the start.
      if (action === 'extend-build') return noProcess
      if (how === 'pod') return await replacePod(options.wipe)
      if (build) return await replaceBuild(build)
      await untilStarted()
      return await supervisors.act(node, action, signal, options)
    },
    poll: () => supervisors.read(node),
  }
}
