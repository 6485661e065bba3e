// Finds the running containers that a Testnet selects by name or by label. It changes nothing in the engine.

import { formatPath } from '../../../api/parsing/errors.ts'
import { didYouMean } from '../../../api/parsing/explain.ts'
import type { Testnet, TestnetGroup } from '../../../api/testnet/testnet.ts'
import { required } from '../../../foundation/required.ts'
import { withSelected } from '../../../testnet/selected.ts'
import { LocalError } from '../../errors.ts'
import { connectEngine, type Engine } from '../engine.ts'
import { OWNER_LABEL } from '../labels.ts'

/**
 * Returns whether the selection includes the container with this name and these labels. Names must match in full, which
 * the engine's own filter does not demand. Trellis' own containers are never selected.
 */
export function selectsContainer(
  { names, labels = {} }: Pick<NonNullable<TestnetGroup['containers']>, 'names' | 'labels'>,
  name: string,
  containerLabels: Record<string, string> | null,
): boolean {
  if (containerLabels?.[OWNER_LABEL] !== undefined) return false
  return names?.includes(name) ?? Object.entries(labels).every(([key, value]) => containerLabels?.[key] === value)
}

/** Returns all containers of an engine. `network` is the id of the container whose network each one uses, or `host`. */
export const listContainers = async ({ docker }: Engine) =>
  (await docker.listContainers({ all: true })).map(({ Id, Names, Image, Labels, State, HostConfig }) => ({
    // A `--link` from another container adds a name with two slashes, which is skipped.
    source: Names.find(name => name.lastIndexOf('/') === 0)?.slice(1) ?? '',
    id: Id,
    image: Image,
    labels: Labels,
    state: State,
    network: /^(?:container:|(?=host$))(.+)/.exec(HostConfig?.NetworkMode ?? '')?.[1] ?? Id,
  }))

/** Returns the testnet with its containers as nodes. @throws LocalError */
export async function resolveContainers(testnet: Testnet, env: NodeJS.ProcessEnv): Promise<Testnet> {
  const engine = await connectEngine(env)
  const { docker, host } = engine
  const all = await listContainers(engine)
  const firstAt = new Map<string, string>()
  const found = testnet.spec.groups.map((group, index) => {
    const refusal = (message: string, fix: string) =>
      new LocalError('not-found', `spec.groups[${index}].containers: ${message}`, fix)
    const { names, labels = {}, port } = required(group.containers, 'the containers of group', group.name)
    const members = all.filter(each => selectsContainer({ names, labels }, each.source, each.labels))
    const missing = names?.find(name => !members.some(({ source }) => source === name))
    if (names && missing) {
      const others = all.flatMap(({ source }) => (names.includes(source) ? [] : source))
      throw refusal(
        `you have no container ${missing} at ${host}`,
        didYouMean(missing, others) ?? 'start it, or write its name as `docker ps` shows it',
      )
    }
    const pairs = Object.entries(labels).map(pair => pair.join('='))
    if (members.length === 0)
      throw refusal(
        `no container at ${host} has the labels ${pairs.join(', ')}`,
        'start the nodes, or write the labels that `docker inspect` shows',
      )
    // A container that does not run is refused, because leaving it out would hide a node that has crashed.
    const idle = members.find(({ state }) => state !== 'running')
    if (idle)
      throw refusal(
        `the container ${idle.source} does not run (it is ${idle.state})`,
        `${idle.state === 'paused' ? 'unpause' : 'start'} it, or select only the others`,
      )
    for (const { source, network } of members) {
      const first = firstAt.getOrInsert(`${network} ${port}`, source)
      if (first !== source)
        throw refusal(
          `${first} and ${source} share a network, so their \`port\` leads to one node`,
          'give each a group with its own port',
        )
    }
    return [group.name, members] as const
  })
  const describe = async ({ id, source }: (typeof all)[number]) => {
    const { StopTimeout } = (await docker.getContainer(id).inspect()).Config as { StopTimeout?: number }
    return { source, graceMs: 1_000 * (StopTimeout ?? 0) }
  }
  const sources = found.map(async ([group, members]) => [group, await Promise.all(members.map(describe))] as const)
  const selected = withSelected(testnet, new Map(await Promise.all(sources)))
  if ('value' in selected) return selected.value
  const { path, message, fix } = required(selected.violations[0], 'the first violation')
  throw new LocalError('refused', `${formatPath(path)}: ${message}`, fix)
}
