// A Compose project as `compose config` prints it, and the containers that it starts. Only the fields that Trellis
// reads are declared here, and fields.ts lists all. Pure.
import { required } from '../../../foundation/required.ts'
import { compareNaturally, nodeNameFor } from '../../../testnet/selected.ts'

export interface ComposeMount {
  readonly type: string
  readonly source?: string
  readonly target: string
  readonly read_only?: boolean | undefined
  readonly bind?: object
  readonly volume?: { readonly subpath?: string; readonly nocopy?: boolean }
}

interface JoinedNetwork {
  readonly aliases?: string[]
  readonly ipv4_address?: string
  readonly ipv6_address?: string
}

export interface ComposeService {
  readonly [field: string]: unknown
  readonly image?: string
  readonly entrypoint?: readonly string[] | null
  readonly command?: readonly string[] | null
  readonly environment?: Readonly<Record<string, string | null>>
  readonly user?: string
  readonly container_name?: string
  readonly hostname?: string
  readonly network_mode?: string
  readonly networks?: Readonly<Record<string, JoinedNetwork | null>>
  readonly ipc?: string
  readonly links?: readonly string[]
  readonly ports?: readonly { readonly target: number; readonly published?: string }[]
  readonly volumes?: readonly ComposeMount[]
  readonly volumes_from?: readonly string[]
  readonly configs?: readonly { readonly source: string }[]
  readonly secrets?: readonly { readonly source: string }[]
  readonly tmpfs?: readonly string[]
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>
  readonly labels?: object
  readonly cap_add?: readonly string[]
  readonly scale?: number
  readonly deploy?: {
    readonly resources?: { readonly limits?: { readonly memory?: unknown } }
    readonly replicas?: number
    readonly restart_policy?: { readonly condition?: string }
  }
  readonly restart?: string
  readonly platform?: string
  readonly stop_signal?: string
  readonly stop_grace_period?: string
  readonly pre_start?: readonly ComposeService[]
  /** The service whose `pre_start` hook this one is (hooks.ts). */
  readonly 'x-hook-of'?: string
}

interface Resource {
  readonly name?: string
  readonly file?: string
  readonly external?: boolean
  readonly driver?: string
  readonly driver_opts?: Readonly<Record<string, string>>
  readonly ipam?: { readonly config?: readonly { readonly subnet?: string }[] }
}

export interface ComposeModel {
  readonly name: string
  readonly services: Readonly<Record<string, ComposeService>>
  readonly networks?: Readonly<Record<string, Resource>>
  readonly volumes?: Readonly<Record<string, Resource>>
  readonly configs?: Readonly<Record<string, Resource>>
  readonly secrets?: Readonly<Record<string, Resource>>
}

/** A *member* is one container of the project: a node, another service or a setup service. */
export interface ComposeMember {
  /** The member's name in faults and verdicts. */
  readonly name: string
  readonly service: string
  /** The name of the member's service in the private copy, in which each replica is a separate service. */
  readonly key: string
  readonly image: string
  /** The names by which other containers may reach it. */
  readonly hostNames: readonly string[]
  /** The key of the member whose network namespace it uses. */
  readonly namespace: string
  /** Whether it is a *setup service*, which means that another service waits until it has completed. */
  readonly isSetup: boolean
  readonly written: ComposeService
}

/**
 * Parses the output of `compose config`. Compose doubles each `$` in a value there, so that it can read its output
 * again.
 */
export const parseComposeModel = (json: string): ComposeModel =>
  JSON.parse(json, (_, value) => (typeof value === 'string' ? value.split('$$').join('$') : value))
/** Returns the model as JSON that Compose can read, with each `$` doubled again. */
export const printComposeModel = (model: ComposeModel): string =>
  JSON.stringify(model, (_, value) => (typeof value === 'string' ? value.split('$').join('$$') : value))

export const fixedSubnets = ({ networks = {} }: ComposeModel): string[] =>
  Object.values(networks).flatMap(({ ipam }) => ipam?.config?.flatMap(({ subnet }) => subnet ?? []) ?? [])

export function restartPolicyOf({ restart = 'no', deploy }: ComposeService): 'no' | 'on-failure' | 'always' {
  const policy = deploy?.restart_policy ? (deploy.restart_policy.condition ?? 'any') : restart
  return policy.startsWith('no') ? 'no' : policy.startsWith('on-failure') ? 'on-failure' : 'always'
}

const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 }

/** Returns the service's `stop_grace_period` in milliseconds, or 0 if it sets none. */
export const gracePeriodMs = ({ stop_grace_period: grace = '' }: ComposeService): number =>
  grace
    .matchAll(/([\d.]+)(ms|[hms])/g)
    .reduce(
      (sum, [, count, unit]) => sum + Number(count) * required(UNIT_MS[required(unit, 'the unit')], 'the unit', unit),
      0,
    )

export const tmpfsPaths = ({ tmpfs = [], volumes = [] }: ComposeService): string[] => [
  ...tmpfs.map(each => required(each.split(':')[0], 'the path of a tmpfs')),
  ...volumes.flatMap(({ type, target }) => (type === 'tmpfs' ? target : [])),
]

/** Returns the folder that a volume binds, if it is only another name for one. */
export const boundFolder = ({ driver_opts: { device, o = '' } = {} }: Resource = {}): string | undefined =>
  /\br?bind\b/.test(o) ? device : undefined

export const replicasOf = ({ scale, deploy }: ComposeService): number => scale ?? deploy?.replicas ?? 1

export const isHook = (written: ComposeService): boolean => written['x-hook-of'] !== undefined

export const imageOf = ({ name, services }: ComposeModel, service: string): string =>
  services[service]?.image ?? `${name}-${service}`

/** Returns the services that build an image. One with `scale: 0` may do so for others, and starts no container. */
export const imageBuilders = (model: ComposeModel): Pick<ComposeMember, 'service' | 'image' | 'written'>[] =>
  Object.entries(model.services)
    .filter(([, written]) => written.build)
    .map(([service, written]) => ({ service, image: imageOf(model, service), written }))

/**
 * Returns a text that is equal for all images that are built from the same Dockerfile and stage. Returns undefined for
 * an image that the project does not build.
 */
export function recipeOf(model: ComposeModel, image: string): string | undefined {
  const builder = imageBuilders(model).find(each => each.image === image)
  if (!builder) return undefined
  // The arguments are left out, because they often name the node.
  const { context, dockerfile, dockerfile_inline, target } = builder.written.build as Record<string, unknown>
  return JSON.stringify([context, dockerfile, dockerfile_inline, target])
}

/** Returns the containers that the project starts. Their names never collide with the name of one of the `groups`. */
export function composeMembers(
  model: ComposeModel,
  groups: readonly { readonly name: string }[] = [],
): ComposeMember[] {
  const { name: project, services } = model
  const ownerOf = (key: string): string => {
    const other = /^service:(.+)/.exec(services[key]?.network_mode ?? '')?.[1]
    return other ? ownerOf(other) : key
  }
  const taken = new Set(['supervisor', ...groups.map(({ name }) => name)])
  // Hooks come last, so that they never change the names of the other members, or the volumes of their kept data.
  const sorted = Object.entries(services).sort(
    ([a, first], [b, second]) => Number(isHook(first)) - Number(isHook(second)) || compareNaturally(a, b),
  )
  return sorted.flatMap(([service, written]) => {
    const { container_name, hostname } = written
    const scale = replicasOf(written)
    const image = imageOf(model, service)
    const isSetup = Object.values(services).some(
      ({ depends_on }) => depends_on?.[service]?.condition === 'service_completed_successfully',
    )
    return Array.from({ length: scale }, (_, index) => {
      const numbered = `${service}-${index + 1}`
      const key = index === 0 ? service : `${service}.replica${index + 1}`
      const hostNames = [...new Set([service, container_name ?? `${project}-${numbered}`, hostname ?? service])]
      const name = nodeNameFor(
        scale > 1 ? numbered : service,
        taken.union(new Set(Object.keys(services).filter(other => other !== service))),
      )
      taken.add(name)
      const namespace = ownerOf(service) === service ? key : ownerOf(service)
      return { name, service, key, image, hostNames, namespace, isSetup, written }
    })
  })
}

/** Returns the command and the variables of a service as one text. */
export const wordsOf = ({ entrypoint, command, environment = {} }: ComposeService): string =>
  [entrypoint, command, Object.values(environment)].flat().join(' ')

/**
 * Returns whether `member` needs `other`, because it names it in `depends_on`, or has its address in a command or a
 * variable.
 */
export const needsMember = (member: ComposeMember, other: ComposeMember): boolean =>
  other.service in (member.written.depends_on ?? {}) || dialsMember(member, other)

/** Returns whether the command or a variable of a member contains an address of `other`. */
export function dialsMember({ written }: ComposeMember, other: ComposeMember): boolean {
  const joined = Object.values(other.written.networks ?? {})
  const hosts = [...other.hostNames, ...joined.flatMap(it => [it?.aliases ?? [], it?.ipv4_address ?? []].flat())]
  const named = wordsOf(written).matchAll(/(?<=:\/\/|@)[\w.-]+|[\w.-]+(?=:\d)/g)
  return named.some(([host]) => hosts.includes(host))
}
