// What the operator would do with a Testnet in a cluster, computed by the operator's planner and a dry run of the API server,
// without writing anything.
import { joinsText } from '../../api/join-time.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { holdBy } from '../../operator/chaos/hold.ts'
import { experiments, type StoredExperiment, testnetOf } from '../../operator/chaos/stored-experiment.ts'
import { type OperatorConfig, operatorConfigSchema } from '../../operator/config.ts'
import { openLimits } from '../../operator/limits.ts'
import { type ConfigMap, type KubeObject, resources } from '../../operator/runtime/resource.ts'
import { awaitedGroups } from '../../operator/testnet/joining.ts'
import { Planner } from '../../operator/testnet/plan.ts'
import { checkStored, testnets } from '../../operator/testnet/stored-testnet.ts'
import type { TestnetWorld } from '../../operator/testnet/world.ts'
import type { TestnetFile } from '../documents.ts'
import { UsageError } from '../errors.ts'
import { changesOf, type ObjectChange, shown } from '../model/object-changes.ts'
import { applyTestnet } from './bring-up.ts'
import type { Cluster } from './connect.ts'
import { observedWorld } from './observed-world.ts'
import { OPERATOR_LABEL, operatorServices } from './operator-service.ts'
import { listAll } from './testnet-objects.ts'

/** Key of the operator's ConfigMap that holds its configuration. */
const CONFIG_FILE = 'config.json'
const unknownConfig = operatorConfigSchema.parse({
  namespace: 'unknown',
  nodes: { image: 'unknown' },
  limits: openLimits,
  operator: { pod: {} },
})

/** Reasons of notices that follow from the file, not from the present state. */
const lasting: ReadonlySet<string> = new Set(['AfterGenesis', 'Invalid', 'TooLarge', 'NameTaken'])

export interface PlanAhead {
  readonly objects: readonly ObjectChange[]
  readonly notes: readonly string[]
}

/** @throws UsageError, ApiError with what the API server would refuse, ConnectionError */
export async function planAhead(
  cluster: Cluster,
  written: TestnetFile['written'],
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<PlanAhead> {
  const { testnet, before } = await applyTestnet(cluster, written, { force: true, dryRun: true }, signal)
  const { valid, problems } = checkStored(testnet)
  if (!valid) throw new UsageError(`the operator would refuse it: ${problems.join('; ')}`, 'fix the file')
  const { config, place } = await operatorConfig(cluster, env, signal)
  const own = testnetChange(before, testnet)
  const waits = before ? await waitNote(cluster, before, signal) : []
  if (!config && before)
    // Without the operator's image and resources every object would seem to change.
    return { objects: [own], notes: [`${unreadable(place)}; its changes are unknown`, ...waits] }
  const notes = config
    ? []
    : [`${unreadable(place)}; the nodes' image and resources may differ, and its limits may refuse the file`]
  const { world, hidden } = await observedWorld(cluster, valid, before ? 'all' : 'pods', signal)
  const { apply, remove, notices } = new Planner(config ?? unknownConfig).plan(world, Date.now())
  const awaited = joinsText(awaitedGroups(world, Date.now()))
  const storedOf = (plural: string, name: string): KubeObject | undefined => world.stored.get(`${plural}/${name}`)
  const applied = apply.map(({ resource: { plural, kind }, object }): ObjectChange => {
    const { name } = object.metadata
    const stored = storedOf(plural, name)
    if (!stored) return { action: 'create', kind, name, changes: [], object: shown(object) }
    const changes = changesOf({ ...stored, kind }, object).filter(path => !path.includes('trellis.dev/intent'))
    return { action: 'change', kind, name, changes, object: shown(object) }
  })
  const removed = remove.map(
    ({ resource: { kind }, name }): ObjectChange => ({ action: 'remove', kind, name, changes: [] }),
  )
  return {
    objects: [
      own,
      ...applied,
      ...kept(world, new Set([...applied, ...removed].map(({ kind, name }) => `${kind}/${name}`))),
      ...removed,
    ],
    notes: [
      ...notes,
      ...notices.flatMap(({ reason, note }) => (lasting.has(reason) ? [note] : [])),
      ...(awaited === '' ? [] : [`${awaited}, and gets its StatefulSet then`]),
      ...waits,
      ...(hidden.length === 0 ? [] : [`you may not read ${hidden.join(', ')}, so they are shown as new`]),
    ],
  }
}

/** Names the experiment that runs on the testnet, as far as the caller may read it. */
async function waitNote(
  cluster: Cluster,
  { metadata: { namespace, name, uid } }: KubeObject,
  signal: AbortSignal,
): Promise<string[]> {
  const all = await listAll(cluster, experiments, { namespace }, signal).catch((): StoredExperiment[] => [])
  return all.flatMap(stored => {
    const hold = testnetOf(stored) === name ? holdBy(stored) : undefined
    if (!hold || hold.testnet.uid !== uid || hold.until <= Date.now()) return []
    const end = new Date(hold.until).toISOString()
    return [`experiment ${hold.experiment} runs on it: changes wait for its end, until ${end} at the latest`]
  })
}

function testnetChange(before: KubeObject | undefined, now: KubeObject): ObjectChange {
  const { kind } = testnets
  const { name } = now.metadata
  if (!before) return { action: 'create', kind, name, changes: [] }
  const spec = (object: KubeObject) => ({ spec: (object as { spec?: unknown }).spec })
  const changes = changesOf(spec(before), spec(now))
  return { action: changes.length > 0 ? 'change' : 'keep', kind, name, changes }
}

function kept({ stored }: TestnetWorld, listed: ReadonlySet<string>): ObjectChange[] {
  return [...stored.values()].flatMap(({ kind = '', metadata: { name } }) =>
    listed.has(`${kind}/${name}`) ? [] : [{ action: 'keep' as const, kind, name, changes: [] }],
  )
}

/** The operator's configuration, with the image and resources of nodes, if the caller may read it. */
async function operatorConfig(
  cluster: Cluster,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<{ readonly config: OperatorConfig | undefined; readonly place: string }> {
  const [operator] = await operatorServices(cluster, env, signal)
  const place = operator?.namespace ?? ''
  const maps = await listAll(
    cluster,
    resources.configMaps,
    { namespace: place, labelSelector: OPERATOR_LABEL },
    signal,
  ).catch((): ConfigMap[] => [])
  for (const { data } of maps) {
    const parsed = operatorConfigSchema.safeParse(tryParseJson(data?.[CONFIG_FILE]))
    if (parsed.success) return { config: parsed.data, place }
  }
  return { config: undefined, place }
}

const unreadable = (place: string): string => `the operator's configuration in namespace ${place} cannot be read`
