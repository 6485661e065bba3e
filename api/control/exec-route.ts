// The protocol that runs a command (an `Exec`) over HTTP. The request, called the *order*, names the command. The
// response is a stream of *reports*, one line of JSON each: that the command has started, a piece of its output, its
// end, or a failure. The command is killed when the connection closes. runtime/http/exec-route.ts is the server, and
// chaos/target/remote-exec.ts is the client.
import { z } from 'zod'

export const EXEC_ROUTE = '/v1/exec'
/**
 * The server sends an empty report at this interval, so that the caller can tell a silent command from a lost machine.
 */
export const EXEC_HEARTBEAT_MS = 2_000
/** The limit of an order, of a report and of each kept output. */
export const MAX_EXEC_CHARS = 16 * 1_024 ** 2

const chars = z.int().positive().max(MAX_EXEC_CHARS)

export const execOrderSchema = z.object({
  words: z.array(z.string()).min(1),
  env: z.record(z.string(), z.string()).optional(),
  timeoutMs: z.number().positive().optional(),
  mergesOutput: z.boolean().optional(),
  maxChars: z.object({ stdout: chars, stderr: chars }).optional(),
})

const exit = z.object({ code: z.int().nullable(), signal: z.string().max(16).nullable() })

export const execReportSchema = z
  .object({
    started: z.boolean(),
    stdout: z.string(),
    end: z.object({ exit: exit.optional(), stderr: z.string() }),
    failure: z.string(),
  })
  .partial()
export type ExecReport = z.infer<typeof execReportSchema>
