// Connects to the engine in which a testnet was started. A later command may have another DOCKER_HOST or Docker context
// than `up` had.

import { LocalError } from '../errors.ts'
import type { TestnetRecord } from '../state/record.ts'
import { recordedEngine } from '../state/record.ts'
import { awaitEarlierAgent } from './agent/launch.ts'
import { connectEngine, type Engine, engineMessage } from './engine.ts'
import { engineAddresses } from './engine-address.ts'
import { removeOwned } from './labels.ts'

/**
 * Connects to the engine that the record names.
 * @throws LocalError
 */
export function connectEngineOf(record: TestnetRecord, env = process.env): Promise<Engine> {
  const { host } = recordedEngine(record)
  return connectEngine(engineAddresses(env)[0]?.host === host ? env : { ...env, DOCKER_HOST: host })
}

/** Throws an error of the engine as a LocalError, which says that it cannot do `what`. */
export const engineFailure =
  (what: string) =>
  (error: unknown): never => {
    if (error instanceof LocalError) throw error
    const message = `the container engine cannot ${what}: ${engineMessage(error)}`
    const isOfLimits = /cgroup/i.test(message)
    const fix = isOfLimits
      ? 'remove the limits of CPU and memory, or give the engine cgroups v2'
      : 'correct that and run it again'
    throw new LocalError('node-failed', message, fix)
  }

/**
 * Removes the testnet's containers and networks by their labels, which also works after the testnet supervisor has
 * died.
 * @throws LocalError
 */
export async function removeFromEngine(record: TestnetRecord, keepVolumes: boolean): Promise<void> {
  const engine = await connectEngineOf(record)
  const { owner } = recordedEngine(record)
  await awaitEarlierAgent(engine, owner)
  await removeOwned(engine, owner, { keepVolumes }).catch(engineFailure(`remove ${record.name}`))
}
