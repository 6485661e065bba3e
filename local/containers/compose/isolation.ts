// Finds the settings that would keep the private copy of a Compose project from being isolated from the user's own
// containers. Pure.
import { posix } from 'node:path'
import { formatPath } from '../../../api/parsing/errors.ts'
import { containerStopSignal } from '../inspected.ts'
import { type FieldTable, PROJECT_FIELDS, SERVICE_FIELDS, type UnfitField, unfitFields } from './fields.ts'
import {
  type ComposeMember,
  type ComposeModel,
  type ComposeService,
  composeMembers,
  imageBuilders,
  replicasOf,
  wordsOf,
} from './model.ts'
import { type BindSource, type PlannedMount, planMounts } from './mounts.ts'
import { type ComposeProblem, inService, replacing, reset } from './problems.ts'

export interface ComposeMachine {
  readonly sourceAt: (path: string) => BindSource
  /** The paths of the engines' sockets that this machine is known to have. */
  readonly sockets: readonly string[]
}

const SOCKET_NAME = /\/(docker|podman|containerd)(\.raw)?\.sock(\.raw)?$/
/**
 * Matches the folders that usually contain an engine's socket. They are matched by name, because the engine may run on
 * another machine.
 */
const SOCKET_FOLDER = /^(\/|\/var|(\/var)?\/run(\/user(\/\d+)?)?(\/docker)?(\/podman|\/containerd)?)$/
const SOCKET_DANGER = 'so it could change your containers, or start some that no fault reaches'

type Finding = Omit<ComposeProblem, 'service'>

/** The types of mounts that mounts.ts makes private, or that cannot change the user's data. */
const MOUNT_TYPES = ['bind', 'volume', 'tmpfs', 'image']

/** Returns the problems of the project, and of all services that it starts or builds. */
export function isolationProblems(model: ComposeModel, machine: ComposeMachine): ComposeProblem[] {
  const { mounts } = planMounts(model, composeMembers(model), machine.sourceAt)
  const ofMembers = [...mounts].flatMap(([member, own]) => {
    const found = [
      ...refusedFields(member.service, member.written),
      ...fieldProblems(member),
      ...networkProblems(member, model),
      ...socketProblems(member, own, model, machine),
    ]
    return found.map(finding => ({ service: member.service, ...finding }))
  })
  const ofBuilds = imageBuilders(model)
    .filter(({ written }) => replicasOf(written) === 0)
    .flatMap(({ service, written: { build } }) => refusedFields(service, { build }).map(it => ({ service, ...it })))
  return [...projectFieldProblems(model), ...withHooksNamed(ofMembers, model), ...ofBuilds]
}

/**
 * Returns the problems with those of a hook under the name of its service. What a hook only inherits is left out,
 * because the fix of the service corrects it. An override file cannot change a hook, so its fix is a text.
 */
function withHooksNamed(problems: readonly Required<ComposeProblem>[], { services }: ComposeModel): ComposeProblem[] {
  return problems.flatMap(problem => {
    const service = services[problem.service]?.['x-hook-of']
    if (service === undefined) return problem
    const what = problem.what.replaceAll(problem.service, service)
    if (problems.some(other => other.service === service && other.what === what)) return []
    const isInHook = typeof problem.fix !== 'string' && problem.fix.some(({ path }) => path[0] === 'services')
    const fix = isInHook ? 'remove that from the hook' : problem.fix
    return { service, what: `has a \`pre_start\` hook that ${what}`, fix }
  })
}

const refusalsIn = (value: object, fields: FieldTable): UnfitField[] =>
  [...unfitFields(value, fields)].filter(({ kind }) => kind === 'refused')

/** Returns the fix that removes a field. An override file cannot reach into a list. */
const removalOf = (path: UnfitField['path']): ComposeProblem['fix'] =>
  path.every(key => typeof key === 'string') ? [{ path, value: reset() }] : 'remove that field'

/** Returns the fields outside the services that fields.ts refuses or does not know. */
const projectFieldProblems = (model: ComposeModel): ComposeProblem[] =>
  refusalsIn({ ...model, services: {} }, PROJECT_FIELDS).map(({ path, why }) => ({
    what: `the Compose project has \`${formatPath(path)}\`, ${why}`,
    fix: removalOf(path),
  }))

/** Returns the fields of a service that fields.ts refuses or does not know. */
const refusedFields = (service: string, written: ComposeService): Finding[] =>
  refusalsIn(written, SERVICE_FIELDS).map(({ path, why }) => ({
    what: `has \`${formatPath(path)}\`, ${why}`,
    // A service with a provider has no image, so it cannot run without it.
    fix: path[0] === 'provider' ? inService(service, { scale: 0 }) : removalOf(['services', service, ...path]),
  }))

/** Yields the values of a service's fields that reach outside the project, or that Trellis cannot honour. */
function* fieldProblems({ service, written }: ComposeMember): Generator<Finding> {
  const { volumes = [], volumes_from = [], ipc, stop_signal: signal } = written
  const finding = (what: string, fields: Record<string, unknown>) => ({ what, fix: inService(service, fields) })
  for (const { type, target } of volumes)
    if (!MOUNT_TYPES.includes(type))
      yield finding(`has a mount of the type \`${type}\` at ${target}, of which Trellis cannot make a private copy`, {
        volumes: [{ type: 'volume', target }],
      })
  const { foreign, own = [] } = Object.groupBy(volumes_from, each =>
    each.startsWith('container:') ? 'foreign' : 'own',
  )
  if (foreign)
    yield finding(`has the volumes of \`${foreign[0]}\`, which is no part of the project`, {
      volumes_from: replacing(own),
    })
  if (ipc?.startsWith('container:'))
    yield finding(`shares memory with \`${ipc}\`, which is no part of the project`, { ipc: reset() })
  if (signal && !containerStopSignal(signal))
    yield finding(`has \`stop_signal: ${signal}\`, which Trellis cannot send`, { stop_signal: 'SIGTERM' })
}

/** Yields the network settings of which no private copy can be made, and addresses that need a published port. */
function* networkProblems(
  { service, written }: ComposeMember,
  { services, networks = {} }: ComposeModel,
): Generator<Finding> {
  const { network_mode: mode = '' } = written
  if (!/^(|none|service:.*)$/.test(mode)) {
    const why =
      mode === 'host'
        ? 'so its ports and faults would be those of the whole machine'
        : 'which is a network of your own containers'
    yield {
      what: `has \`network_mode: ${mode}\`, ${why} (without it, others reach it as ${service})`,
      fix: inService(service, { network_mode: reset() }),
    }
  }
  for (const [name, joined] of Object.entries(written.networks ?? {})) {
    const { external, driver = 'bridge' } = networks[name] ?? {}
    if (driver !== 'bridge')
      yield {
        what: `is in the ${driver} network ${name}, of which Trellis cannot make a private copy`,
        fix: [{ path: ['networks', name], value: { driver: 'bridge', driver_opts: reset() } }],
      }
    if (external && joined?.ipv4_address) {
      // Other files may contain that address. So the fix keeps it, and gives the copy a subnet that includes it.
      const subnet = subnetAround(Object.values(services).flatMap(it => it.networks?.[name]?.ipv4_address ?? []))
      yield {
        what: `has a fixed address in the external network ${name}`,
        fix: [{ path: ['networks', name], value: { external: false, ipam: { config: [{ subnet }] } } }],
      }
    }
    if (external && joined?.ipv6_address)
      yield {
        what: `has a fixed IPv6 address in the external network ${name}`,
        fix: [{ path: ['services', service, 'networks', name, 'ipv6_address'], value: reset() }],
      }
  }
  for (const [address, port] of wordsOf(written).matchAll(/host\.(?:docker|containers)\.internal:(\d+)/g))
    for (const [other, { ports = [] }] of Object.entries(services))
      for (const { target } of ports.filter(({ published }) => published === port))
        yield {
          what: `reaches the project at ${address}, but Trellis publishes no ports`,
          fix: `write ${other}:${target} in its place`,
        }
}

/** Returns the smallest subnet of at least 256 addresses that has all of these. A bridge takes only one subnet. */
function subnetAround(addresses: readonly string[]): string {
  const numbers = addresses.map(address => address.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0))
  const lowest = Math.min(...numbers)
  const prefix = Math.min(24, Math.clz32(lowest ^ Math.max(...numbers)))
  const first = lowest - (lowest % 2 ** (32 - prefix))
  return `${[24, 16, 8, 0].map(shift => (first >>> shift) & 255).join('.')}/${prefix}`
}

/** Yields each way in which a service gets the socket of the container engine. */
function* socketProblems(
  { service, written }: ComposeMember,
  mounts: readonly PlannedMount[],
  model: ComposeModel,
  { sourceAt, sockets }: ComposeMachine,
): Generator<Finding> {
  const spellings = (path: string): string[] => [posix.resolve(path), sourceAt(path).path]
  const known = sockets.flatMap(spellings)
  const isSocket = (path: string): boolean => SOCKET_NAME.test(path) || known.includes(path)
  const hasSocket = (path: string): boolean =>
    SOCKET_FOLDER.test(path) || known.some(each => each.startsWith(`${path}/`))
  const through = (way: string): string => `has the engine's socket through ${way}, ${SOCKET_DANGER}`
  for (const { type, source = '', target, place } of mounts) {
    // A socket can also be used through a read-only mount. A folder that Trellis copies has no sockets.
    if (type === 'bind' && spellings(source).some(path => isSocket(path) || (!place && hasSocket(path))))
      yield {
        what: through(`the mount ${source}:${target}`),
        fix: inService(service, { volumes: [{ type: 'tmpfs', target }] }),
      }
  }
  // Compose also mounts the files of configs and secrets.
  for (const kind of ['configs', 'secrets'] as const)
    for (const { source } of written[kind] ?? []) {
      const file = model[kind]?.[source]?.file
      if (file && spellings(file).some(path => isSocket(path) || hasSocket(path)))
        yield { what: through(`\`${kind}.${source}\``), fix: [{ path: [kind, source, 'file'], value: '/dev/null' }] }
    }
}
