// Describes the exit of a node's process: who asked for it, which signals it got, how long it took, and its last words.
// The last words are the lines of its output that say why it ended.

import { z } from 'zod'
import { GoCrash } from '../../foundation/process/go-crash.ts'
import { endText, withoutUsage } from '../../foundation/process/process-end.ts'
import { required } from '../../foundation/required.ts'
import { span } from '../../foundation/text/format.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import { lastWords, readJsonLogLine } from './json-log.ts'

const MAX_REASON_CHARS = 400
const MAX_OUTPUT = { lines: 5, chars: 500 }
/** Shells and the JVM end with 128 plus the number of the signal, and some programs treat SIGTERM like SIGINT. */
const CLEAN_ENDS = new Set([0, 130, 143, 'SIGINT', 'SIGTERM'])
/** The signals with which a client can be asked to shut down. */
export const stopSignals = ['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const

export const exitSchema = z.object({
  /** When the process ended, in milliseconds since the epoch. */
  at: z.number().min(0),
  /**
   * The name of the process in `exec.processes`. It is absent for all processes of the node together, and for the main
   * process unless that ended alone.
   */
  process: z.string().max(63).optional(),
  /** Who asked Trellis to end the process. It is absent if the exit was not requested. */
  askedBy: z.enum(['experiment', 'user', 'trellis']).optional(),
  /**
   * The process ended by itself while a fault kept it from reaching another process of its node. The sidecar starts it
   * again.
   */
  isConsequence: z.literal(true).optional(),
  /** A client was ended because its sidecar or its tracer had failed. */
  isDefect: z.literal(true).optional(),
  /**
   * The process was killed for lack of memory, but not because of its own limit. So the exit counts as an interruption
   * of the run (api/control/out-of-memory.ts).
   */
  isOfMachine: z.literal(true).optional(),
  /** The signals that Trellis sent to it, in order. */
  sent: z
    .array(z.enum([...stopSignals, 'SIGKILL']))
    .max(2)
    .optional(),
  /** The time from the first of those signals until the exit, in milliseconds. */
  tookMs: z.number().min(0).optional(),
  /**
   * The exit code of the client, where a sidecar runs one. The field is null when a signal ended it or it could not be
   * started.
   */
  code: z.int().nullable(),
  /**
   * This field is present when `exec.cleanExitCodes` lists the code, or the code is 1 and the client had not answered
   * yet.
   */
  hasCleanCode: z.literal(true).optional(),
  /** The signal that ended it. */
  signal: z.string().max(16).optional(),
  /**
   * The reason continues a sentence that begins with the node's name, as in `ended with exit code 2: panic: wrong app
   * hash`.
   */
  reason: z.string().overwrite(all => truncated(all, MAX_REASON_CHARS)),
  /** The last lines that it wrote. */
  output: z.string().max(MAX_OUTPUT.chars).optional(),
})
export type ProcessExit = z.infer<typeof exitSchema>

/**
 * Tells whether a process ended without a request, or failed in a shutdown: it ended with an error, or had to be
 * killed.
 */
export const isCrash = (exit: ProcessExit): boolean =>
  (exit.askedBy === undefined && !exit.isConsequence) || hasFailedToStop(exit)

/**
 * Returns whether LeakSanitizer has replaced the exit code of a traced process. It is then unknown whether the shutdown
 * was clean.
 */
export const isMaskedByLeakCheck = ({ askedBy, sent, output = '' }: ProcessExit): boolean =>
  askedBy !== undefined && !sent?.includes('SIGKILL') && output.includes('LeakSanitizer does not work under ptrace')

/**
 * Returns the signal that asked the process to shut down. Returns undefined when it was only killed, or got no signal.
 */
export const stopSignalOf = ({ sent }: Pick<ProcessExit, 'sent'>) => sent?.find(signal => signal !== 'SIGKILL')

/** Returns whether a process that was asked to shut down had to be killed, or ended with an error. */
function hasFailedToStop({ sent = [], code, signal, hasCleanCode }: Omit<ProcessExit, 'reason'>): boolean {
  const asked = stopSignalOf({ sent })
  const isClean = hasCleanCode || signal === asked || CLEAN_ENDS.has(signal ?? code ?? '')
  return asked !== undefined && (sent.includes('SIGKILL') || !isClean)
}

/** Returns the crashes in the record of a run or of a node. */
export const crashesOf = <Exit extends ProcessExit>({ exits = [] }: { readonly exits?: readonly Exit[] | undefined }) =>
  exits.filter(isCrash)

/** What a supervisor has observed of an exit. `describeExit` turns it into a `ProcessExit`. */
interface ObservedExit
  extends Pick<ProcessExit, 'at' | 'process' | 'sent' | 'tookMs' | 'code' | 'hasCleanCode' | 'isDefect'> {
  readonly signal: string | null
  /** The last part of the process's output. */
  readonly output: string
  /** The text from which its last words are taken, if not `output`. */
  readonly words?: string
  /** The name of the setting that limits the shutdown, such as `client.exec.stopTimeout`. The reason quotes it. */
  readonly limit?: string
}

/** Returns the `ProcessExit` for the record. Its reason quotes the last words unless the process ended as requested. */
export function describeExit({
  output,
  words = output,
  limit,
  sent = [],
  tookMs = 0,
  ...end
}: ObservedExit): ProcessExit {
  const facts = { ...end, signal: end.signal ?? undefined, ...(sent.length > 0 && { sent, tookMs }) }
  const how = endText(end.code, end.signal, sent.length === 0 || hasFailedToStop(facts) ? words : '')
  const asked = stopSignalOf({ sent })
  let story = how
  if (asked && sent.includes('SIGKILL')) {
    const limitNote = limit ? ` (\`${limit}\`)` : ''
    story = `still ran ${span(tookMs)} after ${asked}${limitNote}, and ${endText(null, 'SIGKILL', words)}`
  } else if (asked) story = `got ${asked}, and ${span(tookMs)} later ${how}`
  const last = withoutUsage(output.trimEnd().split('\n')).slice(-MAX_OUTPUT.lines).join('\n').slice(-MAX_OUTPUT.chars)
  const reason = truncated(`${end.process ? `process ${end.process} ` : ''}${story}`, MAX_REASON_CHARS)
  return { ...facts, reason, ...(last !== '' && { output: last.toWellFormed() }) }
}

/** Returns the interval from the first signal to the exit, in epoch milliseconds. It is empty if no signal was sent. */
export const shutdownOf = ({ at, tookMs = 0 }: Pick<ProcessExit, 'at' | 'tookMs'>) => ({
  from: at - tookMs,
  to: at,
})

/** A request to end a node. `at` is the time of its first signal. */
export interface EndRequest extends Pick<ProcessExit, 'at' | 'sent'> {
  readonly askedBy: NonNullable<ProcessExit['askedBy']>
}

/** Returns the signals of a request, and the time from the first until the end. */
export const signalsOf = (request: EndRequest | undefined, endedAt: number) =>
  request && { sent: request.sent, tookMs: Math.round(Math.max(0, endedAt - request.at)) }

/** How the processes of a client ended. `error` gives the cause, and is absent after a requested stop. */
export const clientReportSchema = z.object({ error: z.string().optional(), exits: z.array(exitSchema) })
export type ClientReport = z.infer<typeof clientReportSchema>

/** The reason for a crash is looked for in this many last lines of the log. */
export const LAST_WORDS_LINES = 50
/** Go ends with this exit code after a panic or a fatal error. */
const GO_CRASH_CODE = 2
/** The stacks of a thousand goroutines fit into this many lines. */
const GO_CRASH_LINES = 20_000

/** Returns how many last lines of a container's log `lastOutputOf` needs after an exit with this code. */
export const linesToRead = (code: number): number => (code === GO_CRASH_CODE ? GO_CRASH_LINES : LAST_WORDS_LINES)

/** Returns what `describeExit` needs of the last lines of a container's log. */
export function lastOutputOf(lines: readonly string[]): Pick<ObservedExit, 'output' | 'words'> {
  const crash = new GoCrash()
  for (const line of lines) crash.read(line)
  const output = lines.slice(-LAST_WORDS_LINES).join('\n')
  return { output, words: crash.before(output) }
}

/** Returns the log line that reports a node's exit. */
export const exitLine = (node: string, { reason }: ProcessExit, askedBy?: EndRequest['askedBy']): string =>
  `${node} ${reason}${askedBy ? ` (the ${askedBy} had asked for its end)` : ''}`

/**
 * Returns the exits of a client's processes if its sidecar has reported them. Otherwise returns one exit for the node's
 * own process, with a reason that it takes from `lines`, the end of the node's log.
 */
export function readExits(
  {
    client,
    ...end
  }: Pick<ObservedExit, 'at' | 'code' | 'signal' | 'isDefect'> & { readonly client?: ClientReport | undefined },
  lines: readonly string[],
  request?: EndRequest,
): ProcessExit[] {
  // A client with an error had ended before the request came.
  const asked = request && !client?.error && { askedBy: request.askedBy }
  if (client?.exits.length) return client.exits.map(exit => ({ ...asked, ...exit }))
  const logged = lines.flatMap(line => readJsonLogLine(line) ?? [])
  const output = lines.join('\n')
  const isExplained = logged.some(({ level }) => level === 'error') || readJsonLogLine(lines.at(-1) ?? '') !== undefined
  // A process that was killed had no time to say why, and its last error is about something else.
  let words = output
  if (end.signal) words = ''
  else if (isExplained) words = required(lastWords(lines), 'the last words of the log').replace(/\n.*/s, '')
  return [{ ...asked, ...describeExit({ ...end, ...signalsOf(request, end.at), output, words }) }]
}

/** The default time for a clean shutdown. Kubernetes gives a pod the same time. */
export const USUAL_STOP_TIMEOUT_MS = 30_000

/** Returns whether a program has exited at least once, and never because of a request or a signal from Trellis. */
export const hasEndedByItself = (exits: readonly ProcessExit[]): boolean =>
  exits.length > 0 && exits.every(({ sent, askedBy }) => !sent && !askedBy)

/** Returns whether these are the exits of a finished one-off task: nothing stopped it, and its last try succeeded. */
export const hasFinishedTask = (exits: readonly ProcessExit[]): boolean =>
  hasEndedByItself(exits) && exits.at(-1)?.code === 0 && exits.every(({ code }) => code !== null)
