// Computes which commands a sidecar runs for its node, and which files it writes. A preset proposes these as a
// `Launch`, and the Testnet's file may change them. Pure.

import { exceptPanic } from '../../api/client/alarm.ts'
import { apiSettingsOf, mapApiFiles, requestVariables } from '../../api/client/client-api.ts'
import { type ExecSettings, timeoutsOf, walletRequestsOf } from '../../api/client/exec.ts'
import { closedToPods } from '../../api/client/methods.ts'
import { fill, placeholdersIn, setupPlaceholders } from '../../api/client/placeholders.ts'
import type { ClientConfig, SetupSteps } from '../../api/configs/sidecar-config.ts'
import { changeSettingsOf } from '../../api/experiment/validator-changes.ts'
import { mergeLayers } from '../../api/testnet/config-layers.ts'
import { describeApi } from '../../clients/families/specs.ts'
import type { Client, ClientNode, Fields, Launch } from '../../clients/presets/client.ts'
import { endpointPorts, hasTlsRpc, metricsEndpoint, rpcPortsOf } from '../../clients/presets/endpoints.ts'
import { CHAIN_FILE } from '../../clients/presets/exec.ts'
import { renderFile, renderFiles } from '../../clients/presets/files.ts'
import { required } from '../../foundation/required.ts'
import { formsOf } from '../network/direct.ts'
import { type NodeSpec, requiredClient } from '../spec.ts'
import type { Placeholders } from './placeholders.ts'

type ClientOwner = Pick<NodeSpec, 'name' | 'client'>

interface PlacedClient {
  readonly node: ClientOwner
  readonly place: ClientNode
  readonly launch: Launch
}

export interface TestnetParts {
  readonly placeholders: Placeholders
  /** Returns the content of `{genesis}`. */
  readonly chainDocument: () => Fields
  /**
   * Names the node that runs the setup, which makes files such as the genesis once for all nodes. It is undefined
   * without a setup.
   */
  readonly setupNode: string | undefined
  /** Returns a command in the form in which it can run. On one machine, its relative paths become absolute. */
  readonly commandOf: (node: ClientOwner, command: readonly string[]) => string[]
}

/**
 * Chooses the node that runs the testnet's setup, or returns undefined if no client has one. A node whose file
 * describes a setup is preferred to one whose preset does. Among those, a node that starts with the testnet and is not
 * a twin is preferred.
 */
export function setupNodeOf(nodes: readonly NodeSpec[]): string | undefined {
  const byFile = nodes.filter(node => requiredClient(node).settings.exec?.setup)
  const able = byFile.length > 0 ? byFile : nodes.filter(node => requiredClient(node).client.hasSetup)
  return (able.find(({ joins, twinOf }) => !joins && !twinOf) ?? able[0])?.name
}

/** Returns the file's alarms, except for the panics that every server of the client's API has by design. */
export function alarmSettingsOf(exec: ExecSettings | undefined, presetApi?: Client['api']): ExecSettings['alarms'] {
  const { intendedPanic } = describeApi(presetApi ?? apiSettingsOf(exec?.api).standard)
  return intendedPanic ? exceptPanic(exec?.alarms, intendedPanic) : exec?.alarms
}

/** Returns all that the sidecar needs to start and query one client, with every placeholder filled in. */
export function clientConfig(placed: PlacedClient, parts: TestnetParts): Omit<ClientConfig, 'dials'> {
  const { node, place, launch } = placed
  const { client, settings } = requiredClient(node)
  const { peer, member } = formsOf({ client, settings })
  const { setup: _, processes = [], alarms: _alarms, ...written } = settings.exec ?? {}
  const alarms = alarmSettingsOf(settings.exec, client.api)
  const values = parts.placeholders.of(place, peer, member)
  const { exec, args, env, files: changes } = fill({ ...settings, exec: written }, values)
  const absolute = (command: readonly string[]): string[] => parts.commandOf(node, withOwnProgram(node, command))
  const program = programOf(node)
  const { host, ...ports } = place.listen
  const { watch, stored } = exec
  // These three keep the placeholders that are filled in only with each request, such as a height.
  const { status, api, produce } = fill(written, values, Object.values(requestVariables).flat())
  // A path that begins with `/`, `./` or `../` is resolved like an argument of a command. Any other is in the
  // node's folder.
  const fileAt = (path: string): string =>
    /^\.{0,2}\//.test(path) ? required(absolute([program, path]).at(-1), 'the path', path) : `${place.home}/${path}`
  const speaks = api ? mapApiFiles(apiSettingsOf(api), fileAt) : client.api && { standard: client.api }
  // The filter is an HTTP proxy before the client's RPC ports, which refuses the closed methods. It would break a
  // client's own TLS, so such a client gets no filter if no method is closed.
  const { closedMethods, closedInPods, openMethods } = client
  const hasFilter = (closedMethods ?? closedInPods) && (closedToPods(client).length > 0 || !hasTlsRpc(client))
  const namesChainFile = launch.genesis === CHAIN_FILE || placeholdersIn(settings).includes('genesis')
  const presetChanges = Object.fromEntries((launch.setup?.changes ?? []).map(path => [path, launch.files[path]]))
  const metrics = metricsEndpoint(client)
  return {
    name: client.name,
    command: absolute([...(exec.command ?? [program, ...launch.args]), ...args]),
    processes: processes.map(({ peer: ownPeer = peer, image: _image, ...process }) => {
      const { command, ...rest } = fill(process, parts.placeholders.of(place, ownPeer, member))
      return { ...rest, command: absolute(command) }
    }),
    env: { ...launch.env, ...env },
    files: renderFiles({ ...launch.files, ...(namesChainFile && { [CHAIN_FILE]: parts.chainDocument() }) }, changes),
    initial: renderFiles(launch.initial),
    keep: [...(launch.keep ?? []), ...(exec.keep ?? [])],
    prepare: (exec.prepare ?? launch.prepare?.map(args => [program, ...args]) ?? []).map(absolute),
    ...(parts.setupNode !== undefined && {
      setup: {
        node: parts.setupNode,
        changes: mergeLayers(presetChanges, changes) as typeof changes,
        ...(node.name === parts.setupNode && { steps: stepsOf(placed, parts) }),
      },
    }),
    ...timeoutsOf(exec),
    ...(exec.stopSignal && { stopSignal: exec.stopSignal }),
    ...(exec.cleanExitCodes && { cleanExitCodes: exec.cleanExitCodes }),
    ...(alarms && { alarms }),
    ...(status && { status: absolute(status) }),
    ...(watch && { watch: absolute(watch) }),
    ...(stored && { stored: absolute(stored) }),
    ...(speaks && { speaks }),
    ...(describeApi(speaks?.standard).paysFromAccounts && exec.accounts && { accounts: exec.accounts }),
    ...walletRequestsOf(written, values, absolute),
    ...(produce && { produce: Array.isArray(produce) ? absolute(produce) : produce }),
    ...(written.validators && { validators: changeSettingsOf(written.validators, values, absolute) }),
    host,
    p2p: ports.p2p,
    api: ports.api,
    ports: ports as Record<string, number>,
    udp: [...(client.udp ?? [])],
    endpointPorts: Object.keys(endpointPorts(client)),
    ...(metrics && { metricsUrl: `http://${host}:${(ports as Record<string, number>)[metrics.port]}${metrics.path}` }),
    ...(client.portConditions && { portConditions: client.portConditions }),
    ...(hasFilter && {
      filter: {
        ports: rpcPortsOf(client),
        closedMethods: [...(closedMethods ?? [])],
        ...(closedInPods && { closedInPods: [...closedInPods] }),
        ...(openMethods && { openMethods: [...openMethods] }),
        ...(launch.tls && { tls: launch.tls }),
      },
    }),
    ...(launch.password !== undefined && { password: launch.password }),
  }
}

/** Returns the program that runs the commands of a node's preset. */
function programOf(node: ClientOwner): string {
  const { client, settings } = requiredClient(node)
  return settings.command ?? client.program
}

/**
 * If a command runs the same program as `exec.command`, this replaces that program with the user's build
 * in `client.command`.
 */
const withOwnProgram = (node: ClientOwner, [first = '', ...args]: readonly string[]): string[] => [
  first === requiredClient(node).settings.exec?.command?.[0] ? programOf(node) : first,
  ...args,
]

/** Returns the steps of the testnet's setup, for the node that runs it. */
function stepsOf({ node, place, launch }: PlacedClient, parts: TestnetParts): SetupSteps {
  const absolute = (command: readonly string[]): string[] => parts.commandOf(node, withOwnProgram(node, command))
  const commands = fill(requiredClient(node).settings.exec?.setup ?? [], { chain: place.chain.id }, setupPlaceholders)
  const documents: Readonly<Record<string, () => unknown>> = {
    genesis: parts.chainDocument,
    nodes: () => parts.placeholders.all(),
  }
  const inputs = placeholdersIn(commands).flatMap(name => {
    const makeDocument = documents[name]
    return makeDocument ? [[name, renderFile('.json', makeDocument() as Fields)]] : []
  })
  const recipe = ({ name, input, file: written }: NonNullable<Launch['setup']>) => {
    const [program = '', file] = absolute([programOf(node), ...(written ? [written] : [])])
    return { name, input, program, ...(file && { file }) }
  }
  return {
    ...(launch.setup && { recipe: recipe(launch.setup) }),
    commands: commands.map(absolute),
    inputs: Object.fromEntries(inputs),
  }
}
