// Helpers for the node supervisor in a pod or a container: the termination log, the watch for out-of-memory kills,
// small state files in the node's folder, and the forwarding of the node's output.

import type { ChildProcess } from 'node:child_process'
import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { type AddressWait, addressWaitSchema, otherCommandSchema } from '../../api/cluster/pod-supervisor.ts'
import { HOST_FOLDER, PORTABLE_HOST_FILES } from '../../api/configs/host-folder.ts'
import { MACHINE_SHORT, MEMORY_EXIT_CODES } from '../../api/control/out-of-memory.ts'
import { asWritten } from '../../api/observing/log-line.ts'
import { clientReportSchema, exitSchema, LAST_WORDS_LINES } from '../../api/observing/node-exit.ts'
import { OutputTail } from '../../foundation/text/output-tail.ts'
import { Log } from '../observe/log.ts'
import { isLimitOutOfReach, oomKills, readMemory, wasKilledBelowLimit } from './memory.ts'

/** A kubelet copies up to 4,096 bytes of this file into the status of the pod. */
const TERMINATION_LOG = '/dev/termination-log'
const MEMORY_POLL_MS = 500
/**
 * The output of an ended node is read only for this long, because a process that has escaped from the node may keep it
 * open.
 */
const DRAINS_WITHIN_MS = 1_000

/** Returns the result, or undefined after an error. */
function attempt<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}

/** Replaces the text of the termination log, which exists only in a pod. */
const writeTerminationLog = (text: string): void =>
  attempt(() => {
    truncateSync(TERMINATION_LOG)
    writeFileSync(TERMINATION_LOG, text)
  })

/**
 * Writes to the termination log. If that is empty after an error, the kubelet quotes the end of the container's log
 * instead.
 */
export const terminationLog = new Log({ write: writeTerminationLog })

/**
 * Ends the container as soon as the kernel has killed any of its processes for memory, as Kubernetes does with cgroup
 * v2. So the end of the container is the only way in which such a kill is reported. `check` looks immediately.
 */
export function watchMemory() {
  const killsBefore = oomKills()
  let wasShort = false
  function check(): void {
    if (oomKills() <= killsBefore) return
    process.exit(wasKilledBelowLimit(readMemory()) ? MEMORY_EXIT_CODES.machineShort : MEMORY_EXIT_CODES.atLimit)
  }
  const timer = setInterval(() => {
    check()
    const isShort = isLimitOutOfReach(readMemory())
    if (isShort !== wasShort) writeTerminationLog(isShort ? MACHINE_SHORT : '')
    wasShort = isShort
  }, MEMORY_POLL_MS)
  return { check, stop: () => clearInterval(timer) }
}

/**
 * Deletes what was written to a mount after this time. It spares the mounts below, and what the user of this process
 * may not delete.
 */
export function emptyMount(folder: string, since: number): void {
  for (const name of attempt(() => readdirSync(folder)) ?? [])
    attempt(() => {
      const path = join(folder, name)
      const stats = lstatSync(path)
      if (stats.dev !== lstatSync(folder).dev) return
      if (stats.isDirectory()) emptyMount(path, since)
      if (stats.ctimeMs >= since) (stats.isDirectory() ? rmdirSync : rmSync)(path)
    })
}

/** Remembers until when a kill lasts, because another image or Kubernetes may replace the container meanwhile. */
export const killFile = (dataDir: string) => valueFile(dataDir, 'killed-until', z.number())

/** Remembers the exits of a one-off task that has succeeded, so that it does not run again on the same chain. */
export const finishedTaskFile = (dataDir: string) =>
  valueFile(dataDir, PORTABLE_HOST_FILES.finishedTask, z.array(exitSchema))

/** Remembers the command of another build of the client, so that the next container runs that build too. */
export const otherCommandFile = (dataDir: string) => valueFile(dataDir, 'other-command', otherCommandSchema)

/** Tells the node supervisor that its node waits for DNS, because the node serves no requests before it has started. */
export const addressWaitFile = (dataDir: string) => valueFile<AddressWait>(dataDir, 'address-wait', addressWaitSchema)

/** Tells the node supervisor of a built-in node how its execution client has ended, also on one machine. */
export const clientReportFile = (dataDir: string) => valueFile(dataDir, 'client-report', clientReportSchema)

function valueFile<T>(dataDir: string, name: string, schema: z.ZodType<T>) {
  const path = join(dataDir, HOST_FOLDER, name)
  return {
    read: (): T | undefined => attempt(() => schema.parse(JSON.parse(readFileSync(path, 'utf8')))),
    write: (value: T): void =>
      attempt(() => {
        mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
        writeFileSync(path, JSON.stringify(value))
      }),
    remove: (): void => attempt(() => rmSync(path)),
  }
}

/** Passes the output of a process on to the container's log. Returns the function that gives its last lines. */
export function passOutputOn(child: ChildProcess): () => string[] {
  const tail = new OutputTail()
  for (const name of ['stdout', 'stderr'] as const)
    child[name]?.on('data', chunk => tail.add(String(chunk))).pipe(process[name])
  child.once('exit', () => {
    setTimeout(() => {
      for (const stream of [child.stdout, child.stderr]) stream?.unpipe().destroy()
    }, DRAINS_WITHIN_MS)
  })
  return () => {
    if (/[^\n]$/.test(tail.text)) process.stdout.write('\n')
    return lastLinesOf(tail)
  }
}

/** Returns the lines in which the reason of a crash is searched. */
export const lastLinesOf = ({ text }: OutputTail): string[] =>
  asWritten(text.match(/[^\n]+/g)?.slice(-LAST_WORDS_LINES) ?? [])
