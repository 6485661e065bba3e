// Finds the network namespace of a pod in /proc, without the help of the container runtime: the kubelet names the
// cgroup of each pod after its uid. It needs the machine's process namespace and the capability SYS_PTRACE.

import { closeSync, fstatSync, openSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { required } from '../../foundation/required.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { readDeviceAddresses } from '../../runtime/network/kernel.ts'
import type { Device } from '../../runtime/network/traffic-control/tc-commands.ts'

/** The result of a walk through /proc is reused for this long, because the requests for all pods come together. */
const WALK_LASTS_MS = 1_000
/** The position of `starttime` among the fields after the command's name (proc_pid_stat(5)). */
const START_TIME_FIELD = 19

/** An open network namespace. It stays the same namespace even if the pids of its processes are reused. */
export interface PodNetwork {
  /** The file for `nsenter`. */
  readonly file: string
  readonly address: string
  /** The device that has this address. */
  readonly device: Device
  /** Returns whether the pod's oldest process still runs in this namespace. */
  isCurrent(): boolean
  close(): void
}

/** Returns the uids of the pods in the text of /proc/PID/cgroup. The systemd driver writes them with underscores. */
export const podUidsIn = (cgroups: string): Set<string> =>
  new Set(
    cgroups
      .matchAll(/pod([0-9a-f]{8}(?:[-_][0-9a-f]{4}){3}[-_][0-9a-f]{12})/g)
      .map(([, uid]) => required(uid, 'the uid in a cgroup').replaceAll('_', '-')),
  )

/** Returns the result of a read from /proc, or undefined if the process has ended or may not be inspected. */
export function readIfPossible<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

const textOf = (pid: string, file: string): string =>
  readIfPossible(() => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? ''
const namespaceOf = (pid: string): number | undefined => readIfPossible(() => statSync(`/proc/${pid}/ns/net`).ino)
/** Returns when the process started, in clock ticks since the boot, or NaN if it has ended. */
function startOf(pid: string): number {
  const afterName = textOf(pid, 'stat').replace(/^.*\) /s, '')
  return Number(afterName.split(' ')[START_TIME_FIELD])
}

/** The result of the last walk through /proc: when it was made, and the pids by the uid of their pod. */
let walked: { readonly at: number; readonly pids: ReadonlyMap<string, readonly string[]> } | undefined

/** Returns the processes of the pod, the oldest first. */
function processesOf(uid: string): string[] {
  if (!walked?.pids.has(uid) || performance.now() - walked.at > WALK_LASTS_MS) {
    const pids = new Map<string, string[]>()
    for (const pid of readdirSync('/proc').filter(name => /^\d+$/.test(name)))
      for (const pod of podUidsIn(textOf(pid, 'cgroup'))) pids.getOrInsert(pod, []).push(pid)
    walked = { at: performance.now(), pids }
  }
  const started = (walked.pids.get(uid) ?? []).map(pid => ({ pid, at: startOf(pid) }))
  return started
    .flatMap(each => (Number.isNaN(each.at) ? [] : each))
    .sort((a, b) => a.at - b.at || Number(a.pid) - Number(b.pid))
    .map(({ pid }) => pid)
}

/**
 * Returns the present processes of a container, the oldest first. Runtimes name a container's cgroup after its id.
 * CRI-O's monitor, conmon, has a cgroup with the same id, which is left out.
 */
export function containerProcesses(uid: string, containerId: string): number[] {
  const id = /[0-9a-f]{64}$/.exec(containerId)?.[0]
  if (!id) return []
  walked = undefined
  const cgroup = new RegExp(`(?<!conmon-)${id}`)
  return processesOf(uid).flatMap(pid => (cgroup.test(textOf(pid, 'cgroup')) ? Number(pid) : []))
}

/**
 * Opens the namespace of the pod's processes that has the pod's address. Some runtimes have helpers in the pod's cgroup
 * that run in the network of the machine. @throws HttpError, KernelRefused
 */
export async function openPodNetwork(uid: string, address: string): Promise<PodNetwork> {
  const tried = new Set([namespaceOf('1'), namespaceOf('self')])
  for (const pid of processesOf(uid)) {
    const descriptor = readIfPossible(() => openSync(`/proc/${pid}/ns/net`, 'r'))
    if (descriptor === undefined) continue
    const { ino } = fstatSync(descriptor)
    const file = `/proc/${process.pid}/fd/${descriptor}`
    let device: Device | undefined
    try {
      // The pid may have passed to another process since the walk.
      if (tried.has(ino) || !podUidsIn(textOf(pid, 'cgroup')).has(uid)) continue
      tried.add(ino)
      device = (await readDeviceAddresses(file)).find(own => own.address === address)?.device
      if (device)
        return { file, address, device, isCurrent: () => namespaceOf(pid) === ino, close: () => closeSync(descriptor) }
    } finally {
      if (!device) closeSync(descriptor)
    }
  }
  const reason = 'the pod is starting or ending, or its runtime is a sandbox with a kernel of its own'
  throw new HttpError('unavailable', `no process of the pod has its address: ${reason}`)
}
