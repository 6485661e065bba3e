// Connects to the engine in which a testnet was started. A later command may have another DOCKER_HOST or Docker context
// than `up` had.

import { LocalError } from '../errors.ts'
import type { NotedThing } from '../state/ledger.ts'
import type { TestnetRecord } from '../state/record.ts'
import { recordedEngine } from '../state/record.ts'
import { awaitEarlierAgent } from './agent/launch.ts'
import { connectEngine, type Engine, engineMessage } from './engine.ts'
import { engineAddresses } from './engine-address.ts'
import { undoMarkedHolds } from './hold-marks.ts'
import { type Labels, ofOwner, removeOwned } from './labels.ts'
import { findOriginal } from './original-folder.ts'

const connectEngineAt = (host: string, env = process.env): Promise<Engine> =>
  connectEngine(engineAddresses(env)[0]?.host === host ? env : { ...env, DOCKER_HOST: host })

/**
 * Connects to the engine that the record names.
 * @throws LocalError
 */
export const connectEngineOf = (record: TestnetRecord, env = process.env): Promise<Engine> =>
  connectEngineAt(recordedEngine(record).host, env)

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

/** Ends the holds, and removes the objects, that have these labels. Whoever has created them must have ended. */
async function clear(engine: Engine, labels: Labels, keepVolumes: boolean): Promise<void> {
  await awaitEarlierAgent(engine, labels)
  await undoMarkedHolds(engine.docker, labels)
  await removeOwned(engine, labels, { keepVolumes })
}

/**
 * Removes the testnet's containers and networks by their labels, which also works after the testnet supervisor has
 * died. A copy of a testnet's folder owns nothing.
 * @throws LocalError
 */
export async function removeFromEngine(folder: string, record: TestnetRecord, keepVolumes: boolean): Promise<void> {
  if (findOriginal(folder, record)) return
  const engine = await connectEngineOf(record)
  await clear(engine, ofOwner(recordedEngine(record).owner), keepVolumes).catch(engineFailure(`remove ${record.name}`))
}

/**
 * Removes what a killed process has created in an engine. The labels name that process, so a later start of the same
 * testnet is safe.
 * @throws LocalError
 */
export async function removeLeftContainers({ host, labels, keepVolumes }: NotedThing & { kind: 'containers' }) {
  await clear(await connectEngineAt(host), labels, keepVolumes).catch(engineFailure('remove its containers'))
}
