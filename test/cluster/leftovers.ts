// Finds what a testnet has left behind: the objects that carry its label, of every kind that the server knows.
import { TESTNET_LABEL } from '../../operator/build/names.ts'
import { isNotFound } from '../../operator/runtime/api-error.ts'
import { type ApiResource, type KubeObject, resource } from '../../operator/runtime/resource.ts'
import { ask, list } from './cluster-api.ts'
import { until } from './until.ts'

interface ResourceList {
  readonly groupVersion: string
  readonly resources: readonly { name: string; kind: string; namespaced: boolean; verbs: readonly string[] }[]
}

/** Returns all namespaced kinds that can be listed, each at the version that the server prefers. */
async function namespacedKinds(): Promise<ApiResource[]> {
  const { groups } = await ask<{ groups: { preferredVersion: { groupVersion: string } }[] }>('/apis')
  const paths = ['/api/v1', ...groups.map(({ preferredVersion }) => `/apis/${preferredVersion.groupVersion}`)]
  const lists = await Promise.all(paths.map(path => ask<ResourceList>(path).catch(noneWhenGone)))
  return lists
    .filter(found => found !== undefined)
    .flatMap(({ groupVersion, resources }) =>
      resources
        .filter(({ name, namespaced, verbs }) => namespaced && verbs.includes('list') && !name.includes('/'))
        .map(({ name, kind }) => resource(groupVersion, kind, name)),
    )
}

/** A kind whose definition was removed a moment ago has no objects. */
function noneWhenGone(error: unknown): undefined {
  if (!isNotFound(error)) throw error
}

/**
 * Lists the objects of a namespace, or of one testnet in it, as `<plural>/<name>`. An object that is being deleted is
 * marked.
 */
export async function objectsOf(namespace: string, testnet?: string): Promise<string[]> {
  const selector = testnet === undefined ? TESTNET_LABEL : `${TESTNET_LABEL}=${testnet}`
  const found = await Promise.all(
    (await namespacedKinds()).map(async kind => {
      const items = (await list<KubeObject>(kind, namespace, selector).catch(noneWhenGone)) ?? []
      return items.map(({ metadata }) => {
        const going = metadata.deletionTimestamp
          ? ` (deleted at ${metadata.deletionTimestamp}, finalizers ${metadata.finalizers ?? 'none'})`
          : ''
        return `${kind.plural}/${metadata.name}${going}`
      })
    }),
  )
  return found.flat().toSorted()
}

/** Waits until the cluster holds nothing of the testnet any more, claims of volumes included. */
export async function untilNothingIsLeft(namespace: string, testnet: string, withinMs = 60_000): Promise<void> {
  const left = () => objectsOf(namespace, testnet)
  const describe = async () => (await left()).join('\n')
  await until(
    `nothing is left of ${namespace}/${testnet}`,
    { withinMs, everyMs: 300, describe },
    async () => (await left()).length === 0,
  )
}
