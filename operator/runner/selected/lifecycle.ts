// Kills, pauses and restarts the nodes in *selected* pods, which Trellis has not created, through the net agents (ADR
// 28). Trellis cannot control when a kubelet restarts a container. So a killed node is frozen for the duration of its
// fault, and gets SIGKILL only at the end.

import type { ProcessAct } from '../../../api/control/node-action.ts'
import { UNKNOWN_PID } from '../../../api/observing/observation.ts'
import { milliseconds } from '../../../api/values/units.ts'
import type { AgentClient } from '../../../chaos/injector/agent-client.ts'
import { LEASE_MS, RENEW_MS } from '../../../chaos/model/run-length.ts'
import { reasonOf } from '../../../chaos/target/reason.ts'
import { pause } from '../../../foundation/async/pause.ts'
import type { ContainerOrder } from '../../../runtime/network/protocol.ts'
import { NodeHold } from '../../../runtime/supervisor/hold.ts'
import { nodeContainer } from '../../testnet/observing/pods.ts'
import { CONTAINER_STARTS_WITHIN_MS, type PodNode, type PodNodeOptions } from '../pods/pod-node.ts'
import { dataAfter } from './pod-facts.ts'
import type { AskedEnd, SelectedPods } from './pods.ts'

const POLL_EVERY_MS = 100
const LAPSED = 'the kernel had already ended the freeze, because the net agent had stopped or its lease had run out'

const unreachedText = (node: string, error: unknown): string =>
  `${node} may be frozen for up to ${LEASE_MS / 1_000} s more, until the kernel ends the lease, because its net agent failed (${reasonOf(error)}). If the agent has died, ${node} has run since then`

interface SelectedNodeOptions extends Pick<PodNodeOptions, 'deletePod' | 'stop' | 'signal'> {
  readonly pods: SelectedPods
  readonly clientOf: (node: string) => AgentClient
}

/** Returns the functions that kill, pause and restart a node in a pod that Trellis has not created. */
export function selectedNode(node: string, { pods, clientOf, deletePod, stop, signal }: SelectedNodeOptions): PodNode {
  const { history, frozen } = pods
  const options = { signal, timeoutMs: LEASE_MS }

  async function until(isDone: () => unknown, withinMs: number): Promise<void> {
    for (const end = Date.now() + withinMs; !isDone() && !stop.aborted && Date.now() < end;)
      await pause(POLL_EVERY_MS, stop)
  }

  /** Returns the id of the node's container, or undefined if it is not running. */
  function runningId(): string | undefined {
    const pod = pods.of(node) && pods.podOf(node)
    const { state, containerID } = (pod && nodeContainer(pod)) ?? {}
    return state?.running && containerID
  }

  /**
   * Waits until the kubelet has restarted a container that a fault has ended, so that its backoff does not count toward
   * the heal time.
   */
  const untilStarted = (): Promise<void> =>
    until(() => {
      const last = history.lastOf(node)
      return !last?.isRequested || last.to !== null
    }, CONTAINER_STARTS_WITHIN_MS)

  /** Has the net agent signal the container, and notes the mounts in which the node was writing. */
  async function send(id: string, signal: ContainerOrder['signal']) {
    const report = await clientOf(node).signal({ id, signal, leaseMs: LEASE_MS }, options)
    if (report.processes > 0) pods.writesTo.set(node, report.writesTo)
    return report
  }

  /**
   * Freezes the container, and keeps renewing the lease of the freeze. With `isKill`, `start` later sends SIGKILL. The
   * result has `pid: null` if the call has changed nothing.
   */
  async function freeze(isKill: boolean): Promise<ProcessAct> {
    await untilStarted()
    const id = runningId()
    const held = frozen.get(node)
    if (held && held.id === id) {
      const pid = isKill && !held.isKill ? UNKNOWN_PID : null
      held.isKill ||= isKill
      return { pid }
    }
    stopRenewing()
    const report = id && (await send(id, 'SIGSTOP'))
    if (!report || report.processes === 0) return { pid: null }
    const renew = () => clientOf(node).keepFrozen(LEASE_MS, options)
    const renewals = setInterval(() => renew().catch(() => {}), RENEW_MS).unref()
    frozen.set(node, { id, isKill, renewals })
    void pods.expectSilence(node, false)
    return { pid: UNKNOWN_PID, runningThreads: report.runningThreads }
  }

  /** Stops renewing the lease of the freeze, and returns its entry if the node was frozen. */
  function stopRenewing() {
    const held = frozen.get(node)
    clearInterval(held?.renewals)
    frozen.delete(node)
    return held
  }

  /** Continues the node's container, also if a lost runner has frozen it. */
  async function thaw(): Promise<void> {
    const held = stopRenewing()
    if (!pods.of(node)) return
    const wasFrozen = await clientOf(node)
      .thaw(options)
      .catch(cause => {
        throw new Error(unreachedText(node, cause))
      })
    if (!wasFrozen && held && held.id === runningId()) throw new Error(LAPSED)
  }

  /**
   * Sends `first` to the container, and SIGKILL if it still runs after its stop timeout. Waits for the next container.
   */
  async function end(id: string, first: AskedEnd['sent'][number]): Promise<ProcessAct> {
    const pod = pods.podOf(node)
    if (!pod) throw new Error('the node has no pod')
    const { interruption, takeBack } = history.expectEnd(node, Date.now())
    const asked: AskedEnd = { id, at: interruption.from, sent: [first], interruption }
    if (first === 'SIGKILL') asked.remark = ', after it was frozen for the duration of the fault'
    pods.asked.set(node, asked)
    const { processes, receivers = [] } = await send(id, first).catch(async error => {
      takeBack()
      await thaw().catch(() => {})
      throw error
    })
    stopRenewing()
    interruption.data = dataAfter('process', pod, pods.writesTo.get(node))
    if (processes === 0) {
      pods.asked.delete(node)
      return { pid: null }
    }
    const sentAt = Date.now()
    if (first === 'SIGKILL') await pods.expectSilence(node, true)
    else {
      const { stopTimeout = `${pod.spec?.terminationGracePeriodSeconds ?? 30}s` } =
        pods.groupOf(node).client?.exec ?? {}
      await until(() => runningId() !== id, milliseconds(stopTimeout))
      if (runningId() === id && !stop.aborted) {
        asked.sent = [first, 'SIGKILL']
        const { receivers: killed = receivers } = await send(id, 'SIGKILL')
        // The client hangs only if a process that got the signal still ran. Otherwise a shell has merely outlived it,
        // or has started another process.
        if (!killed.some(pid => receivers.includes(pid))) {
          asked.sent = ['SIGKILL']
          asked.remark = `, because the first process of its container has no handler for ${first}`
        }
      }
    }
    await untilStarted()
    return { pid: UNKNOWN_PID, at: Math.max(sentAt, interruption.from) }
  }

  /** Ends a kill fault: sends SIGKILL to the frozen container, so that the kubelet starts the next one. */
  async function start(): Promise<void> {
    const held = stopRenewing()
    if (!held || held.id !== runningId()) return await untilStarted()
    const isFrozen = await clientOf(node)
      .keepFrozen(LEASE_MS, options)
      .catch(async error => {
        await thaw()
        throw error
      })
    if (!isFrozen) throw new Error(LAPSED)
    await end(held.id, 'SIGKILL')
  }

  const hold = new NodeHold({
    async end(action, { how }) {
      if (how === 'pod') {
        await deletePod(node)
        stopRenewing()
        return { pid: UNKNOWN_PID }
      }
      if (action === 'kill') return await freeze(true)
      await untilStarted()
      const id = runningId()
      return id ? await end(id, pods.groupOf(node).client?.exec?.stopSignal ?? 'SIGTERM') : { pid: null }
    },
    start,
    freeze: () => freeze(false),
    thaw,
    endsElsewhere: true,
  })
  return {
    act: (action, terms) => hold.act(action, terms),
    poll: () => pods.settle(),
  }
}
