// Starts the container of the *engine agent*, and connects to it. That is Trellis' helper in Docker or Podman, which
// tunnels connections to the nodes and injects faults. The *owner* is a label that marks all of one testnet's objects
// in the engine.

import { spawn } from 'node:child_process'
import { connect } from 'node:http2'
import { join } from 'node:path'
import { type Duplex, PassThrough } from 'node:stream'
import type Dockerode from 'dockerode'
import { TOOLS_FOLDER } from '../../../api/cluster/pod-layout.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { duplexFrom } from '../../../foundation/net/duplex-from.ts'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { socketChannel } from '../../../foundation/rpc/channels.ts'
import { connectRpc } from '../../../foundation/rpc/connection.ts'
import { OutputTail } from '../../../foundation/text/output-tail.ts'
import { LocalError } from '../../errors.ts'
import { type Engine, engineMessage, unlessMissing } from '../engine.ts'
import { DOCKER_SOCKET } from '../engine-address.ts'
import { type Labels, labelFilters, ofOwner, ownedLabels } from '../labels.ts'
import { toolkitImage } from '../toolkit.ts'
import { type EngineAgentCalls, type EngineAgentSettings, MOUNTED_SOCKET, TUNNEL_LIMITS } from './protocol.ts'

const PROGRAM = 'engine-agent.js'
const NAME_PREFIX = 'trellis-agent-'
const MAX_POLLS = 120
const POLL_MS = 250

/**
 * The settings of Trellis' helper containers. SELinux is off, because it would deny access to the engine's socket and
 * to the namespaces of other containers. The log is off, because it would store all traffic of the tunnels.
 */
export const HELPER_SETTINGS = {
  AutoRemove: true,
  CapDrop: ['ALL'],
  SecurityOpt: ['label=disable'],
  LogConfig: { Type: 'none', Config: {} },
}

export interface AgentLaunch extends Partial<Pick<EngineAgentSettings, 'hasTools'>> {
  /**
   * Returns whether the volumes with data must stay, which changes when a temporary testnet is kept. Without it, the
   * owner has no such volumes.
   */
  readonly keepsVolumes?: (() => boolean) | undefined
  readonly owner: string
  readonly testnet: string
  /** Further labels for the container of the engine agent. */
  readonly claims?: Readonly<Record<string, string>>
  readonly progress?: (line: string) => void
}

export type LaunchedAgent = Awaited<ReturnType<typeof runAgent>>

/**
 * Creates and starts the container, and opens an HTTP/2 session over its standard input and output. `socket` is the
 * path of the engine's socket to mount. If the start fails, it removes the container and throws.
 */
async function runAgent(
  { docker }: Engine,
  image: string,
  { claims }: AgentLaunch,
  settings: EngineAgentSettings,
  socket?: string,
) {
  const { labels } = settings
  const mounts = [
    socket && { Type: 'bind', Source: socket, Target: MOUNTED_SOCKET },
    // The engine fills an anonymous volume from the image, and removes it together with the container.
    settings.hasTools && { Type: 'volume', Target: TOOLS_FOLDER, VolumeOptions: { Labels: labels } },
  ]
  const container = await docker.createContainer({
    name: settings.name,
    Image: image,
    Cmd: [`${TOOLS_FOLDER}/node`, `${TOOLS_FOLDER}/${PROGRAM}`, JSON.stringify(settings)],
    Env: ['PATH=/usr/sbin'],
    Labels: { ...labels, ...claims },
    OpenStdin: true,
    StdinOnce: true,
    HostConfig: {
      ...HELPER_SETTINGS,
      NetworkMode: 'none',
      CapAdd: ['NET_ADMIN', 'SYS_ADMIN', 'DAC_OVERRIDE'],
      Mounts: mounts.filter(Boolean) as Dockerode.MountConfig,
    },
  })
  // The request is built by hand. Dockerode's `attach` also sends its options as a body, which can end up in the
  // container's input.
  const options = { stream: true, stdin: true, stdout: true, stderr: true }
  const request = { path: `/containers/${container.id}/attach?`, method: 'POST', options, file: Buffer.alloc(0) }
  const wire = await new Promise<Duplex>((resolve, reject) =>
    docker.modem.dial({ ...request, hijack: true, statusCodes: {} }, (error, stream) =>
      error ? reject(error) : resolve(stream as Duplex),
    ),
  )
  const readable = new PassThrough()
  const complaints = new OutputTail(2_048)
  docker.modem.demuxStream(
    wire,
    readable,
    new PassThrough().on('data', text => complaints.add(String(text))),
  )
  wire.on('error', () => {}).on('close', () => readable.destroy())
  try {
    await container.start()
    const session = connect('http://agent', {
      ...TUNNEL_LIMITS,
      createConnection: () => duplexFrom(readable, wire),
    })
    session.on('error', () => {}).on('close', () => wire.destroy())
    const rpc = connectRpc<EngineAgentCalls>(socketChannel(session.request({ ':method': 'POST', ':path': '/' })))
    const [hasEngine, { Mounts }] = await Promise.all([rpc.call.hasEngine(), container.inspect()])
    const volume = Mounts.find(({ Destination }) => Destination === TOOLS_FOLDER)?.Name
    return { container, image, labels, session, rpc, complaints, hasEngine, volume }
  } catch (error) {
    wire.destroy()
    await container.remove({ force: true, v: true }).catch(() => {})
    throw complaints.text ? new Error(complaints.text) : error
  }
}

/**
 * Waits until an earlier engine agent with these labels has cleaned up after a killed testnet supervisor. Removes that
 * engine agent if it takes too long.
 */
export async function awaitEarlierAgent({ docker }: Engine, labels: Labels): Promise<void> {
  const filters = { ...labelFilters(labels), name: [NAME_PREFIX] }
  for (let poll = 0; ; poll++) {
    const found = await unlessMissing(docker.listContainers({ filters }))
    if (found?.length === 0) return
    const earlier = found?.[0]
    if (earlier && poll >= MAX_POLLS) return await docker.getContainer(earlier.Id).remove({ force: true, v: true })
    await pause(POLL_MS)
  }
}

/**
 * Starts the engine agent, with the engine's socket if that can be mounted.
 * @throws LocalError
 */
export async function launchAgent(engine: Engine, launch: AgentLaunch): Promise<LaunchedAgent> {
  const { owner, testnet, hasTools = false } = launch
  const keepVolumes = launch.keepsVolumes?.() ?? false
  // An earlier engine agent must be gone first, because it would remove the new containers.
  const [image] = await Promise.all([toolkitImage(engine, launch.progress), awaitEarlierAgent(engine, ofOwner(owner))])
  const labels = ownedLabels(owner, testnet)
  let problem: unknown
  for (const socket of new Set([engine.socket, DOCKER_SOCKET, undefined])) {
    const name = `${NAME_PREFIX}${testnet}-${crypto.randomUUID().slice(0, 8)}`
    // The shell runs the removal if its input ends without a line, which means that this process was killed.
    const removal = [process.execPath, join(packageFolder(), 'dist', PROGRAM), '--remove', JSON.stringify(labels)]
    const guard = spawn('/bin/sh', ['-c', 'read line || exec "$@"', 'sh', ...removal], {
      env: engine.env,
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    })
    try {
      return await runAgent(engine, image, launch, { name, labels, owner, keepVolumes, hasTools }, socket)
    } catch (error) {
      problem = error
    } finally {
      guard.stdin.on('error', () => {}).end('\n')
    }
  }
  const fix = 'use an engine that lets a container have the capabilities NET_ADMIN and SYS_ADMIN'
  throw new LocalError('no-engine', `${engine.name} cannot run the agent of Trellis: ${engineMessage(problem)}`, fix)
}
