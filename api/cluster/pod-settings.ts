// Settings of the pods of a group: image, CPU, memory and storage. Of these, only the image and the limits apply to
// nodes on one machine (local/start/limits.ts).
import { z } from 'zod'
import { canonicalCpu, canonicalMemory, cpu, memory, memoryBytes, milliCores } from '../values/quantity.ts'

/**
 * `[host[:port]/]path[:tag][@digest]`, as the distribution specification has it (github.com/distribution/reference).
 */
const imagePattern =
  /^([a-zA-Z0-9][-a-zA-Z0-9.]*(:\d+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*(:[A-Za-z0-9_][-A-Za-z0-9_.]{0,127})?(@sha256:[0-9a-f]{64})?$/
export const image = z
  .string()
  .min(1)
  .max(512)
  .regex(imagePattern, 'expected the name of an image')
  .meta({ title: 'the name of an image', examples: ['registry.example.com/trellis-node:0.1.0'] })

const amounts = z
  .strictObject({
    cpu: cpu({ min: '1m', max: '1024' }).optional().describe('CPU time in cores; `250m` is a quarter of a core.'),
    memory: memory({ min: '1Mi', max: '16Ti' })
      .optional()
      .describe('Memory as a Kubernetes quantity; a plain number counts bytes.'),
  })
  .optional()

const resources = z
  .strictObject({
    requests: amounts.describe('What Kubernetes reserves for each node. It must not exceed `limits`.'),
    limits: amounts.describe('What each node may use at most, also on one machine. There a limit on CPU needs Linux.'),
  })
  .describe(
    "CPU and memory of each node. Default: on Kubernetes the values of the operator's chart, and otherwise no limits.",
  )

/**
 * `whenScaled` is `Delete`, because an unused volume costs money, and a node that comes back can fetch the chain again.
 */
const builtInStorage: Storage = { size: '1Gi', className: undefined, whenScaled: 'Delete' }

const storage = z
  .strictObject({
    size: memory({ min: '16Mi', max: '64Ti' })
      .meta({ title: 'an amount of storage' })
      .optional()
      .describe(`Size of each volume. Default: \`${builtInStorage.size}\`.`),
    className: z
      .string()
      .min(1)
      .max(253)
      .regex(/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/, 'expected the name of a StorageClass')
      .meta({ title: 'the name of a StorageClass', examples: ['standard'] })
      .optional()
      .describe(
        "Class of the volumes. It cannot change once a group has volumes. Default: the cluster's default class.",
      ),
    whenScaled: z
      .enum(['Retain', 'Delete'])
      .optional()
      .describe(
        `What happens to the volumes of the nodes that a lower \`count\` removes. Default: \`${builtInStorage.whenScaled}\`.`,
      ),
  })
  .describe(
    "On Kubernetes: a persistent volume for each node. Default: none, so a node's data is deleted with its pod.",
  )

/** Settings in `defaults` and groups. A group is one StatefulSet, so a single node cannot have its own. */
export const podSettings = { resources: resources.optional(), storage: storage.optional() }

export interface PodSettingsLayer {
  readonly resources?: z.infer<typeof resources> | undefined
  readonly storage?: z.infer<typeof storage> | undefined
}

/** Amounts in the API server's notation. */
export interface Resources {
  readonly requests: { readonly cpu?: string; readonly memory?: string }
  readonly limits: { readonly cpu?: string; readonly memory?: string }
}

export interface Storage {
  readonly size: string
  /** If this is undefined, the cluster's default class applies. */
  readonly className: string | undefined
  readonly whenScaled: 'Retain' | 'Delete'
}

/** Returns the CPU time and memory of all layers together. Later layers win, field by field. */
export function mergeResources(...layers: readonly PodSettingsLayer[]): Resources {
  const lastValue = (of: 'requests' | 'limits', field: 'cpu' | 'memory') =>
    layers.findLast(({ resources }) => resources?.[of]?.[field] !== undefined)?.resources?.[of]?.[field]
  const amountsOf = (of: 'requests' | 'limits') => {
    const cpu = lastValue(of, 'cpu')
    const memory = lastValue(of, 'memory')
    return {
      ...(cpu !== undefined && { cpu: canonicalCpu(cpu) }),
      ...(memory !== undefined && { memory: canonicalMemory(memory) }),
    }
  }
  return { requests: amountsOf('requests'), limits: amountsOf('limits') }
}

/** Returns the volume that the layers describe together, or undefined if no layer has `storage`. */
export function mergeStorage(...layers: readonly PodSettingsLayer[]): Storage | undefined {
  const wanted = layers.flatMap(({ storage }) => storage ?? [])
  if (wanted.length === 0) return undefined
  const size = wanted.findLast(each => each.size !== undefined)?.size
  return {
    size: size === undefined ? builtInStorage.size : canonicalMemory(size),
    className: wanted.findLast(each => each.className !== undefined)?.className,
    whenScaled: wanted.findLast(each => each.whenScaled !== undefined)?.whenScaled ?? builtInStorage.whenScaled,
  }
}

/**
 * Returns `wanted`, completed from `defaults`. If only a request or only a limit is wanted, the default of the other is
 * adjusted. The request then never exceeds the limit, which an API server would refuse.
 */
export function completeResources(wanted: Resources, defaults: Resources): Resources {
  const cpu = completeAmount(wanted, defaults, 'cpu', milliCores)
  const memory = completeAmount(wanted, defaults, 'memory', memoryBytes)
  return { requests: { ...cpu.request, ...memory.request }, limits: { ...cpu.limit, ...memory.limit } }
}

/** Does what `completeResources` describes for one resource. `size` converts a quantity into a number. */
function completeAmount(
  wanted: Resources,
  defaults: Resources,
  field: 'cpu' | 'memory',
  size: (amount: string) => number,
) {
  let request = wanted.requests[field] ?? defaults.requests[field]
  let limit = wanted.limits[field] ?? defaults.limits[field]
  if (request !== undefined && limit !== undefined && size(request) > size(limit)) {
    if (wanted.limits[field] === undefined) limit = request
    else request = limit
  }
  return {
    request: request === undefined ? {} : { [field]: request },
    limit: limit === undefined ? {} : { [field]: limit },
  }
}
