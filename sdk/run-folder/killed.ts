// Describes a run whose process has ended before its verdict.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { z } from 'zod'
import type { Verdict } from '../../api/results/verdict.ts'
import { verdictWithoutRecord } from '../run.ts'
import { runFiles } from './files.ts'

const KILLED = 'its process ended before the verdict'

const experimentSchema = z.object({
  kind: z.literal('ChaosExperiment'),
  metadata: z.object({ name: z.string() }),
  spec: z.object({ testnet: z.string() }),
})

/**
 * Returns what can be said of the run without its journal. `soFar` is the last verdict of a soak test. Returns
 * undefined if the folder is not that of a run.
 */
export function verdictOfKilled(folder: string, soFar: Verdict | undefined): Verdict | undefined {
  if (soFar?.soak) return { ...soFar, reason: `${KILLED}; ${soFar.reason}`, soak: { ...soFar.soak, isRunning: false } }
  try {
    const experiment = experimentSchema.parse(parse(readFileSync(join(folder, runFiles.experiment), 'utf8')))
    return verdictWithoutRecord(experiment, { result: 'inconclusive', reason: KILLED })
  } catch {
    return undefined
  }
}
