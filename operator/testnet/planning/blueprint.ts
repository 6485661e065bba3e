// A *blueprint* has the nodes and objects that a Testnet should have. Blueprints are cached, because they are expensive
// to make and seldom change. The genesis is *pinned*: once it is stored in the testnet's ConfigMap, every later
// blueprint uses it.

import { selectsPods } from '../../../api/cluster/pod-members.ts'
import type { Genesis } from '../../../api/configs/node-config.ts'
import { API_VERSION } from '../../../api/parsing/metadata.ts'
import { testnetDocument } from '../../../api/testnet/testnet.ts'
import { expand } from '../../../testnet/expand.ts'
import { whyUnknownVariable } from '../../../testnet/network/used-testnets.ts'
import type { ExpandedTestnet } from '../../../testnet/spec.ts'
import { genesisIn, TESTNET_FILE, TooLargeError } from '../../build/configuration.ts'
import { checkConnections, connectsDirectly, startsDirect } from '../../build/connections.ts'
import { type Group, groupsOf } from '../../build/input.ts'
import { testnetObject } from '../../build/names.ts'
import { specInPods } from '../../build/other-testnets.ts'
import { TEMPLATE_ANNOTATION } from '../../build/revision.ts'
import { observerObjects, testnetObjects, type WantedObject } from '../../build/testnet-objects.ts'
import { checkFit } from '../../build/unfit-spec.ts'
import { storageOf } from '../../build/workload.ts'
import type { OperatorConfig } from '../../config.ts'
import { controlledBy, isForeign } from '../../runtime/owner.ts'
import { type ConfigMap, resources } from '../../runtime/resource.ts'
import { problemLines } from '../../stored-document.ts'
import type { TestnetWorld } from '../world.ts'

/** The cache holds this many testnets, like that of stored-testnet.ts, and this many nodes at about 8 KB each. */
const MAX_KEPT = 1_024
const MAX_KEPT_NODES = 20_000

export interface Blueprint {
  readonly owner: ReturnType<typeof controlledBy>
  readonly expanded: ExpandedTestnet
  readonly groups: readonly BlueprintGroup[]
  /**
   * The objects, with the rolling update's `partition` at 0 in each StatefulSet. Undefined when they cannot be made;
   * `blocked` then says why.
   */
  readonly objects: readonly WantedObject[] | undefined
  readonly blocked: { readonly reason: string; readonly message: string } | undefined
}

interface BlueprintGroup extends Group {
  /** The digest of the group's pod template. */
  readonly template: string
  /** Whether the group's data survives the deletion of its pods. */
  readonly keepsData: boolean
}

interface CacheEntry {
  readonly spec: unknown
  readonly others: unknown
  readonly pinned: string | undefined
  /**
   * The genesis that was pinned when this process first saw the testnet. Later edits of the ConfigMap do not change it.
   */
  readonly genesis: Genesis | undefined
  readonly adminToken: string
  readonly blueprint: Blueprint
}

export class Blueprints {
  readonly #settings: OperatorConfig
  readonly #cache = new Map<string, CacheEntry>()

  constructor(settings: OperatorConfig) {
    this.#settings = settings
  }

  /** Returns the testnet's blueprint. It is rebuilt only when one of its inputs has changed. */
  of(world: TestnetWorld): Blueprint {
    const { uid = '' } = world.testnet.metadata
    const { spec } = world.testnet
    const pinned = pinnedText(world)
    const known = this.#cache.get(uid)
    const same =
      known?.spec === spec &&
      known.others === world.others &&
      known.adminToken === world.adminToken &&
      // After the first apply the pinned text is the one that this process generated.
      (known.pinned === pinned || (pinned !== undefined && pinned === textOf(known.blueprint)))
    const genesis = known?.genesis ?? genesisIn(pinned)
    const blueprint = same ? known.blueprint : buildBlueprint(world, genesis, this.#settings)
    this.#cache.delete(uid)
    this.#cache.set(uid, { spec, others: world.others, pinned, genesis, adminToken: world.adminToken, blueprint })
    this.#evict()
    return blueprint
  }

  /** Evicts the least recently used blueprints until the cache is within its limits. The newest one always stays. */
  #evict(): void {
    let nodes = 0
    for (const { blueprint } of this.#cache.values()) nodes += blueprint.expanded.nodes.length
    for (const [uid, { blueprint }] of this.#cache) {
      if ((nodes <= MAX_KEPT_NODES && this.#cache.size <= MAX_KEPT) || this.#cache.size === 1) return
      this.#cache.delete(uid)
      nodes -= blueprint.expanded.nodes.length
    }
  }
}

function buildBlueprint(world: TestnetWorld, genesis: Genesis | undefined, settings: OperatorConfig): Blueprint {
  const { metadata } = world.testnet
  const [waiting, others] = world.others && 'reason' in world.others ? [world.others] : [undefined, world.others]
  const written = testnetDocument(world.testnet)
  const spec = specInPods(written, others)
  const { name, namespace = '' } = metadata
  const owner = controlledBy({ apiVersion: API_VERSION, kind: 'Testnet', metadata })
  const expanded = expand({ ...written, spec }, genesis)
  // A change from relays to direct connections would split the chain, so a testnet keeps the kind with which it began.
  const pinned = pinnedMap(world)
  const direct = pinned ? connectsDirectly(pinned) : startsDirect({ spec, expanded, settings })
  const input = { spec, expanded, namespace, owner, settings, adminToken: world.adminToken, direct, others }
  let objects: WantedObject[] | undefined
  let blocked: Blueprint['blocked']
  try {
    const unfit = [...checkFit(spec, settings), ...(selectsPods(spec) ? [] : checkConnections(input))]
    const unknown = others?.used[0] && whyUnknownVariable(written, others.used)
    if (unfit.length > 0) blocked = { reason: 'Invalid', message: problemLines(unfit).join('; ') }
    else if (unknown) blocked = { reason: 'Invalid', message: unknown.join(': ') }
    else if (waiting) blocked = waiting
    else objects = selectsPods(spec) ? observerObjects(input) : testnetObjects(input)
  } catch (error) {
    if (!(error instanceof TooLargeError)) throw error
    blocked = { reason: 'TooLarge', message: error.message }
  }
  const templates = new Map(
    objects
      ?.filter(({ object }) => object.kind === resources.statefulSets.kind)
      .map(({ object }) => [object.metadata.name, object.metadata.annotations?.[TEMPLATE_ANNOTATION]]),
  )
  const groups = groupsOf(input).map(group => ({
    ...group,
    template: templates.get(`${name}-${group.name}`) ?? '',
    keepsData: storageOf(spec, group.spec) !== undefined,
  }))
  return { owner, expanded, groups, objects, blocked }
}

/** Returns the stored text that has the testnet's genesis, or undefined if nothing is stored yet. */
const pinnedText = (world: TestnetWorld): string | undefined => pinnedMap(world)?.data?.[TESTNET_FILE]

/** Returns the testnet's ConfigMap, unless it does not exist or belongs to another owner. */
function pinnedMap({ testnet: { metadata }, stored }: TestnetWorld): ConfigMap | undefined {
  const object = stored.get(`${resources.configMaps.plural}/${testnetObject(metadata.name)}`) as ConfigMap | undefined
  const foreign = !object || isForeign(object, controlledBy({ apiVersion: API_VERSION, kind: 'Testnet', metadata }))
  return foreign ? undefined : object
}

/** Returns the text that the blueprint would store in the testnet's ConfigMap, to compare with `pinnedText`. */
const textOf = ({ expanded, objects }: Blueprint): string | undefined =>
  (
    objects?.find(({ resource, object }) => isTestnetMap(expanded.name, resource.plural, object.metadata.name))
      ?.object as ConfigMap | undefined
  )?.data?.[TESTNET_FILE]

const isTestnetMap = (testnet: string, plural: string, name: string): boolean =>
  plural === resources.configMaps.plural && name === testnetObject(testnet)
