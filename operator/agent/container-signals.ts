// Freezes and signals the container of a pod that others have made (ADR 120). No kernel ends a SIGSTOP, so each has a lease,
// which is in a file before the first signal.
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { constants } from 'node:os'
import { z } from 'zod'
import { threadStates } from '../../foundation/freeze.ts'
import { pause } from '../../foundation/pause.ts'
import { readProcFile } from '../../foundation/process-usage.ts'
import { sendSignal } from '../../foundation/signals.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { DEFAULT_MAX_LEASE_MS } from '../../runtime/network/limits.ts'
import type { ContainerOrder, ContainerReport } from '../../runtime/network/protocol.ts'
import { containerProcesses, readIfPossible } from './pod-network.ts'

const STOPPED_WITHIN_MS = 3_000
const POLL_MS = 10
const EXPIRE_EVERY_MS = 250

/** By the uid of the pod. `until` is a time of the machine's monotonic clock. */
const leasesSchema = z.array(z.tuple([z.string(), z.object({ id: z.string(), run: z.string(), until: z.number() })]))
const now = (): number => Number(process.hrtime.bigint()) / 1e6

export class ContainerSignals {
  readonly #file: string
  readonly #leases: Map<string, z.infer<typeof leasesSchema>[number][1]>
  readonly #timer = setInterval(() => this.#thawUntil(now()), EXPIRE_EVERY_MS).unref()
  #isClosed = false

  /** Continues the leases in the file. */
  constructor(file: string) {
    this.#file = file
    this.#leases = new Map(readIfPossible(() => leasesSchema.parse(JSON.parse(readFileSync(file, 'utf8')))))
  }

  /** The caller has checked that `run` may act on this container of the pod. @throws HttpError */
  async send(uid: string, run: string, { id, signal, leaseMs }: ContainerOrder): Promise<ContainerReport> {
    if (this.#isClosed) throw new HttpError('unavailable', 'the net agent is shutting down')
    const held = this.#leases.get(uid)
    if (held && held.run !== run) throw new HttpError('forbidden', 'another experiment has frozen this pod')
    if (held?.id !== id) this.thaw(uid, run)
    const pids = containerProcesses(uid, id)
    if (pids.length === 0) return { processes: 0, writesTo: [] }
    const report = { processes: pids.length, writesTo: [...new Set(pids.flatMap(writtenMounts))] }
    if (signal === 'SIGSTOP') {
      this.#leases.set(uid, { id, run, until: Number.POSITIVE_INFINITY })
      this.renew(uid, run, leaseMs)
      return { ...report, runningThreads: await this.#freeze(uid, id) }
    }
    const targets = signal === 'SIGKILL' ? pids : belowShells(pids[0]!, pids, signal)
    const receivers = targets.filter(pid => !discards(pid, signal))
    const sent = targets.map(pid => sendSignal(pid, signal))
    this.thaw(uid, run)
    if (!sent.includes(true)) throw new HttpError('forbidden', `the machine does not let the net agent send ${signal}`)
    return { ...report, receivers }
  }

  /** Returns whether the pod was still frozen for this run. */
  renew(uid: string, run: string, leaseMs: number): boolean {
    const held = this.#leases.get(uid)
    if (held?.run !== run) return false
    held.until = now() + Math.min(leaseMs, DEFAULT_MAX_LEASE_MS)
    this.#save()
    return true
  }

  /** Returns the same as `renew`. */
  thaw(uid: string, run: string): boolean {
    const held = this.#leases.get(uid)
    if (held?.run !== run) return false
    // Children go first, so that no parent finds one stopped.
    for (const pid of containerProcesses(uid, held.id).reverse()) sendSignal(pid, 'SIGCONT')
    this.#leases.delete(uid)
    try {
      this.#save()
    } catch {
      // A full disk must not keep the other containers frozen. The next agent only continues this one again.
    }
    return true
  }

  /** Continues all containers, because no other agent may follow this one. */
  close(): void {
    this.#isClosed = true
    clearInterval(this.#timer)
    this.#thawUntil(Number.POSITIVE_INFINITY)
  }

  #thawUntil(time: number): void {
    for (const [uid, { run, until }] of this.#leases) if (until <= time) this.thaw(uid, run)
  }

  /** Returns how many threads did not stop. A process may start another until it stops, so two rounds must agree. */
  async #freeze(uid: string, id: string): Promise<number> {
    const deadline = now() + STOPPED_WITHIN_MS
    for (let wasStill = false; this.#leases.has(uid); ) {
      const pids = containerProcesses(uid, id)
      for (const pid of pids) sendSignal(pid, 'SIGSTOP')
      await pause(POLL_MS)
      const running = pids.flatMap(threadStates).filter(state => state === 'R' || state === 'S').length
      if (running === 0 ? wasStill : now() > deadline) return running
      wasStill = running === 0
    }
    throw new HttpError('unavailable', 'the lease ended before the container had stopped')
  }

  #save(): void {
    writeFileSync(`${this.#file}.new`, JSON.stringify([...this.#leases]), { mode: 0o600 })
    renameSync(`${this.#file}.new`, this.#file)
  }
}

const fieldOf = (text: string, name: string): string => new RegExp(`^${name}:\\s*(\\S+)`, 'm').exec(text)?.[1] ?? '0'
const statusOf = (pid: number, name: string): string => fieldOf(readProcFile(pid, 'status'), name)
const isIn = (mask: 'SigCgt' | 'SigBlk', pid: number, signal: NodeJS.Signals): boolean =>
  ((BigInt(`0x${statusOf(pid, mask)}`) >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n

/**
 * Tells whether the kernel discards the signal, which it does for the first process of a namespace that does not expect it
 * (pid_namespaces(7)). While a process waits in sigtimedwait, as tini does, its status does not show what it has blocked.
 */
export const discards = (pid: number, signal: NodeJS.Signals): boolean =>
  signal !== 'SIGKILL' &&
  /^NSpid:.*\s1$/m.test(readProcFile(pid, 'status')) &&
  !isIn('SigCgt', pid, signal) &&
  !isIn('SigBlk', pid, signal) &&
  !readProcFile(pid, 'wchan').includes('sigtimedwait')

/** Returns the process, or its children if it is a shell without a trap, which would not pass the signal on. */
function belowShells(pid: number, all: readonly number[], signal: NodeJS.Signals): number[] {
  const isDeaf = /^([^\0]*\/)?(a|ba|da)?sh\0/.test(readProcFile(pid, 'cmdline')) && !isIn('SigCgt', pid, signal)
  const children = isDeaf ? all.filter(other => Number(statusOf(other, 'PPid')) === pid) : []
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
  return mounts.map(line => line.split(' ')).flatMap(fields => (ids.has(fields[0]!) ? fields[4]! : []))
}
