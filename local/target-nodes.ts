// The nodes of a testnet on this machine as a run reaches them: through the testnet supervisor and its record.

import type { SidecarConfig } from '../api/configs/sidecar-config.ts'
import type { ActionOptions, OtherBuild } from '../api/control/node-action.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { addressChangeAt, changeAt } from '../chaos/history/nodes/interruptions.ts'
import type { Interruption } from '../chaos/journal/record.ts'
import { LOG_TAIL_LINES, type TargetNode } from '../chaos/target/node.ts'
import type { NodeEndpoint } from '../chaos/target/node-client.ts'
import type { Exec } from '../foundation/process/exec.ts'
import { otherArguments } from './other-arguments.ts'
import { lacksAfterUpgrade } from './state/changed-releases.ts'
import { tailLog } from './state/log-file.ts'
import { readNodeConfig } from './state/node-config.ts'
import type { NodeRecord, TestnetRecord } from './state/record.ts'
import { nodeLogFile } from './state/state-folder.ts'
import { controlNode } from './supervisor/control-client.ts'

interface RunningTestnet {
  readonly folder: string
  /** The record at the beginning of the run. */
  readonly record: TestnetRecord
  readonly readLatest: () => TestnetRecord | undefined
  /** How long a client may take to shut down. */
  readonly stopsWithinMs: number
}

/** Returns the nodes and the services of the testnet. */
export function localNodes({ folder, record, readLatest, stopsWithinMs }: RunningTestnet): TargetNode[] {
  // The arguments are cached by build, because a fault gives all its targets the same build.
  const allArguments = new Map<string, ReturnType<typeof otherArguments>>()
  const argumentsOf = (node: string, build: OtherBuild) =>
    allArguments.getOrInsertComputed(JSON.stringify(build), () => otherArguments(folder, record, build)).get(node)

  /** Returns the options with their build in the form that the node's handle takes. */
  function forSupervisor({ name, releasePrograms }: NodeRecord, options: ActionOptions): ActionOptions {
    if (!options.build) return options
    const { release, image, args, keep } = options.build
    const command = release ? releasePrograms?.[release] : options.build.command
    const build = record.engine
      ? { release, image, args, keep }
      : { release, command, args: (release ?? args) && argumentsOf(name, { release, args }), keep }
    // The end is moved by the time for a shutdown, because the fault's duration begins when its last target is down.
    return { ...options, build, until: options.until && options.until + stopsWithinMs }
  }

  return record.nodes.map(node => {
    const { name } = node
    const latest = (): NodeRecord => readLatest()?.nodes.find(each => each.name === name) ?? node
    return {
      name,
      endpoint: endpointOf(folder, node),
      lacks: { ...node.lacks, ...lacksAfterUpgrade(record.testnet as Testnet, node) },
      act: async (action, options = {}) => await controlNode(folder, name, action, forSupervisor(node, options)),
      exec: record.engine && node.origin !== undefined ? execInAttached(record, latest) : undefined,
      log: async () => tailLog(nodeLogFile(folder, name), LOG_TAIL_LINES),
      exits: () => latest().exits ?? [],
      interruptions: followInterruptions(node, latest),
    }
  })
}

/** Returns the ports of the nodes, with their tokens. */
export const localEndpoints = (folder: string, record: TestnetRecord): NodeEndpoint[] =>
  record.nodes.map(node => endpointOf(folder, node))

const endpointOf = (folder: string, { name, address }: NodeRecord): NodeEndpoint => ({
  name,
  statusUrl: `http://${address.host}:${address.http}`,
  adminUrl: `http://${address.host}:${address.admin}`,
  adminToken: (readNodeConfig(folder, name) as SidecarConfig | undefined)?.adminToken,
})

/** Returns the `Exec` of an attached container. That has no node supervisor, so its engine runs the commands. */
const execInAttached =
  (record: TestnetRecord, latest: () => NodeRecord): Exec =>
  async (words, request) => {
    const { connectEngineOf } = await import('./containers/testnet-engine.ts')
    const { containerExec } = await import('./containers/attached/exec.ts')
    const { name, container } = latest()
    if (!container) throw new Error(`${name} has no container`)
    const { docker } = await connectEngineOf(record)
    return await containerExec(docker.getContainer(container.id))(words, request)
  }

/** Returns the function that lists what `trellis restart` and a container engine have done to the node. */
function followInterruptions(first: NodeRecord, latest: () => NodeRecord): () => Interruption[] {
  const begunAt = Date.now()
  const { host } = first.container ?? first.inside ?? first.address
  let move: Interruption | undefined
  return () => {
    const { name, container, exits, manualRestarts = [], interruptions = [] } = latest()
    if (host && container?.host && container.host !== host)
      move ??= addressChangeAt(Math.max(begunAt, exits?.at(-1)?.at ?? Date.now()), name, host, container.host)
    const restarts = manualRestarts.map(
      ({ from, to, wipe }): Interruption => ({
        ...changeAt(from, name, 'restarted'),
        to,
        data: wipe ? 'lost' : 'kept',
      }),
    )
    return [...restarts, ...(move ? [move] : []), ...interruptions]
  }
}
