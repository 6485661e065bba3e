// Copies the output of a container from its engine into the log file of its node.
import { appendFileSync } from 'node:fs'
import { PassThrough } from 'node:stream'
import { finished } from 'node:stream/promises'
import { withoutControls } from '../../foundation/text/printable.ts'
import { OutputLines } from '../../runtime/supervisor/output-lines.ts'
import { appendToLog, boundLog } from '../state/log-file.ts'
import { type Engine, engineMessage } from './engine.ts'

interface LogOptions {
  readonly isSupervised?: boolean
  readonly tail?: number
  /**
   * The time of the first line to copy, in seconds by the engine's clock. The default is the container's last exit.
   */
  readonly since?: number | undefined
  readonly signal: AbortSignal
  /** Returns the function that also gets the lines of one output stream. */
  readonly lineReader?: () => (line: string) => void
}

/**
 * Copies the lines of the container's present start, and resolves when the container has ended or the signal aborts.
 * Never rejects. A node supervisor puts the time on its own lines. Other lines get the time of their arrival, so `tail`
 * should limit the older ones.
 */
export async function copyContainerLog(
  { docker }: Engine,
  id: string,
  path: string,
  { isSupervised = false, tail, since, signal, lineReader }: LogOptions,
): Promise<void> {
  const write = (text: string): void => {
    try {
      boundLog(path)
      appendFileSync(path, text, { mode: 0o600 })
    } catch {
      // The disk is full, or the testnet's folder is gone.
    }
  }
  const sink = (): PassThrough => {
    const lines = new OutputLines({ name: undefined, write, onLine: lineReader?.() ?? (() => {}) })
    return new PassThrough({ encoding: 'utf8' }).on('data', isSupervised ? write : text => lines.take(text))
  }
  try {
    const container = docker.getContainer(id)
    const { Config, State } = await container.inspect()
    // An engine may record a start time that is later than the first line. So the copy begins at the previous exit.
    const endedAt = Date.parse(State.Running ? State.FinishedAt : '')
    const range = { since: since ?? (endedAt > 0 ? endedAt / 1_000 : 0), ...(tail !== undefined && { tail }) }
    const output = await container.logs({ follow: true, stdout: true, stderr: true, abortSignal: signal, ...range })
    if (Config.Tty) output.pipe(sink())
    else docker.modem.demuxStream(output, sink(), sink())
    await finished(output)
  } catch (error) {
    if (!signal.aborted) appendToLog(path, Date.now(), `the container's log cannot be read: ${engineMessage(error)}`)
  }
}

/** Returns the last `count` lines that a container has printed, without empty ones. */
export async function lastPrintedLines({ docker }: Engine, id: string, count: number): Promise<string[]> {
  const log = await docker.getContainer(id).logs({ stdout: true, stderr: true, tail: count })
  // The engine begins each line with a header of eight bytes.
  const text = withoutControls(`${log}`.replace(/.\0\0\0..../gs, ''))
  return text.split('\n').filter(Boolean)
}
