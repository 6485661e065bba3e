// Reads the CPU time and the memory of a process from /proc. Outside Linux the values are NaN, which the tables show as
// a dash.
import { readFile } from 'node:fs/promises'

/** Clock ticks a second in /proc/PID/stat; fixed for user space on every Linux that Node runs on. */
const ticksPerSecond = 100

/** Seconds of processor time since the process started, user and system, all threads. */
export async function cpuSeconds(pid: number | undefined): Promise<number> {
  const text = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '')
  // The command's name may hold spaces and parentheses; the fields begin after its last parenthesis.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond
}

export interface Memory {
  /** This is the resident set, in MiB. */
  readonly resident: number
  /** This is the part that is not backed by files, and so is not shared between nodes, in MiB. */
  readonly anonymous: number
}

export async function memory(pid: number | undefined): Promise<Memory> {
  const text = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '')
  const mebibytes = (field: string): number => Number(new RegExp(`${field}:\\s+(\\d+)`).exec(text)?.[1]) / 1_024
  return { resident: mebibytes('VmRSS'), anonymous: mebibytes('RssAnon') }
}

/** Resident memory, of which pages that several processes share count in equal parts. */
export async function proportionalMiB(pid: number): Promise<number> {
  const text = await readFile(`/proc/${pid}/smaps_rollup`, 'utf8').catch(() => '')
  return Number(/^Pss:\s+(\d+)/m.exec(text)?.[1]) / 1_024
}
