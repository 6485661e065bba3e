// Applies and removes the objects of a plan, in its order. An object that fails does not keep unrelated groups waiting.
import { GROUP_LABEL, testnetObject } from '../build/names.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import { type ApiError, isConflict, isNotFound, isRefusal, NotLeaderError } from '../runtime/api-error.ts'
import { matchesIntent } from '../runtime/drift.ts'
import { type ApiResource, type KubeObject, resources } from '../runtime/resource.ts'
import type { Writer } from '../runtime/writer.ts'
import type { OwnSecrets } from './observing/own-secrets.ts'
import type { TestnetPlan, TestnetWorld } from './world.ts'
import type { WriteMemory } from './write-memory.ts'

interface RefusedObject {
  readonly wanted: WantedObject
  readonly error: ApiError
}

/**
 * The result of the last attempt to apply an object: the server `refused` it, or a webhook `altered` it. `due` means
 * that it should be applied now.
 */
export type LastResult = 'due' | 'refused' | 'altered'

export interface ApplyOutcome {
  /** The server refuses these until the object, a policy or a quota changes. */
  readonly refused: readonly RefusedObject[]
  /** The server has stored these objects as they were applied. */
  readonly taken: readonly WantedObject[]
  /** The server has stored these objects differently, because a webhook changes them. */
  readonly altered: readonly WantedObject[]
  /** The first error that a retry may solve. */
  readonly transient: unknown
}

/** Returns whether the error means that the Gateway API is not installed. */
const isUnknownKind = ({ plural }: ApiResource, error: unknown): error is ApiError =>
  plural === resources.httpRoutes.plural && isNotFound(error)

export interface ApplyContext {
  readonly writer: Writer
  readonly memory: WriteMemory
  readonly secrets?: OwnSecrets
  readonly world: TestnetWorld
  /** Returns the last result for exactly this version of the object. */
  readonly standing: (wanted: WantedObject) => LastResult
  readonly signal: AbortSignal
}

/**
 * Makes the writes of a plan. Errors are returned in the outcome.
 * @throws NotLeaderError immediately, because another process does the work.
 */
export async function applyPlan(
  { apply, remove }: Pick<TestnetPlan, 'apply' | 'remove'>,
  execution: ApplyContext,
): Promise<ApplyOutcome> {
  const { writer, memory, world, standing, signal } = execution
  const { name: testnet, namespace } = world.testnet.metadata
  const secretsFor = ({ plural }: ApiResource) => (plural === resources.secrets.plural ? execution.secrets : undefined)
  const refused: RefusedObject[] = []
  const taken: WantedObject[] = []
  const altered: WantedObject[] = []
  let transient: unknown
  const failed = (error: unknown) => {
    if (error instanceof NotLeaderError) throw error
    signal.throwIfAborted()
    transient ??= error
  }
  /**
   * These groups have to wait, because their pods would start without a ConfigMap or Secret. With `allHeld`, all do.
   */
  const held = new Set<string>()
  let allHeld = false
  for (const wanted of apply) {
    const { resource, object } = wanted
    const group = object.metadata.labels?.[GROUP_LABEL]
    if (group !== undefined && (held.has(group) || (allHeld && resource.plural === resources.statefulSets.plural)))
      continue
    const before = standing(wanted)
    if (before === 'altered') continue
    try {
      if (before === 'due') {
        const known = world.stored.has(`${resource.plural}/${object.metadata.name}`)
        const secrets = secretsFor(resource)
        secrets?.doubt(object.metadata.name)
        const stored =
          !known && isMadeOnce(wanted, testnet)
            ? await writer.create(resource as ApiResource<KubeObject>, object, signal)
            : await writer.apply(resource as ApiResource<KubeObject>, object, signal)
        if (secrets) secrets.saw(object.metadata.name, stored)
        else memory.wrote(resource, stored)
        if (matchesIntent(stored, object)) taken.push(wanted)
        else altered.push(wanted)
        continue
      }
    } catch (error) {
      if (isRefusal(error) || isUnknownKind(resource, error)) refused.push({ wanted, error })
      else failed(error)
    }
    if (group !== undefined) held.add(group)
    else if (isConfigMapOrSecret(resource)) allHeld = true
  }
  for (const { resource, name, uid } of remove) {
    try {
      secretsFor(resource)?.doubt(name)
      await writer.delete(resource, { namespace, name }, { uid }, signal)
    } catch (error) {
      // Another object has the name now.
      if (!isConflict(error)) failed(error)
    }
  }
  return { refused, taken, altered, transient }
}

/**
 * Returns whether the object has the genesis or the token. These are created and not applied, so that a process with an
 * outdated view cannot overwrite them.
 */
const isMadeOnce = ({ resource, object }: WantedObject, testnet: string): boolean =>
  isConfigMapOrSecret(resource) && object.metadata.name === testnetObject(testnet)

const isConfigMapOrSecret = ({ plural }: ApiResource): boolean =>
  plural === resources.configMaps.plural || plural === resources.secrets.plural
