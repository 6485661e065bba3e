// The engine of a testnet that has a record. A later command may have another DOCKER_HOST or context than its `up` had.

import { LocalError } from '../errors.ts'
import type { TestnetRecord } from '../state/record.ts'
import { awaitEarlierAgent } from './agent/launch.ts'
import { connectEngine, type Engine, engineMessage } from './engine.ts'
import { engineAddresses } from './engine-address.ts'
import { removeOwned } from './labels.ts'

/** @throws LocalError */
export function connectEngineOf({ engine }: TestnetRecord, env = process.env): Promise<Engine> {
  return connectEngine(engineAddresses(env)[0]?.host === engine!.host ? env : { ...env, DOCKER_HOST: engine!.host })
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

/** Removes by labels, so it also works after the testnet's supervisor has died. @throws LocalError */
export async function removeFromEngine(record: TestnetRecord, keepVolumes: boolean): Promise<void> {
  const engine = await connectEngineOf(record)
  await awaitEarlierAgent(engine, record.engine!.owner)
  await removeOwned(engine, record.engine!.owner, { keepVolumes }).catch(engineFailure(`remove ${record.name}`))
}
