// Reads the runner's input: the experiment with the operator's plan, its testnet, and the secrets of the nodes.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { checkAmong } from '../../api/check/several-testnets.ts'
import { type PodMember, selectsPods } from '../../api/cluster/pod-members.ts'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { joinTestnets } from '../../api/testnet/several-testnets.ts'
import { type Testnet, testnetDocument } from '../../api/testnet/testnet.ts'
import type { Experiment } from '../../chaos/model/values.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { expand } from '../../testnet/expand.ts'
import { resolveRun } from '../../testnet/experiments/experiment-parts.ts'
import type { ExpandedTestnet } from '../../testnet/spec.ts'
import { ADMIN_TOKEN, genesisIn, TESTNET_FILE, USED_FILE, usedProcessesIn } from '../build/configuration.ts'
import { connectsDirectly } from '../build/connections.ts'
import type { OtherTestnets } from '../build/input.ts'
import { testnetObject } from '../build/names.ts'
import { checkStoredExperiment, documentOf, experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { type ObjectName, resources } from '../runtime/resource.ts'
import { problemLines } from '../stored-document.ts'
import { madeAt } from '../testnet/observing/pods.ts'
import { specDigest } from '../testnet/planning/locked-specs.ts'
import { checkStored, testnets } from '../testnet/stored-testnet.ts'
import type { StoredTestnet } from '../testnet/world.ts'

/** The stored objects do not allow the run to begin. The message says what is wrong and how to fix it. */
export class InvalidInputError extends Error {
  override readonly name = 'InvalidInputError'
}

export interface RunInput {
  readonly stored: StoredExperiment
  readonly experiment: Experiment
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
  /** The generation of the Testnet when this runner started. */
  readonly testnetGeneration: number | undefined
  /** When the testnet was created, milliseconds since the epoch. */
  readonly startedAt: number
}

/** Returns the input of each testnet of the run. @throws InvalidInputError, ApiError, ConnectionError */
export async function readRunInput(api: Api, name: ObjectName, signal: AbortSignal): Promise<RunInput[]> {
  const stored = await api.get(experiments, name, signal)
  const { valid, problems } = checkStoredExperiment(stored)
  if (!valid)
    throw new InvalidInputError(`${problems.join('; ')}; check that the operator and the CRDs have the same version`)
  const { plan } = stored.status ?? {}
  if (!plan) throw new InvalidInputError('status.plan is missing: the operator writes it before it starts a runner')
  const all = await Promise.all([
    readTestnet(api, { ...name, name: valid.spec.testnet }, plan.testnet, plan.others !== undefined, signal),
    ...(plan.others ?? []).map(other => readTestnet(api, { ...name, name: other.name }, other, true, signal)),
  ])
  const document = { ...documentOf(valid), spec: { ...valid.spec, seed: plan.seed } }
  const documents = all.map(({ testnet }) => testnet)
  const [problem] = problemLines(documents.flatMap(each => checkAmong(each, documents)))
  if (problem) throw new InvalidInputError(`the Testnets of the plan do not fit together: ${problem}`)
  const { experiments: values } = resolveRun(document, joinTestnets(documents))
  return all.map((own, index) => {
    const experiment = required(values[index], 'the experiment of testnet', index)
    return { ...own, stored, experiment, endsBy: Date.parse(plan.endsBy) }
  })
}

/**
 * Reads one testnet of the run. It uses the spec in `planned` if there is one, because a later spec waits until the run
 * is over.
 */
async function readTestnet(
  api: Api,
  name: ObjectName,
  planned: NonNullable<ExperimentStatus['plan']>['testnet'],
  isLinked: boolean,
  signal: AbortSignal,
): Promise<
  Pick<RunInput, 'testnet' | 'expanded' | 'direct' | 'members' | 'testnetUid' | 'testnetGeneration' | 'startedAt'>
> {
  const found = await api.get(testnets, name, signal)
  const isPlanned = planned?.spec !== undefined && planned.uid === found.metadata.uid
  const checked = checkStored(isPlanned ? { ...found, spec: tryParseJson(planned.spec) } : found)
  if (!checked.valid) throw new InvalidInputError(`testnet ${name.name} is invalid: ${checked.problems.join('; ')}`)
  const { metadata, spec } = checked.valid
  // The plan's spec must be checked, because its texts reach the commands of bridges, and its author may not be allowed
  // to change the Testnet.
  if (isLinked && !specDigestsOf(found).includes(specDigest(spec)))
    throw new InvalidInputError(
      `the plan has a spec that Testnet ${name.name} does not have: create the experiment again`,
    )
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

/** Returns the digests of the spec that the Testnet runs with, and of the one that it has now. */
function specDigestsOf(found: StoredTestnet): (string | undefined)[] {
  const { valid } = checkStored(found)
  return [found.status?.specDigest, valid && specDigest(valid.spec)]
}

export interface Secrets {
  readonly adminToken: string
  /** What the testnet uses of others. */
  readonly used?: OtherTestnets['used']
}

/** Reads the testnet's Secret, which is mounted at `folder`. @throws file system errors */
export async function readSecrets(folder: string): Promise<Secrets> {
  const adminToken = await readFile(join(folder, ADMIN_TOKEN), 'utf8')
  // Only a testnet that names others has this file.
  const used = await readFile(join(folder, USED_FILE), 'utf8').catch(() => undefined)
  return { adminToken: adminToken.trim(), used: usedProcessesIn(used) }
}
