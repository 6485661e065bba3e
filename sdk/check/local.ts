// Runs all checks of this machine for `trellis check`, as cluster.ts does for a cluster.
import { findObstacle } from '../../local/network/support.ts'
import { kernelRows } from './kernel.ts'
import { machineFacts, machineRows } from './machine.ts'
import { presetRows } from './presets.ts'
import type { CheckRow } from './row.ts'
import { tracerRows, whyNoTracing } from './tracer.ts'

export async function localRows(env: NodeJS.ProcessEnv): Promise<CheckRow[]> {
  const machine = machineRows(await machineFacts(env))
  const engine = await (await import('./engine.ts')).engineRow(env)
  const obstacle = await findObstacle()
  const kernel = await kernelRows(obstacle)
  return [...machine, ...kernel, ...tracerRows(whyNoTracing(env)), engine, ...presetRows(env, obstacle)]
}
