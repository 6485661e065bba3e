// The labels of everything that Trellis creates in an engine, and the removal by label. Trellis removes nothing that
// lacks them.
import { setTimeout as sleep } from 'node:timers/promises'
import type Dockerode from 'dockerode'

export const OWNER_LABEL = 'trellis.dev/owner'
export const TESTNET_OF_OWNER_LABEL = 'trellis.dev/testnet'
/** The name of the node or the service that a container runs. */
export const NODE_OF_CONTAINER_LABEL = 'trellis.dev/node'
const MAX_REMOVAL_ROUNDS = 40
const REMOVAL_PAUSE_MS = 250

/**
 * Returns the labels of a testnet. `owner` is a random id that tells testnets in the same engine apart. The name of the
 * testnet is only for people.
 */
export const ownedLabels = (owner: string, testnet: string): Record<string, string> => ({
  [OWNER_LABEL]: owner,
  [TESTNET_OF_OWNER_LABEL]: testnet,
})

/** Removes a container immediately, with its volumes that have no name. */
export async function removeContainer(container: Dockerode.Container): Promise<void> {
  // Podman's forced removal would first wait for a clean stop.
  await Promise.allSettled([container.kill()])
  await container.remove({ force: true, v: true })
}

/**
 * Removes the owner's containers, and then its networks and volumes. It retries, because the engine agent may be
 * removing the same objects. `except` lists the ids of containers and the names of volumes that stay.
 * @throws The engine's error.
 */
export async function removeOwned(
  { docker }: { readonly docker: Dockerode },
  owner: string,
  { keepVolumes = false, except = [] as readonly string[] } = {},
): Promise<void> {
  const filters = { label: [`${OWNER_LABEL}=${owner}`] }
  for (let round = 1; ; round++) {
    const errors: unknown[] = []
    const note = (error: { statusCode?: number }) => error.statusCode === 404 || errors.push(error)
    const removeAll = (ids: string[], remove: (id: string) => Promise<unknown>) =>
      Promise.all(ids.filter(id => !except.includes(id)).map(id => remove(id).catch(note)))
    const listed = await docker.listContainers({ all: true, filters }).catch(error => {
      // Podman can fail while it removes a container.
      if (error.statusCode !== 500) throw error
      errors.push(error)
      return []
    })
    const containers = listed.map(({ Id }) => Id)
    await removeAll(containers, id => removeContainer(docker.getContainer(id)))
    const networks = (await docker.listNetworks({ filters })).map(({ Id }) => Id)
    await removeAll(networks, id => docker.getNetwork(id).remove())
    const volumes = keepVolumes ? [] : (await docker.listVolumes({ filters })).Volumes?.map(({ Name }) => Name)
    await removeAll(volumes ?? [], name => docker.getVolume(name).remove())
    if (errors.length === 0) return
    if (round === MAX_REMOVAL_ROUNDS) throw errors[0]
    await sleep(REMOVAL_PAUSE_MS)
  }
}
