// Reads the runner's input: the experiment with the operator's plan, its testnet, and the secrets of the nodes.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type PodMember, selectsPods } from '../../api/pod-members.ts'
import type { ExperimentStatus } from '../../api/status.ts'
import { type Testnet, testnetDocument } from '../../api/testnet.ts'
import type { FaultSpec } from '../../chaos/experiment/schema.ts'
import type { Experiment } from '../../chaos/model/values.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { expand } from '../../testnet/expand.ts'
import { experimentOn } from '../../testnet/heal-time.ts'
import type { ExpandedTestnet } from '../../testnet/spec.ts'
import { ADMIN_TOKEN, genesisIn, TESTNET_FILE } from '../build/configuration.ts'
import { connectsDirectly } from '../build/connections.ts'
import { testnetObject } from '../build/names.ts'
import { checkStoredExperiment, documentOf, experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { type ObjectName, resources } from '../runtime/resource.ts'
import { madeAt } from '../testnet/pods.ts'
import { checkStored, testnets } from '../testnet/stored-testnet.ts'

/** The stored objects do not allow the run to begin. The message says what is wrong and how to fix it. */
export class InvalidInputError extends Error {
  override readonly name = 'InvalidInputError'
}

export interface RunInput {
  readonly stored: StoredExperiment
  readonly experiment: Experiment
  /** Returns the experiment with other faults, for a script. */
  readonly resolve: (faults: FaultSpec[]) => Experiment
  /** The absolute end of all faults, milliseconds since the epoch. */
  readonly endsBy: number
  /** The expanded testnet, with the genesis that it began with. */
  readonly expanded: ExpandedTestnet
  readonly testnet: Testnet
  /** Whether its clients connect without relays. */
  readonly direct: boolean
  /** The nodes of a testnet that selects pods. */
  readonly members: readonly PodMember[]
  readonly testnetUid: string
  /** Generation of the Testnet when this runner started. */
  readonly testnetGeneration: number | undefined
  /** When the testnet was created, milliseconds since the epoch. */
  readonly startedAt: number
}

/** @throws InvalidInputError, ApiError, ConnectionError */
export async function readRunInput(api: Api, name: ObjectName, signal: AbortSignal): Promise<RunInput> {
  const stored = await api.get(experiments, name, signal)
  const { valid, problems } = checkStoredExperiment(stored)
  if (!valid)
    throw new InvalidInputError(`${problems.join('; ')}; check that the operator and the CRDs have the same version`)
  const { plan } = stored.status ?? {}
  if (!plan) throw new InvalidInputError('status.plan is missing: the operator writes it before it starts a runner')
  const read = await readTestnet(api, { ...name, name: valid.spec.testnet }, plan.testnet, signal)
  const resolve = (faults: FaultSpec[]): Experiment =>
    experimentOn({ ...documentOf(valid), spec: { ...valid.spec, seed: plan.seed, faults } }, read.testnet)
  return { stored, experiment: resolve(valid.spec.faults), resolve, endsBy: Date.parse(plan.endsBy), ...read }
}

/** `planned`: the testnet for which the run was planned. A later spec waits until the run is over. */
async function readTestnet(
  api: Api,
  name: ObjectName,
  planned: NonNullable<ExperimentStatus['plan']>['testnet'],
  signal: AbortSignal,
): Promise<
  Pick<RunInput, 'testnet' | 'expanded' | 'direct' | 'members' | 'testnetUid' | 'testnetGeneration' | 'startedAt'>
> {
  const found = await api.get(testnets, name, signal)
  const isPlanned = planned?.spec !== undefined && planned.uid === found.metadata.uid
  const checked = checkStored(isPlanned ? { ...found, spec: tryParseJson(planned.spec) } : found)
  if (!checked.valid) throw new InvalidInputError(`testnet ${name.name} is invalid: ${checked.problems.join('; ')}`)
  const { metadata, spec } = checked.valid
  const shared = await api.get(resources.configMaps, { ...name, name: testnetObject(name.name) }, signal)
  const genesis = genesisIn(shared.data?.[TESTNET_FILE])
  if (!genesis && !selectsPods(spec))
    throw new InvalidInputError(`ConfigMap ${testnetObject(name.name)} has no genesis: wait until the testnet is ready`)
  const document = testnetDocument({ metadata, spec })
  return {
    testnet: document,
    expanded: expand(document, genesis),
    direct: connectsDirectly(shared),
    members: found.status?.members ?? [],
    testnetUid: metadata.uid ?? '',
    testnetGeneration: metadata.generation,
    startedAt: madeAt(checked.valid),
  }
}

export interface Secrets {
  readonly adminToken: string
}

/** Reads the testnet's Secret, which is mounted at `folder`. @throws file system errors */
export async function readSecrets(folder: string): Promise<Secrets> {
  const adminToken = await readFile(join(folder, ADMIN_TOKEN), 'utf8')
  return { adminToken: adminToken.trim() }
}
