// Finds the fields of a file that have no effect outside a cluster. The same file must work in a cluster, on one
// machine and in a simulation, so these fields get a warning and are not refused.
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { listed } from '../../foundation/text/listed.ts'

/** Returns the paths of these fields in each of the three places that can set them. */
const inLayers = (...fields: string[]): string[] =>
  ['defaults', 'groups', 'services'].flatMap(layer => fields.map(field => `${layer}.${field}`))

const ofCluster = [...inLayers('pod.*', 'storage', 'resources.requests', 'expose'), 'chaos.runnerPod', 'bridges.image']

/** These are paths below `spec`, without indexes. A `*` stands for every field. */
const unusedBy = {
  processes: [...ofCluster, 'groups.client.dataPaths'],
  containers: [...ofCluster, ...inLayers('pod.securityContext.*', 'pod.env.valueFrom')],
  simulation: [...ofCluster, ...inLayers('resources.limits'), 'image', 'ttl'],
}
/** Matches the fields of `pod` that containers on one machine do use. */
const USED_BY_CONTAINERS = /\.pod\.(imagePullPolicy|env|securityContext(\.(runAsUser|runAsGroup|fsGroup))?)$/
const ofExperiment = ['testnetVersion', 'faults.run.image', 'checks.image', 'workload.image']
const where = { processes: 'on one machine', containers: 'on one machine', simulation: 'in a simulation' }

/** Returns the places below `path` that have a value at this pattern. */
function placesOf(value: unknown, pattern: readonly string[], path: string): string[] {
  const [first, ...rest] = pattern
  if (value === undefined) return []
  if (first === undefined) return [path]
  if (Array.isArray(value)) return value.flatMap((each, index) => placesOf(each, pattern, `${path}[${index}]`))
  return Object.entries(value as object).flatMap(([key, each]) =>
    first === key || first === '*' ? placesOf(each, rest, `${path}.${key}`) : [],
  )
}

/** Returns a sentence that names the document's fields which do nothing in this world; undefined when it has none. */
export function unusedFieldsText(
  { kind, spec }: Testnet | ChaosExperiment,
  world: keyof typeof unusedBy,
): string | undefined {
  const patterns = kind === 'Testnet' ? unusedBy[world] : ofExperiment
  const places = patterns
    .flatMap(pattern => placesOf(spec, pattern.split('.'), 'spec'))
    .filter(place => world !== 'containers' || !USED_BY_CONTAINERS.test(place))
  if (places.length === 0) return undefined
  return `${listed(places, Infinity)} of the ${kind} ${places.length > 1 ? 'have' : 'has'} no effect ${where[world]}`
}
