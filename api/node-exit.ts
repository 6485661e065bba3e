// The end of a node's process that no fault and no person asked for, in the program's own words.
import { z } from 'zod'
import { endText } from '../foundation/process-end.ts'
import { truncated } from '../foundation/truncated.ts'
import { lastWords, readLogLine } from './log-line.ts'

const MAX_REASON_CHARS = 400

export const exitSchema = z.object({
  /** Milliseconds since the epoch. */
  at: z.number().min(0),
  /** The exit code of the client, where a sidecar runs one; null when a signal ended it or it could not be started. */
  code: z.int().nullable(),
  /** Continues a sentence that begins with the node: `ended with exit code 2: panic: wrong app hash`. */
  reason: z.string().overwrite(all => truncated(all, MAX_REASON_CHARS)),
})

/** The field `exit` of the log line with which a sidecar ends (clients/sidecar/exit.ts). */
const clientExitSchema = exitSchema.omit({ at: true })
export type ExitCause = z.infer<typeof clientExitSchema>

/** Explains an end from the last lines that the process wrote. For a sidecar it returns how the client ended. */
export function explainExit(code: number | null, signal: string | null, lines: readonly string[]): ExitCause {
  const logged = lines.flatMap(line => readLogLine(line) ?? [])
  const ofClient = clientExitSchema.safeParse(logged.findLast(({ fields }) => fields.exit)?.fields.exit)
  if (ofClient.success) return ofClient.data
  // A process that was killed had no time to say why, and its last error is about something else.
  if (signal) return { code: null, reason: endText(null, signal, '') }
  const isExplained = logged.some(({ level }) => level === 'error') || readLogLine(lines.at(-1) ?? '') !== undefined
  return { code, reason: endText(code, null, isExplained ? lastWords(lines)!.split('\n')[0]! : lines.join('\n')) }
}
