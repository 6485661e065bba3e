// Keeps a testnet unchanged while an experiment runs on it: the operator works with the spec for which the run was
// planned, and reports the changes that wait. Pure.
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { RecentMap } from '../../../foundation/bounded-map.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { groupObject } from '../../build/names.ts'
import { TEMPLATE_ANNOTATION } from '../../build/revision.ts'
import { digest } from '../../runtime/drift.ts'
import { resources } from '../../runtime/resource.ts'
import { checkStored } from '../stored-testnet.ts'
import type { SpecLock, TestnetWorld, ValidTestnet } from '../world.ts'
import type { Blueprint } from './blueprint.ts'

type Spec = Testnet['spec']

/** The condition `Provisioned` has this reason while changes wait. */
export const EXPERIMENT_RUNNING = 'ExperimentRunning'
/** This many locked specs are cached, because a blueprint is cached by the identity of its spec. */
const MAX_CACHED = 256
/** The digests of this many specs are remembered, over all Testnets. */
const MAX_SEEN = 4_096

const digests = new WeakMap<Spec, string>()
/** Returns the digest of a spec without its `ttl`, which is never held back. */
export const specDigest = (spec: Spec): string =>
  digests.getOrInsertComputed(spec, () => digest({ ...spec, ttl: undefined }))

interface LockedSpec {
  /** The spec that the Testnet has now. */
  readonly wanted: Spec
  /** The spec for which the run was planned, as JSON. It is empty if the plan does not have it. */
  readonly planned: string
  /** The spec that the operator applies while the experiment runs. */
  readonly spec: Spec
  /** Describes each change that waits for the end of the experiment. */
  readonly changes: readonly string[]
}

/** Chooses the spec that the operator applies to each Testnet: the current one, or one that an experiment locked. */
export class LockedSpecs {
  readonly #cache = new RecentMap<string, LockedSpec>(MAX_CACHED)
  /** The specs that Testnets have really had, by uid and digest. */
  readonly #seen = new RecentMap<string, true>(MAX_SEEN)

  /**
   * Returns the testnet as the experiment expects it, and the changes that wait. `now` is in milliseconds since the
   * epoch.
   */
  choose(
    testnet: ValidTestnet,
    experiment: SpecLock | undefined,
    now: number,
  ): Pick<TestnetWorld, 'testnet' | 'specLock'> {
    this.#seen.set(`${testnet.metadata.uid} ${specDigest(testnet.spec)}`, true)
    // Another testnet may have taken the name of a deleted one.
    if (!experiment || now >= experiment.until || experiment.testnet.uid !== testnet.metadata.uid)
      return { testnet, specLock: undefined }
    const { spec, changes } = this.#specOf(testnet, experiment.testnet.spec)
    const { experiment: name, until } = experiment
    return { testnet: { ...testnet, spec }, specLock: { experiment: name, until, changes } }
  }

  /** Returns the spec to apply during a run that was planned for the JSON spec `planned`, and the changes that wait. */
  #specOf(testnet: ValidTestnet, planned = ''): Pick<LockedSpec, 'spec' | 'changes'> {
    const { uid = '' } = testnet.metadata
    const wanted = testnet.spec
    const cached = this.#cache.get(uid)
    if (cached?.wanted === wanted && cached.planned === planned) return cached
    const before = checkStored({ ...testnet, spec: tryParseJson(planned) }).valid?.spec
    // Only a spec that the Testnet has really had is trusted. The plan is in the experiment's status, whose author may
    // not be allowed to change the Testnet.
    const wasReal = (spec: Spec) =>
      this.#seen.get(`${uid} ${specDigest(spec)}`) || testnet.status?.specDigest === specDigest(spec)
    // A new `ttl` applies immediately, even during an experiment.
    const kept = before && wasReal(before) && { ...before, ttl: wanted.ttl }
    const changes = kept ? changesBetween(kept, wanted) : []
    const locked = { wanted, planned, spec: kept && changes.length > 0 ? kept : wanted, changes }
    this.#cache.set(uid, locked)
    return locked
  }
}

/** Describes each change in a few words. The list is empty if the specs are equal. */
function changesBetween(before: Spec, after: Spec): string[] {
  if (digest(before) === digest(after)) return []
  const known = new Map(before.groups.map(group => [group.name, group]))
  const names = new Set(after.groups.map(({ name }) => name))
  const changes = [
    ...(after.suspend && !before.suspend ? ['suspend'] : []),
    ...after.groups.flatMap(({ name, count }) => {
      const group = known.get(name)
      if (!group) return [`new group ${name}`]
      return group.count === count ? [] : [`${count} instead of ${group.count} nodes in group ${name}`]
    }),
    ...before.groups.flatMap(({ name }) => (names.has(name) ? [] : [`removal of group ${name}`])),
  ]
  const settings = ({ suspend: _, groups, ...rest }: Spec) => ({
    ...rest,
    groups: groups.flatMap(({ count: _, ...group }) => (known.has(group.name) && names.has(group.name) ? [group] : [])),
  })
  return digest(settings(before)) === digest(settings(after)) ? changes : [...changes, 'new settings']
}

/**
 * Returns whether new pod templates must wait for an experiment. An operator with another version or image would
 * otherwise restart nodes whose Testnet has not changed.
 */
export function waitsWithTemplates({ specLock, stored, testnet }: TestnetWorld, { groups }: Blueprint): boolean {
  if (!specLock) return false
  return groups.some(({ name, template }) => {
    const set = stored.get(`${resources.statefulSets.plural}/${groupObject(testnet.metadata.name, name)}`)
    return set !== undefined && set.metadata.annotations?.[TEMPLATE_ANNOTATION] !== template
  })
}
