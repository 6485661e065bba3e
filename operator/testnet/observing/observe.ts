// Collects a `TestnetWorld`, which is all that the planner needs to know about one testnet. It reads the informer
// stores, the node poller and the memory of this process, and sends no requests.
import { randomBytes } from 'node:crypto'
import { nodeConfigSchema } from '../../../api/configs/node-config.ts'
import { ADMIN_TOKEN } from '../../build/configuration.ts'
import { testnetObject } from '../../build/names.ts'
import { BY_TESTNET } from '../../runtime/informers/informer-set.ts'
import { isForeign } from '../../runtime/owner.ts'
import {
  type ApiResource,
  type Event,
  type KubeObject,
  type Pod,
  resources,
  type Secret,
} from '../../runtime/resource.ts'
import { testnets } from '../stored-testnet.ts'
import type { ObjectRefusal, Rounds, TestnetWorld } from '../world.ts'
import type { WriteMemory } from '../write-memory.ts'
import { eventTime } from './event-time.ts'
import { BY_NAMESPACE, routes, type Stores, testnetKey, warnedKinds } from './stores.ts'

/** Warnings that are older than this are ignored. */
const WARNINGS_MS = 10 * 60_000
/** The planner gets only this many warnings, the newest ones. */
const MAX_WARNINGS = 256
const TOKEN_BYTES = 32

/** A plan may apply objects of these kinds. */
const applied: readonly ApiResource[] = [
  resources.networkPolicies,
  resources.services,
  resources.podDisruptionBudgets,
  resources.configMaps,
  resources.secrets,
  resources.statefulSets,
  ...routes,
]

/** Returns the key of an object in `TestnetWorld.stored`. */
export const worldKey = (resource: ApiResource, name: string): string => `${resource.plural}/${name}`

export interface Sources {
  readonly stores: Stores
  readonly memory: WriteMemory
  readonly rounds: Rounds
  readonly refusals: readonly ObjectRefusal[]
  readonly statusWrittenAt: number | undefined
  /** The administration token to use while no valid one is stored. */
  readonly token: string
  /** Objects that the API server returned and the stores lack: those of another owner, and very new ones. */
  readonly found: readonly { readonly resource: ApiResource; readonly object: KubeObject }[]
  /** The present time in milliseconds, since the epoch and on a monotonic clock. */
  readonly now: number
  readonly monotonic: number
}

/** Returns a new random token for the nodes' administration ports. */
export const drawToken = (): string => randomBytes(TOKEN_BYTES).toString('base64url')

/** Returns the present state of the testnet's objects, pods and nodes. */
export function observeTestnet(
  { testnet, specLock }: Pick<TestnetWorld, 'testnet' | 'specLock'>,
  sources: Sources,
): TestnetWorld {
  const { stores, memory, rounds, refusals, statusWrittenAt, token, found, now, monotonic } = sources
  const { namespace = '', name, uid = '' } = testnet.metadata
  const key = `${namespace}/${name}`
  const stored = new Map<string, KubeObject>()
  for (const { resource, object } of found) stored.set(worldKey(resource, object.metadata.name), object)
  const listed = <T extends KubeObject>(resource: ApiResource<T>): T[] =>
    stores.of(resource, namespace)?.by(BY_TESTNET, key) ?? []
  for (const resource of applied) {
    const known = resource as ApiResource<KubeObject>
    for (const object of memory.all(known, namespace))
      if (testnetKey(object) === key) stored.set(worldKey(resource, object.metadata.name), object)
    for (const object of listed(known))
      stored.set(worldKey(resource, object.metadata.name), memory.newest(known, object.metadata, object) ?? object)
  }
  const owner = { apiVersion: testnets.apiVersion, kind: testnets.kind, name, uid }
  const statefulSets = [...stored]
    .filter(([at, object]) => at.startsWith(`${resources.statefulSets.plural}/`) && !isForeign(object, owner))
    .map(([, object]) => object) as TestnetWorld['statefulSets']
  const sets = new Set(statefulSets.map(({ metadata }) => metadata.uid))
  const pods = listed(resources.pods).filter(({ metadata }) =>
    metadata.ownerReferences?.some(reference => reference.controller && sets.has(reference.uid)),
  )
  const claims = listed(resources.persistentVolumeClaims)
  const about = new Set([...statefulSets, ...pods, ...claims].map(({ metadata }) => metadata.name))
  return {
    testnet,
    specLock,
    stored,
    statefulSets,
    pods,
    claims,
    warnings: recentWarnings(stores.of(resources.events, namespace)?.by(BY_NAMESPACE, namespace) ?? [], about, now),
    lostMachines: lostMachines(stores, pods, monotonic),
    rounds,
    adminToken:
      nodeConfigSchema.shape.adminToken.safeParse(storedSecretText(testnet, stored, ADMIN_TOKEN)).data ?? token,
    refusals,
    statusWrittenAt,
    served: stores.required.list(testnets).length,
  }
}

/** Returns a text of the testnet's Secret; undefined when it has none with this key. */
export function storedSecretText(
  { metadata: { name, uid = '' } }: TestnetWorld['testnet'],
  stored: ReadonlyMap<string, KubeObject>,
  key: string,
): string | undefined {
  const secret = stored.get(worldKey(resources.secrets, testnetObject(name)))
  const owner = { apiVersion: testnets.apiVersion, kind: testnets.kind, name, uid }
  const data = secret && !isForeign(secret, owner) ? (secret as Secret).data?.[key] : undefined
  return data && Buffer.from(data, 'base64').toString('utf8')
}

function recentWarnings(events: readonly Event[], about: ReadonlySet<string>, now: number): Event[] {
  return events
    .filter(
      event =>
        warnedKinds.some(({ kind }) => kind === event.regarding?.kind) &&
        about.has(event.regarding?.name ?? '') &&
        eventTime(event) > now - WARNINGS_MS,
    )
    .sort((a, b) => eventTime(a) - eventTime(b))
    .slice(-MAX_WARNINGS)
}

function lostMachines({ nodes, machines }: Stores, pods: readonly Pod[], monotonic: number): Map<string, string> {
  if (!nodes?.hasSynced) return new Map()
  const lost = machines.lost(nodes.store.list(), monotonic)
  for (const { spec } of pods)
    if (spec?.nodeName && !nodes.store.get(spec.nodeName)) lost.set(spec.nodeName, 'its Node was deleted')
  return lost
}
