// Finds the containers that a Testnet selects. It only reads.
import { formatPath } from '../../../api/parsing/errors.ts'
import { didYouMean } from '../../../api/parsing/explain.ts'
import type { Testnet, TestnetGroup } from '../../../api/testnet/testnet.ts'
import { withSelected } from '../../../testnet/selected.ts'
import { LocalError } from '../../errors.ts'
import { connectEngine, type Engine } from '../engine.ts'
import { OWNER_LABEL } from '../labels.ts'

/** Returns whether a selection has a container. Names must match in full, which the engine's own filter does not demand. */
export function selectsContainer(
  { names, labels = {} }: Pick<NonNullable<TestnetGroup['containers']>, 'names' | 'labels'>,
  name: string,
  has: Record<string, string> | null,
): boolean {
  if (has?.[OWNER_LABEL] !== undefined) return false
  return names?.includes(name) ?? Object.entries(labels).every(([key, value]) => has?.[key] === value)
}

/** Returns all containers of an engine. `network` is the id of the one whose network it uses, or `host`. */
export const listContainers = async ({ docker }: Engine) =>
  (await docker.listContainers({ all: true })).map(({ Id, Names, Image, Labels, State, HostConfig }) => ({
    // A link of another container adds a name with two slashes.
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
    const { names, labels = {} } = group.containers!
    const own = all.filter(each => selectsContainer({ names, labels }, each.source, each.labels))
    const missing = names?.find(name => !own.some(({ source }) => source === name))
    if (missing) {
      const others = all.flatMap(({ source }) => (names!.includes(source) ? [] : source))
      throw refusal(
        `you have no container ${missing} at ${host}`,
        didYouMean(missing, others) ?? 'start it, or write its name as `docker ps` shows it',
      )
    }
    const pairs = Object.entries(labels).map(pair => pair.join('='))
    if (own.length === 0)
      throw refusal(
        `no container at ${host} has the labels ${pairs.join(', ')}`,
        'start the nodes, or write the labels that `docker inspect` shows',
      )
    // To leave it out would hide a node that has crashed.
    const idle = own.find(({ state }) => state !== 'running')
    if (idle)
      throw refusal(
        `the container ${idle.source} does not run (it is ${idle.state})`,
        `${idle.state === 'paused' ? 'unpause' : 'start'} it, or select only the others`,
      )
    for (const { source, network } of own) {
      const first = firstAt.getOrInsert(`${network} ${group.containers!.port}`, source)
      if (first !== source)
        throw refusal(
          `${first} and ${source} share a network, so their \`port\` leads to one node`,
          'give each a group with its own port',
        )
    }
    return [group.name, own] as const
  })
  const describe = async ({ id, source }: (typeof all)[number]) => {
    const { StopTimeout } = (await docker.getContainer(id).inspect()).Config as { StopTimeout?: number }
    return { source, graceMs: 1_000 * (StopTimeout ?? 0) }
  }
  const sources = found.map(async ([group, own]) => [group, await Promise.all(own.map(describe))] as const)
  const selected = withSelected(testnet, new Map(await Promise.all(sources)))
  if ('value' in selected) return selected.value
  const { path, message, fix } = selected.violations[0]!
  throw new LocalError('refused', `${formatPath(path)}: ${message}`, fix)
}
