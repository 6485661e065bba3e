// *Maintenance* is what the fault `restart` does to a node while it is stopped: it changes files and runs commands
// (docs/guides/experiments.md). The runner sends the node's sidecar an *order* for that, and later reads its report.
import { z } from 'zod'
import { clientPath, clientText } from '../client/exec.ts'
import { MAX_OUTPUT_CHARS } from '../experiment/commands.ts'

const MAX_FILE_CHARS = 65_536
/** The placeholders that a sidecar can fill by itself, besides `port.NAME`. */
export const maintenancePlaceholders = ['home', 'host', 'name', 'chain'] as const

export const maintenanceFields = {
  run: z
    .array(z.array(clientText).min(1).max(64))
    .min(1)
    .max(16)
    .optional()
    .describe(
      "Commands that run in order in the folder of each stopped node, as those of `exec.prepare` do. They find the client's program by its name, and may contain `{home}`, `{host}`, `{name}`, `{chain}` and `{port.NAME}`. If one fails, the run is inconclusive.",
    ),
  files: z
    .record(clientPath, z.union([z.string().max(MAX_FILE_CHARS), z.record(z.string().max(256), z.unknown())]))
    .optional()
    .describe(
      'Files to change before the commands run, as in `client.files`: the whole text, or fields of a TOML, JSON, YAML or .conf file. They stay changed at later starts.',
    ),
}

const maintenanceSchema = z.strictObject({ ...maintenanceFields, timeoutMs: z.number().positive() })
export type Maintenance = z.infer<typeof maintenanceSchema>

/** The body of PUT /v1/maintenance/:id. The node's next process carries it out, unless it starts after `endsAt`. */
export const maintenanceOrderSchema = maintenanceSchema.extend({ id: z.string().min(1).max(253), endsAt: z.number() })
export type MaintenanceOrder = z.infer<typeof maintenanceOrderSchema>

/** What became of an order. */
export const maintenanceReportSchema = z.object({
  startedAt: z.number(),
  /** This is null while the order is being carried out. */
  endedAt: z.number().nullable(),
  /** The exit code of the last command that ran, or 0 if none ran. It is absent when there is a `problem`. */
  exitCode: z.int().optional(),
  problem: z.string().max(MAX_OUTPUT_CHARS).optional(),
  /** Each command with the end of its output, without keys. */
  output: z.string().max(MAX_OUTPUT_CHARS),
})
export type MaintenanceReport = z.infer<typeof maintenanceReportSchema>
