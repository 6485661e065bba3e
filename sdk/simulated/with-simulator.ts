// The simulator that belongs to this command.
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { PreflightFailed } from '../../chaos/runner/preflight.ts'
import { UsageError } from '../errors.ts'
import { Simulator } from './simulator.ts'

/** Only a bundle can simulate. A command that runs from source is newer than the one in dist/. */
export function simulatorScript(here = import.meta.dirname): string {
  if (basename(here) === 'dist' && existsSync(join(here, 'sim.js'))) return join(here, 'sim.js')
  throw new UsageError('the simulator is older than the source', 'run `npm run build`')
}

/** Stops the simulator afterwards. @throws UsageError with the reason when a run cannot begin */
export async function withSimulator<T>(use: (simulator: Simulator) => Promise<T>): Promise<T> {
  const simulator = new Simulator(simulatorScript())
  try {
    return await use(simulator)
  } catch (error) {
    if (!(error instanceof PreflightFailed)) throw error
    throw new UsageError(error.message, 'correct the experiment, or run it without --simulated')
  } finally {
    simulator.stop()
  }
}
