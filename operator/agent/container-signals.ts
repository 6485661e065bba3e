// The net agent uses this to freeze and signal the container of a pod that Trellis has not created (ADR 28). In all
// methods, `uid` is the uid of the pod, and `run` is the uid of the experiment that asks.
import { readdirSync } from 'node:fs'
import { constants } from 'node:os'
import { stopUntilStill } from '../../foundation/process/freeze.ts'
import { readProcFile } from '../../foundation/process/process-usage.ts'
import { sendSignal } from '../../foundation/process/signals.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { DEFAULT_MAX_LEASE_MS } from '../../runtime/network/limits.ts'
import type { ContainerOrder, ContainerReport } from '../../runtime/network/protocol.ts'
import { Freezer } from './freezer.ts'
import { containerProcesses, readIfPossible } from './pod-network.ts'

interface FrozenContainer {
  readonly id: string
  readonly run: string
  readonly freezer: Freezer
}

export class ContainerSignals {
  readonly #nativeProgram: string
  /** The frozen containers, by the uid of their pod. */
  readonly #frozen = new Map<string, FrozenContainer>()

  constructor(nativeProgram: string) {
    this.#nativeProgram = nativeProgram
  }

  /** Whether no container is frozen. */
  get isIdle(): boolean {
    return this.#frozen.size === 0
  }

  /**
   * Sends a signal to a container. The caller has checked that `run` may act on this container of the pod.
   * @throws HttpError if another run has frozen the pod, or the signal cannot be sent.
   */
  async send(uid: string, run: string, order: ContainerOrder): Promise<ContainerReport> {
    const { id, signal } = order
    const held = this.#frozen.get(uid)
    if (held && held.run !== run) throw new HttpError('forbidden', 'another experiment has frozen this pod')
    if (held && held.id !== id) await this.thaw(uid, run)
    const pids = containerProcesses(uid, id)
    const [oldest] = pids
    if (oldest === undefined) return { processes: 0, writesTo: [] }
    const report = { processes: pids.length, writesTo: [...new Set(pids.flatMap(writtenMounts))] }
    if (signal === 'SIGSTOP') return { ...report, runningThreads: await this.#freeze(uid, run, order) }
    const targets = signal === 'SIGKILL' ? pids : belowShells(oldest, pids, signal)
    const receivers = targets.filter(pid => !discards(pid, signal))
    const sent = targets.map(pid => sendSignal(pid, signal))
    await this.thaw(uid, run)
    if (!sent.includes(true)) throw new HttpError('forbidden', `the machine does not let the net agent send ${signal}`)
    return { ...report, receivers }
  }

  /** Replaces the lease. Returns whether the pod was still frozen for this run. */
  async renew(uid: string, run: string, leaseMs: number): Promise<boolean> {
    const held = this.#frozen.get(uid)
    return held?.run === run && (await held.freezer.renew(Math.min(leaseMs, DEFAULT_MAX_LEASE_MS)))
  }

  /** Continues the container. Returns whether the pod was still frozen for this run. */
  async thaw(uid: string, run: string): Promise<boolean> {
    const held = this.#frozen.get(uid)
    return held?.run === run && (await held.freezer.thaw())
  }

  /** Freezes the container, and returns how many of its threads did not stop. */
  async #freeze(uid: string, run: string, { id, leaseMs }: ContainerOrder): Promise<number> {
    const { freezer } = this.#frozen.getOrInsertComputed(uid, () => {
      const started = new Freezer(this.#nativeProgram, DEFAULT_MAX_LEASE_MS)
      void started.ended.then(() => this.#frozen.delete(uid))
      return { id, run, freezer: started }
    })
    await this.renew(uid, run, leaseMs)
    return await stopUntilStill(async () => {
      const pids = containerProcesses(uid, id)
      if (await freezer.stop(pids)) return pids
      const reason = (await freezer.ended) ?? 'it was thawed meanwhile'
      throw new HttpError('unavailable', `the net agent could not freeze the container: ${reason}`)
    })
  }
}

const fieldOf = (text: string, name: string): string => new RegExp(`^${name}:\\s*(\\S+)`, 'm').exec(text)?.[1] ?? '0'
const statusOf = (pid: number, name: string): string => fieldOf(readProcFile(pid, 'status'), name)
/** Returns whether the process catches (`SigCgt`) or blocks (`SigBlk`) the signal, according to /proc/PID/status. */
const isInSignalMask = (mask: 'SigCgt' | 'SigBlk', pid: number, signal: NodeJS.Signals): boolean =>
  ((BigInt(`0x${statusOf(pid, mask)}`) >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n

/**
 * Returns whether the kernel discards the signal. It does so for the first process of a namespace, unless that process
 * expects the signal (pid_namespaces(7)). While a process waits in sigtimedwait, as tini does, its status does not show
 * which signals it has blocked.
 */
export const discards = (pid: number, signal: NodeJS.Signals): boolean =>
  signal !== 'SIGKILL' &&
  /^NSpid:.*\s1$/m.test(readProcFile(pid, 'status')) &&
  !isInSignalMask('SigCgt', pid, signal) &&
  !isInSignalMask('SigBlk', pid, signal) &&
  !readProcFile(pid, 'wchan').includes('sigtimedwait')

/**
 * Returns the processes that should get the signal: this one, or its children if it is a shell without a trap. Such a
 * shell would not pass the signal on.
 */
function belowShells(pid: number, all: readonly number[], signal: NodeJS.Signals): number[] {
  const isShellWithoutTrap =
    /^([^\0]*\/)?(a|ba|da)?sh\0/.test(readProcFile(pid, 'cmdline')) && !isInSignalMask('SigCgt', pid, signal)
  const children = isShellWithoutTrap ? all.filter(other => Number(statusOf(other, 'PPid')) === pid) : []
  return children.length > 0 ? children.flatMap(child => belowShells(child, all, signal)) : [pid]
}

/** Returns the mount points in which the process has files open for writing (proc_pid_fdinfo(5)). */
function writtenMounts(pid: number): string[] {
  const ids = new Set(
    (readIfPossible(() => readdirSync(`/proc/${pid}/fdinfo`)) ?? [])
      .map(descriptor => readProcFile(pid, `fdinfo/${descriptor}`))
      .flatMap(info => (/[12]$/.test(fieldOf(info, 'flags')) ? fieldOf(info, 'mnt_id') : [])),
  )
  const mounts = readProcFile(pid, 'mountinfo').split('\n')
  return mounts.flatMap(line => {
    const [id, , , , mountPoint] = line.split(' ')
    return id !== undefined && mountPoint !== undefined && ids.has(id) ? mountPoint : []
  })
}
