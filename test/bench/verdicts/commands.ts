// Runs the command so that nothing stays behind, whether it hangs or the benchmark is interrupted.
import { constants } from 'node:os'
import type { CommandLine, Outcome } from '../../local/command-line.ts'

/** The time for an interrupted run to lift its faults and write its record. */
const GRACE_MS = 20_000

/** Calls `work` with a signal that SIGINT and SIGTERM abort. After those, the process exits once `work` has cleaned up. */
export async function untilInterrupted<T>(work: (stop: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController()
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
  const interrupt = (name: (typeof signals)[number]): void => controller.abort(name)
  for (const name of signals) process.on(name, interrupt)
  try {
    return await work(controller.signal)
  } finally {
    for (const name of signals) process.off(name, interrupt)
    if (controller.signal.aborted)
      process.exit(128 + constants.signals[controller.signal.reason as (typeof signals)[number]])
  }
}

/** Runs the command to its end. When `stop` aborts, it is interrupted, and killed if that does not end it. */
export async function runUntil(cli: CommandLine, args: readonly string[], stop: AbortSignal): Promise<Outcome> {
  stop.throwIfAborted()
  const { child, ended } = cli.startAlone(args)
  let timer: NodeJS.Timeout | undefined
  const interrupt = (): void => {
    child.kill('SIGINT')
    timer = setTimeout(() => child.kill('SIGKILL'), GRACE_MS)
  }
  stop.addEventListener('abort', interrupt)
  try {
    return await ended
  } finally {
    stop.removeEventListener('abort', interrupt)
    clearTimeout(timer)
  }
}

/** Starts the testnet of this YAML in the background, with enough time for a busy machine. @throws Error with what the command wrote when it fails */
export async function upUntil(cli: CommandLine, yaml: string, stop: AbortSignal): Promise<void> {
  const { code, stderr } = await runUntil(
    cli,
    ['up', cli.file('testnet.yaml', yaml), '--detach', '--timeout', '180'],
    stop,
  )
  if (code !== 0) throw new Error(`trellis up ended with ${code}:\n${stderr}`)
}
