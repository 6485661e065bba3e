// Finds the settings that would keep the private copy of a Compose project from being isolated from the user's own
// containers. Pure.
import { posix } from 'node:path'
import { containerStopSignal } from '../inspected.ts'
import { type ComposeMember, type ComposeModel, composeMembers, wordsOf } from './model.ts'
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

/** Returns the problems of all services that the project starts. */
export function isolationProblems(model: ComposeModel, machine: ComposeMachine): ComposeProblem[] {
  const { mounts } = planMounts(model, composeMembers(model), machine.sourceAt)
  return [...mounts].flatMap(([member, own]) => {
    const found = [
      ...fieldProblems(member),
      ...networkProblems(member, model),
      ...socketProblems(member, own, model, machine),
    ]
    return found.map(finding => ({ service: member.service, ...finding }))
  })
}

/** Yields the fields of a service that reach outside the project, or that Trellis cannot honour. */
function* fieldProblems({ service, written }: ComposeMember): Generator<Finding> {
  const { volumes_from = [], provider, ipc, stop_signal: signal } = written
  const finding = (what: string, fields: Record<string, unknown>) => ({ what, fix: inService(service, fields) })
  if (provider) yield finding('has a `provider`, which acts outside of the engine', { scale: 0 })
  const { foreign, own = [] } = Object.groupBy(volumes_from, each =>
    each.startsWith('container:') ? 'foreign' : 'own',
  )
  if (foreign)
    yield finding(`has the volumes of \`${foreign[0]}\`, which is no part of the project`, {
      volumes_from: replacing(own),
    })
  if (ipc?.startsWith('container:'))
    yield finding(`shares memory with \`${ipc}\`, which is no part of the project`, { ipc: reset() })
  for (const hook of ['post_start', 'pre_stop'])
    if (written[hook])
      yield finding(`has \`${hook}\`, which Trellis would not run when it restarts the program`, { [hook]: reset() })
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
  if (written.use_api_socket)
    yield { what: through('`use_api_socket`'), fix: inService(service, { use_api_socket: false }) }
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
