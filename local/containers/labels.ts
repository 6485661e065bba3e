// The labels of everything that Trellis creates in an engine, and the removal by label. Trellis removes nothing that
// lacks them.
import { setTimeout as sleep } from 'node:timers/promises'
import type Dockerode from 'dockerode'
import { TOOLS_FOLDER } from '../../api/cluster/pod-layout.ts'
import { required } from '../../foundation/required.ts'
import { unlessMissing } from './engine.ts'

export const OWNER_LABEL = 'trellis.dev/owner'
export const TESTNET_OF_OWNER_LABEL = 'trellis.dev/testnet'
/** The random id of the process that has created the object. */
const PROCESS_LABEL = 'trellis.dev/process'
/** The name of the node or the service that a container runs. A further process of a node has `NODE.PROCESS`. */
export const NODE_OF_CONTAINER_LABEL = 'trellis.dev/node'
const MAX_REMOVAL_ROUNDS = 40
const REMOVAL_PAUSE_MS = 250
const THIS_PROCESS = crypto.randomUUID()

export type Labels = Readonly<Record<string, string>>

/**
 * Returns the labels of what this process creates for a testnet. `owner` is a random id that tells testnets in the same
 * engine apart. The name of the testnet is only for people.
 */
export const ownedLabels = (owner: string, testnet: string): Labels => ({
  [OWNER_LABEL]: owner,
  [TESTNET_OF_OWNER_LABEL]: testnet,
  [PROCESS_LABEL]: THIS_PROCESS,
})

/** Returns the labels that all objects of a testnet have, whichever process has created them. */
export const ofOwner = (owner: string): Labels => ({ [OWNER_LABEL]: owner })

/** Returns the filters of a list for the objects that have all these labels. They must include the owner. */
export function labelFilters(labels: Labels): { label: string[] } {
  required(labels[OWNER_LABEL], 'the label of the owner')
  return { label: Object.entries(labels).map(pair => pair.join('=')) }
}

/** Returns whether a listed object has all these labels. Some engines list those that have any one of them. */
export const hasLabels = (labels: Labels, its: Labels | undefined): boolean =>
  Object.entries(labels).every(([key, value]) => its?.[key] === value)

/**
 * Returns the containers to which Trellis has given these labels. A container that the user starts from a
 * `docker commit` of a node has them too, but from its image, and it lacks the node's mount of the tools.
 */
export async function ownContainers(docker: Dockerode, labels: Labels): Promise<Dockerode.ContainerInfo[]> {
  const own: Dockerode.ContainerInfo[] = []
  for (const each of await docker.listContainers({ all: true, filters: labelFilters(labels) })) {
    if (!hasLabels(labels, each.Labels)) continue
    const hasTools = each.Mounts?.some(({ Destination }) => Destination === TOOLS_FOLDER)
    const isInDoubt = NODE_OF_CONTAINER_LABEL in each.Labels && !hasTools
    const image = isInDoubt ? await unlessMissing(docker.getImage(each.ImageID).inspect()) : undefined
    if (!hasLabels(labels, image?.Config.Labels)) own.push(each)
  }
  return own
}

/** Returns whether the engine has chosen this name of a volume. */
export const isAnonymous = (volume = ''): boolean => /^[0-9a-f]{64}$/.test(volume)

/** Removes a container immediately, with its volumes that have no name. */
export async function removeContainer(container: Dockerode.Container): Promise<void> {
  // Podman's forced removal would first wait for a clean stop.
  await Promise.allSettled([container.kill()])
  await container.remove({ force: true, v: true })
}

/**
 * Removes the containers that have all these labels, and then such networks and volumes. It retries, because the engine
 * agent may be removing the same objects. `keepVolumes` keeps the volumes with data, and `except` lists the ids of
 * containers and the names of volumes that stay too.
 * @throws The engine's error.
 */
export async function removeOwned(
  { docker }: { readonly docker: Dockerode },
  labels: Labels,
  { keepVolumes = false, except = [] as readonly string[] } = {},
): Promise<void> {
  const filters = labelFilters(labels)
  for (let round = 1; ; round++) {
    const errors: unknown[] = []
    const note = (error: { statusCode?: number }) => error.statusCode === 404 || errors.push(error)
    const removeAll = (ids: string[], remove: (id: string) => Promise<unknown>) =>
      Promise.all(ids.filter(id => !except.includes(id)).map(id => remove(id).catch(note)))
    const listed = await ownContainers(docker, labels).catch(error => {
      // Podman can fail while it removes a container.
      if (error.statusCode !== 500) throw error
      errors.push(error)
      return []
    })
    const containers = listed.map(({ Id }) => Id)
    await removeAll(containers, id => removeContainer(docker.getContainer(id)))
    const networks = (await docker.listNetworks({ filters })).flatMap(({ Id, Labels }) =>
      hasLabels(labels, Labels) ? Id : [],
    )
    await removeAll(networks, id => docker.getNetwork(id).remove())
    const { Volumes } = await docker.listVolumes({ filters })
    const volumes = (Volumes ?? []).filter(
      ({ Name, Labels }) => hasLabels(labels, Labels) && (!keepVolumes || isAnonymous(Name)),
    )
    await removeAll(
      volumes.map(({ Name }) => Name),
      name => docker.getVolume(name).remove(),
    )
    if (errors.length === 0) return
    if (round === MAX_REMOVAL_ROUNDS) throw errors[0]
    await sleep(REMOVAL_PAUSE_MS)
  }
}
