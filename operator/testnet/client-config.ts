// What a companion runs and writes for one node: the launch of its preset, with the changes of the testnet's file. Pure.
import type { ClientConfig, SetupSteps } from '../../api/companion-config.ts'
import { mergeLayers } from '../../api/config-layers.ts'
import { USUAL_COMMAND_TIMEOUT_MS, USUAL_START_TIMEOUT_MS } from '../../api/exec.ts'
import { fill, placeholdersIn } from '../../api/placeholders.ts'
import { milliseconds } from '../../api/units.ts'
import type { ClientNode, Fields, Launch } from '../../clients/presets/client.ts'
import { endpointPorts } from '../../clients/presets/endpoints.ts'
import { CHAIN_FILE } from '../../clients/presets/exec.ts'
import { fileText, fileTexts } from '../../clients/presets/files.ts'
import type { Placeholders } from './placeholders.ts'
import type { NodeSpec } from './spec.ts'

export interface PlacedClient {
  readonly node: NodeSpec
  readonly place: ClientNode
  readonly launch: Launch
}

export interface TestnetParts {
  readonly placeholders: Placeholders
  /** Returns the content of `{genesis}`. */
  readonly chainDocument: () => Fields
  /** The node that runs the setup; undefined without one. */
  readonly setupNode: string | undefined
  /** Returns a command as it is to be run: on one machine, with absolute paths. */
  readonly commandOf: (node: NodeSpec, command: readonly string[]) => string[]
}

/** Returns the node that runs the testnet's setup: one that knows the most of it and, if possible, starts with the testnet. */
export function setupNodeOf(clients: readonly PlacedClient[]): string | undefined {
  const byFile = clients.filter(({ node }) => node.client!.settings.exec?.setup)
  const able = byFile.length > 0 ? byFile : clients.filter(({ launch }) => launch.setup)
  return (able.find(({ node }) => !node.joins) ?? able[0])?.node.name
}

export function clientConfig(placed: PlacedClient, parts: TestnetParts): Omit<ClientConfig, 'dials'> {
  const { node, place, launch } = placed
  const { client, settings } = node.client!
  const { peer = client.peer ?? '{host}:{port}', setup: _, processes = [], ...written } = settings.exec ?? {}
  const values = parts.placeholders.of(place, peer)
  const { exec, args, env, files: changes } = fill({ ...settings, exec: written }, values)
  const absolute = absoluteFor(node, parts)
  const { host, ...ports } = place.listen
  const { status, watch, submit, startTimeout } = exec
  const namesChainFile = launch.genesis === CHAIN_FILE || placeholdersIn([JSON.stringify(settings)]).includes('genesis')
  const presetChanges = Object.fromEntries((launch.setup?.changes ?? []).map(path => [path, launch.files[path]]))
  return {
    name: client.name,
    command: absolute(exec.command ?? [client.program, ...launch.args, ...args]),
    processes: processes.map(({ peer: ownPeer = peer, ...process }) => {
      const { command, ...rest } = fill(process, parts.placeholders.of(place, ownPeer))
      return { ...rest, command: absolute(command) }
    }),
    env,
    files: fileTexts({ ...launch.files, ...(namesChainFile && { [CHAIN_FILE]: parts.chainDocument() }) }, changes),
    initial: fileTexts(launch.initial),
    chainData: [...(exec.chainData ?? launch.chainData)],
    prepare: (exec.prepare ?? launch.prepare ?? []).map(absolute),
    ...(parts.setupNode !== undefined && {
      setup: {
        node: parts.setupNode,
        changes: mergeLayers(presetChanges, changes) as typeof changes,
        ...(node.name === parts.setupNode && { steps: stepsOf(placed, parts) }),
      },
    }),
    startTimeoutMs: startTimeout ? milliseconds(startTimeout) : USUAL_START_TIMEOUT_MS,
    commandTimeoutMs: startTimeout ? milliseconds(startTimeout) : USUAL_COMMAND_TIMEOUT_MS,
    ...(status && { status: absolute(status) }),
    ...(watch && { watch: absolute(watch) }),
    ...(exec.api && { speaks: exec.api }),
    ...(submit && { submit: absolute(submit) }),
    host,
    p2p: ports.p2p,
    api: ports.api,
    ports: ports as Record<string, number>,
    udp: [...(client.udp ?? [])],
    endpointPorts: Object.keys(endpointPorts(client)),
    ...(launch.password !== undefined && { password: launch.password }),
  }
}

/** The commands of a preset name its usual program, and run the group's. */
const absoluteFor =
  (node: NodeSpec, { commandOf }: TestnetParts) =>
  ([program = '', ...args]: readonly string[]): string[] => {
    const { client, settings } = node.client!
    const isOwn = program === (client.usualProgram ?? client.program)
    return commandOf(node, [isOwn ? (settings.command ?? client.program) : program, ...args])
  }

function stepsOf({ node, place, launch }: PlacedClient, parts: TestnetParts): SetupSteps {
  const { client, settings } = node.client!
  const absolute = absoluteFor(node, parts)
  const commands = fill(settings.exec?.setup ?? [], { chain: place.chain.id })
  const documents: Readonly<Record<string, () => unknown>> = {
    genesis: parts.chainDocument,
    nodes: () => parts.placeholders.all(),
  }
  const named = placeholdersIn(commands.flat()).filter(name => name in documents)
  return {
    ...(launch.setup && {
      recipe: { name: launch.setup.name, input: launch.setup.input, program: absolute([client.program])[0]! },
    }),
    commands: commands.map(absolute),
    inputs: Object.fromEntries(named.map(name => [name, fileText('.json', documents[name]!() as Fields)])),
  }
}
