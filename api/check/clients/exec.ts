// Rules of `client.exec`, with and without a preset.

import { executionSpecs, releasedPrograms } from '../../../clients/families/specs.ts'
import { isOlder } from '../../../foundation/text/versions.ts'
import { type ExecSettings, hasOwnQuery, MAIN_PROCESS, parsePort, sendsTransactions } from '../../client/exec.ts'
import {
  listPlaceholders,
  nodePlaceholders,
  peerPlaceholders,
  placeholdersIn,
  setupPlaceholders,
} from '../../client/placeholders.ts'
import { MAX_CLIENT_PORTS } from '../../observing/observation.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import { calendarPlaceholders } from '../../testnet/preset-calendar.ts'
import { type ClientSettings, clientNameOf, isReleased, knownClients } from '../../testnet/protocols.ts'
import { isOfDependency } from '../../testnet/several-testnets.ts'
import type { Testnet } from '../../testnet/testnet.ts'
import { checkAlarmSettings } from './alarms.ts'
import { checkClientApi } from './client-api.ts'
import { checkTexts } from './placeholders.ts'

type Spec = Testnet['spec']

const PORTS = { least: 1, most: 65_535 }
/** Returns whether the port belongs to a sidecar or its relays. */
const isReserved = (port: number): boolean => (port >= 17_400 && port < 17_410) || (port >= 17_499 && port < 18_000)

/** Checks the `client` of each group: its command, version, ports, processes, placeholders, alarms and API. */
export function checkExec({ spec }: Testnet): RuleViolation[] {
  const firstSetup = spec.groups.find(({ client }) => client?.exec?.setup)
  return spec.groups.flatMap(({ client, role }, index) => {
    const path: Path = ['spec', 'groups', index, 'client']
    const placed = (violation: RuleViolation): RuleViolation => ({ ...violation, path: [...path, ...violation.path] })
    if (!client) return []
    if (client.dataPaths && spec.chain.execution)
      return [placed(refused(['dataPaths'], 'chain.execution', 'remove it'))]
    if (client.dataPaths?.some(each => each.includes('{')))
      return [placed({ path: ['dataPaths'], message: 'has placeholders only with `spec.compose`', fix: 'remove them' })]
    if (!client.exec) return [...checkVersion(client, spec), ...checkPlaceholders(client, spec)].map(placed)
    const { exec } = client
    const isOtherSetup = exec.setup && JSON.stringify(exec.setup) !== JSON.stringify(firstSetup?.client?.exec?.setup)
    const violations: RuleViolation[] = [
      ...checkCommand(client, spec),
      ...checkEngineCommands(exec),
      ...checkVersion(client, spec),
      ...checkQuery(exec, spec),
      ...checkLoad(exec, role, spec),
      ...checkPorts(client, spec),
      ...checkProcesses(client, spec),
      ...checkPlaceholders(client, spec),
      ...checkAlarmSettings(exec.alarms),
      ...checkClientApi(exec, placeholdersOf(client, spec), spec).map(each => ({
        ...each,
        path: ['exec', ...each.path],
      })),
      ...when(isOtherSetup, {
        path: ['exec', 'setup'],
        message: `differs from that of group \`${firstSetup?.name}\`, and a testnet has one setup`,
        fix: 'write all commands in one group: every node gets the files',
      }),
    ]
    return violations.map(placed)
  })
}

const when = (condition: unknown, violation: RuleViolation): RuleViolation[] => (condition ? [violation] : [])
/** Returns the violation of a field that cannot be combined with the field `besides`. */
const refused = (path: Path, besides: string, fix: string): RuleViolation => ({
  path,
  atKey: true,
  message: `does not apply with \`${besides}\``,
  fix,
})

const checkCommand = ({ exec }: ClientSettings, { chain }: Spec): RuleViolation[] =>
  when(chain.protocol === 'exec' && !exec?.command, {
    path: ['exec', 'command'],
    message: 'is missing',
    fix: 'write the program and its arguments',
  })

/**
 * Refuses a command that starts a container. The container is a child of its engine, so no fault on the command would
 * reach it.
 */
const checkEngineCommands = ({ command }: ExecSettings): RuleViolation[] =>
  when(/^(\S*\/)?(sudo )?(docker|podman|nerdctl)(-compose)? /.test(command?.join(' ') ?? ''), {
    path: ['exec', 'command'],
    message: 'starts a container, and faults would hit only this command, not the container',
    fix: 'write the image into `client.image`, and here the command inside it (docs/guides/containers.md)',
  })

/** Checks that Trellis can get the release in `client.version`. The paths of the violations begin below `client`. */
export function checkVersion(client: ClientSettings, { chain }: Spec): RuleViolation[] {
  if (!client.version) return []
  if (client.command) return [refused(['version'], 'command', 'remove one of them')]
  const program = client.exec?.command?.[0] ?? clientNameOf(chain, client)
  const oldest = chain.execution && executionSpecs[chain.execution].oldest
  if (oldest && isOlder(client.version, oldest.version))
    return [{ path: ['version'], message: oldest.why, fix: `write ${oldest.version} or later` }]
  return when(!isReleased(program), {
    path: ['version'],
    atKey: true,
    message: `applies only to the programs ${releasedPrograms.join(', ')}`,
    fix: 'build that release yourself, and write its path into `command`',
  })
}

/** Returns the violations of the fields that say how a client is read, with paths below `client`. */
export function checkQuery(exec: ExecSettings, { chain }: Spec): RuleViolation[] {
  const writtenFields = (...fields: (keyof ExecSettings)[]) => fields.filter(field => exec[field])
  if (chain.execution)
    return writtenFields(
      'status',
      'watch',
      'stored',
      'api',
      'submit',
      'lookup',
      'read',
      'produce',
      'validators',
      'setup',
    ).map(field =>
      refused(
        ['exec', field],
        'execution',
        'remove it: the node beside the client makes the genesis and reports its chain',
      ),
    )
  if (!hasOwnQuery(exec))
    return when(chain.protocol === 'exec', {
      path: ['exec', 'status'],
      message: 'is missing',
      fix: 'write the command that prints the state of the client, or `watch`, or `api` (docs/guides/json-apis.md)',
    })
  const [first, ...others] = writtenFields('api', 'status', 'watch')
  return first ? others.map(field => refused(['exec', field], first, 'remove one of them')) : []
}

/** Demands a way to send transactions from a group that sends the load. */
function checkLoad(exec: ExecSettings, role: string, { load, groups }: Spec): RuleViolation[] {
  const sends =
    role === 'load' ||
    (!!load?.rate && role !== 'bootstrap' && role !== 'twin' && !groups.some(group => group.role === 'load'))
  return when(sends && hasOwnQuery(exec) && !sendsTransactions(exec), {
    path: ['exec', 'submit'],
    message: 'is missing, and this group sends the load',
    fix: 'write the command or request that sends a transaction',
  })
}

/** Returns the ports of a group's client by name: those of its preset, and those of the file. */
function portsOf(client: ClientSettings, spec: Spec): [string, ReturnType<typeof parsePort>][] {
  const name = clientNameOf(spec.chain, client)
  const ports: NonNullable<ExecSettings['ports']> = { ...(name && knownClients[name].ports), ...client.exec?.ports }
  return Object.entries(ports).map(([name, port]) => [name, parsePort(port)])
}

const tcpPortsOf = (client: ClientSettings, spec: Spec): string[] =>
  portsOf(client, spec).flatMap(([name, { isUdp }]) => (isUdp ? [] : [name]))

function checkPorts(client: ClientSettings, spec: Spec): RuleViolation[] {
  const ports = portsOf(client, spec)
  if (ports.length > MAX_CLIENT_PORTS)
    return [
      { path: ['exec', 'ports'], message: `gives the client more than ${MAX_CLIENT_PORTS} ports`, fix: 'remove some' },
    ]
  return checkPortNumbers(['exec', 'ports'], ports, Object.keys(client.exec?.ports ?? {}))
}

/**
 * Refuses a port that is out of range, reserved for Trellis or used twice.
 * @param written The names of the ports that the file sets. Only these are checked.
 */
export function checkPortNumbers(
  path: Path,
  ports: readonly (readonly [string, ReturnType<typeof parsePort>])[],
  written: readonly string[],
): RuleViolation[] {
  return ports.flatMap(([name, { number, isUdp }]) => {
    if (!written.includes(name)) return []
    const [same] = ports.find(([other, port]) => other !== name && port.number === number && port.isUdp === isUdp) ?? []
    const problem = (condition: unknown, message: string, fix: string): RuleViolation[] =>
      when(condition, { path: [...path, name], message, fix })
    return [
      ...problem(
        number < PORTS.least || number > PORTS.most,
        `${number} is out of range`,
        `write a port from ${PORTS.least} to ${PORTS.most}`,
      ),
      ...problem(isReserved(number), `Trellis uses port ${number} itself`, 'write one outside of 17400 to 17999'),
      ...problem(same, `${number} is also the port \`${same}\``, `write another number, or use {port.${same}}`),
    ]
  })
}

/** Checks that each of `exec.processes` has a name of its own, and names only TCP ports that the client has. */
function checkProcesses(client: ClientSettings, spec: Spec): RuleViolation[] {
  const tcp = tcpPortsOf(client, spec)
  return (client.exec?.processes ?? []).flatMap(({ name, listens, connects }, index, all) => [
    ...when(
      all.slice(0, index).some(other => other.name === name),
      { path: ['exec', 'processes', index, 'name'], message: `\`${name}\` is used twice`, fix: 'rename one' },
    ),
    ...when(name === MAIN_PROCESS, {
      path: ['exec', 'processes', index, 'name'],
      message: `\`${name}\` is the name of the process of \`exec.command\``,
      fix: 'choose another one',
    }),
    ...Object.entries({ listens, connects }).flatMap(([field, port]) =>
      when(port !== undefined && !tcp.includes(port), {
        path: ['exec', 'processes', index, field],
        message: `\`${port}\` is not a TCP port of the client`,
        fix: `write one of ${tcp.join(', ')}, or add it to \`exec.ports\``,
      }),
    ),
  ])
}

const portPlaceholders = (client: ClientSettings, spec: Spec): string[] =>
  portsOf(client, spec).map(([name]) => `port.${name}`)

/**
 * Returns the placeholders that name variables of other testnets. They are checked with the other Testnets of the file
 * (testnet/network/check-variables.ts).
 */
const foreignPlaceholders = (client: ClientSettings, spec: Spec): string[] =>
  placeholdersIn(client).filter(name => isOfDependency(name, spec))

/** Returns the placeholders that the commands of a group's client may contain. */
export const placeholdersOf = (client: ClientSettings, spec: Spec): string[] => [
  ...nodePlaceholders,
  ...listPlaceholders.flatMap(list => [list, ...spec.groups.map(({ name }) => `${list}.${name}`)]),
  ...portPlaceholders(client, spec),
  ...foreignPlaceholders(client, spec),
  ...Object.keys(calendarPlaceholders(spec)),
]

/**
 * Checks that each text of a client has only the placeholders that its field allows. The paths begin below `client`.
 */
export function checkPlaceholders(client: ClientSettings, spec: Spec): RuleViolation[] {
  const { exec = {}, args, env, files } = client
  const ofNode = placeholdersOf(client, spec)
  const ofPeer = [...peerPlaceholders, ...portPlaceholders(client, spec)]
  const ofUrl = ['host', 'password', ...tcpPortsOf(client, spec).map(name => `port.${name}`)]
  const check = (field: keyof ExecSettings, known: readonly string[] = ofNode) =>
    checkTexts(['exec', field], exec[field], known)
  return [
    ...checkTexts([], { args, env, files }, ofNode),
    ...check('command'),
    ...check('setup', [
      ...setupPlaceholders,
      ...foreignPlaceholders(client, spec),
      ...Object.keys(calendarPlaceholders(spec)),
    ]),
    ...check('prepare'),
    ...check('status', [...ofNode, 'from']),
    ...check('watch'),
    ...check('stored'),
    ...checkTexts(['exec', 'validators', 'rejoinArgs'], exec.validators?.rejoinArgs, ofNode),
    ...check('endpoints', ofUrl),
    ...check('peer', ofPeer),
    ...check('member', ofPeer),
    ...(exec.processes ?? []).flatMap(({ command, env, peer }, index) => [
      ...checkTexts(['exec', 'processes', index], { command, env }, ofNode),
      ...checkTexts(['exec', 'processes', index], { peer }, ofPeer),
    ]),
  ]
}
