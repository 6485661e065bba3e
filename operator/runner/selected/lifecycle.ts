// Kills, pauses and restarts the nodes in pods that others have made, through the net agents (ADR 120). A kubelet restarts a
// container when it likes. So a killed node is frozen for the duration of its fault, and gets SIGKILL at the end.
import { UNKNOWN_PID } from '../../../api/observation.ts'
import { milliseconds } from '../../../api/units.ts'
import type { AgentClient } from '../../../chaos/injector/agent-client.ts'
import { LEASE_MS, RENEW_MS } from '../../../chaos/model/run-length.ts'
import type { Lifecycle, ProcessAct } from '../../../chaos/target/target.ts'
import { pause } from '../../../foundation/pause.ts'
import type { ContainerOrder } from '../../../runtime/network/protocol.ts'
import { nodeContainer } from '../../testnet/pods.ts'
import { CONTAINER_STARTS_WITHIN_MS, type NodeLifecycleOptions } from '../node-lifecycle.ts'
import { dataAfter } from './pod-facts.ts'
import type { AskedEnd, SelectedPods } from './pods.ts'

const AGAIN_MS = 100
const LAPSED = 'the net agent let it run on too early, because the agent was stopped or its lease was not renewed'

interface SelectedLifecycleOptions extends Pick<NodeLifecycleOptions, 'deletePod' | 'stop'> {
  readonly pods: SelectedPods
  readonly clientOf: (node: string) => AgentClient
  /** Ends all requests. */
  readonly signal: AbortSignal
}

export function selectedLifecycle({ pods, clientOf, deletePod, stop, signal }: SelectedLifecycleOptions): Lifecycle {
  const { history, frozen } = pods
  const options = { signal, timeoutMs: LEASE_MS }

  async function until(isDone: () => unknown, withinMs: number): Promise<void> {
    for (const end = Date.now() + withinMs; !isDone() && !stop.aborted && Date.now() < end; )
      await pause(AGAIN_MS, stop)
  }

  function runningId(node: string): string | undefined {
    const { state, containerID } = (pods.of(node) && nodeContainer(pods.podOf(node)!)) ?? {}
    return state?.running && containerID
  }

  /** Waits for a container that the experiment has requested, so that a back-off is part of no heal. */
  const untilStarted = (node: string): Promise<void> =>
    until(() => !history.lastOf(node)?.isRequested || history.lastOf(node)!.to !== null, CONTAINER_STARTS_WITHIN_MS)

  async function send(node: string, id: string, signal: ContainerOrder['signal']) {
    const report = await clientOf(node).signal({ id, signal, leaseMs: LEASE_MS }, options)
    if (report.processes > 0) pods.writesTo.set(node, report.writesTo)
    return report
  }

  async function freeze(node: string, isKill: boolean): Promise<ProcessAct> {
    await untilStarted(node)
    const id = runningId(node)
    const held = frozen.get(node)
    if (held && held.id === id) {
      const pid = isKill && !held.isKill ? UNKNOWN_PID : null
      held.isKill ||= isKill
      return { pid }
    }
    forget(node)
    const report = id && (await send(node, id, 'SIGSTOP'))
    if (!report || report.processes === 0) return { pid: null }
    const renew = () => clientOf(node).keepFrozen(LEASE_MS, options)
    const renewals = setInterval(() => renew().catch(() => {}), RENEW_MS).unref()
    frozen.set(node, { id, isKill, renewals })
    void pods.expectSilence(node, false)
    return { pid: UNKNOWN_PID, runningThreads: report.runningThreads }
  }

  function forget(node: string) {
    const held = frozen.get(node)
    clearInterval(held?.renewals)
    frozen.delete(node)
    return held
  }

  /** Also continues what a lost runner has frozen. */
  async function thaw(node: string): Promise<void> {
    const held = forget(node)
    if (pods.of(node) && !(await clientOf(node).thaw(options)) && held && held.id === runningId(node))
      throw new Error(LAPSED)
  }

  /** Ends the container, and waits for the next one. */
  async function end(node: string, id: string, first: AskedEnd['sent'][number]): Promise<ProcessAct> {
    const pod = pods.podOf(node)!
    const { interruption, takeBack } = history.expectEnd(node, Date.now())
    const asked: AskedEnd = { id, at: interruption.from, sent: [first], interruption }
    if (first === 'SIGKILL') asked.remark = ', after it was frozen for the duration of the fault'
    pods.asked.set(node, asked)
    const { processes, receivers = [] } = await send(node, id, first).catch(async error => {
      takeBack()
      await thaw(node).catch(() => {})
      throw error
    })
    forget(node)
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
      await until(() => runningId(node) !== id, milliseconds(stopTimeout))
      if (runningId(node) === id && !stop.aborted) {
        asked.sent = [first, 'SIGKILL']
        const { receivers: killed = receivers } = await send(node, id, 'SIGKILL')
        // The client hangs only if it got the signal and still ran. A shell may have outlived it, or started another.
        if (!killed.some(pid => receivers.includes(pid))) {
          asked.sent = ['SIGKILL']
          asked.remark = `, because the first process of its container has no handler for ${first}`
        }
      }
    }
    await untilStarted(node)
    return { pid: UNKNOWN_PID, at: Math.max(sentAt, interruption.from) }
  }

  return {
    kill: async (node, { how }) => {
      if (how !== 'pod') return await freeze(node, true)
      const takeBack = history.expectDeletion(node, Date.now())
      await deletePod(node, signal).catch(error => {
        takeBack()
        throw error
      })
      forget(node)
      return { pid: UNKNOWN_PID }
    },
    revive: async node => {
      const held = forget(node)
      if (!held || held.id !== runningId(node)) return await untilStarted(node)
      const isFrozen = await clientOf(node)
        .keepFrozen(LEASE_MS, options)
        .catch(async error => {
          await thaw(node)
          throw error
        })
      if (!isFrozen) throw new Error(LAPSED)
      await end(node, held.id, 'SIGKILL')
    },
    pause: node => freeze(node, false),
    resume: thaw,
    restart: async node => {
      await untilStarted(node)
      const id = runningId(node)
      return id ? await end(node, id, pods.groupOf(node).client?.exec?.stopSignal ?? 'SIGTERM') : { pid: null }
    },
  }
}
