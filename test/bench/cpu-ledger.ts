// Divides the CPU time of a Linux machine between the processes that this one has started, and all other work.
import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { cpus } from 'node:os'

/** The unit of the times in /proc. */
const TICKS_PER_SECOND = 100
/**
 * This is the pid of the parent of the kernel's threads. They write files and carry packets for the benchmark, so they
 * do not count as other work.
 */
const KTHREADD = 2

export interface LedgerEntry {
  readonly pid: number
  /** Its command line when it was last seen, with spaces between the words. */
  readonly command: string
  /** The CPU time of all its threads, without that of its children. */
  readonly seconds: number
}

interface ProcessTimes {
  /** This key identifies the process. Unlike a pid, it is never used again. */
  readonly key: string
  readonly pid: number
  readonly parent: number
  readonly seconds: number
  /** The CPU time of the children that it has waited for. */
  readonly childSeconds: number
}

/** Counts from its construction until the last call of `update`. */
export class CpuLedger implements Disposable {
  /** The CPU time that started processes used between two updates before they ended. */
  shortLivedSeconds = 0
  /** The CPU time of all other work, also that of other containers and what a hypervisor has taken. */
  otherSeconds = 0
  /** A variable by which a started process is recognized after it has left its parent. */
  readonly #mark = `BENCH_${randomUUID().replaceAll('-', '')}`
  readonly #entries = new Map<string, LedgerEntry>()
  #last = readProcesses()
  #busySeconds = readBusySeconds()

  constructor() {
    process.env[this.#mark] = '1'
  }

  /** All started processes that an update has seen, also those that have ended since. */
  get entries(): readonly LedgerEntry[] {
    return [...this.#entries.values()]
  }

  /** Reads the times of all processes, and returns the started ones that still run. */
  update(): LedgerEntry[] {
    const last = this.#last
    const now = readProcesses()
    const busySeconds = readBusySeconds()
    const running: LedgerEntry[] = []
    let used = 0
    let reaped = 0
    for (const each of now.values()) {
      const { key, pid, seconds } = each
      const isStarted = this.#isStarted(each, now)
      if (!isStarted && pid !== process.pid && each.parent !== KTHREADD) continue
      const before = last.get(pid)?.key === key ? last.get(pid) : undefined
      used += seconds - (before?.seconds ?? 0)
      reaped += each.childSeconds - (before?.childSeconds ?? 0)
      if (!isStarted) continue
      // A process that is ending has no command line any more.
      const command = readProcFile(pid, 'cmdline').replaceAll('\0', ' ') || (this.#entries.get(key)?.command ?? '')
      this.#entries.set(key, { pid, command, seconds })
      running.push({ pid, command, seconds })
    }
    // When a child ends, its parent is credited with the child's whole time. Earlier updates have already counted a
    // part of that time.
    for (const { key, pid, seconds, childSeconds } of last.values())
      if (this.#entries.has(key) && now.get(pid)?.key !== key) reaped -= seconds + childSeconds
    this.shortLivedSeconds += Math.max(0, reaped)
    this.otherSeconds += busySeconds - this.#busySeconds - used - Math.max(0, reaped)
    this.#last = now
    this.#busySeconds = busySeconds
    return running
  }

  #isStarted({ key, pid, parent }: ProcessTimes, all: ReadonlyMap<number, ProcessTimes>): boolean {
    if (this.#last.get(pid)?.key === key) return this.#entries.has(key)
    const above = all.get(parent)
    if (parent === process.pid || (above && this.#isStarted(above, all))) return true
    return readProcFile(pid, 'environ').includes(this.#mark)
  }

  [Symbol.dispose](): void {
    delete process.env[this.#mark]
  }
}

/** Returns a counter of the time in which the cores were not idle. The kernel measures idle time, and only samples the rest. */
function readBusySeconds(): number {
  const [, , , , idle, waitingForDisk] = readFileSync('/proc/stat', 'utf8').split(/ +/, 6).map(Number)
  return (cpus().length * performance.now()) / 1_000 - (idle! + waitingForDisk!) / TICKS_PER_SECOND
}

function readProcesses(): Map<number, ProcessTimes> {
  const all = new Map<number, ProcessTimes>()
  for (const pid of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    const text = readProcFile(pid, 'stat')
    if (text === '') continue
    const afterName = text.slice(text.lastIndexOf(')') + 2).split(' ')
    // The numbers are those of proc_pid_stat(5).
    const field = (number: number): number => Number(afterName[number - 3])
    all.set(pid, {
      key: `${pid} ${field(22)}`,
      pid,
      parent: field(4),
      seconds: (field(14) + field(15)) / TICKS_PER_SECOND,
      childSeconds: (field(16) + field(17)) / TICKS_PER_SECOND,
    })
  }
  return all
}

/** Returns an empty text for a process that has ended, or that belongs to another user. */
function readProcFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8')
  } catch {
    return ''
  }
}
