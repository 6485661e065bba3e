// Gives `trellis init` access to running containers, through the engine agent, a helper container that can reach their
// ports. A *member* is a container that `init` examines to see whether it is a node.
import { randomBytes } from 'node:crypto'
import type { AddressInfo } from 'node:net'
import { Redactor } from '../../foundation/secrets/redaction.ts'
import { EngineAgent } from '../../local/containers/agent.ts'
import { listContainers, selectsContainer } from '../../local/containers/attached/find.ts'
import { SHOWN_LINES } from '../../local/containers/compose/command.ts'
import { connectEngine, type Engine } from '../../local/containers/engine.ts'
import { ownedLabels } from '../../local/containers/labels.ts'
import { lastPrintedLines } from '../../local/containers/logs.ts'
import { engineFailure } from '../../local/containers/testnet-engine.ts'
import { findUsedFiles, mountsOf } from '../../local/containers/used-files.ts'
import { launchOfContainer, secretsOfContainers } from '../../local/secrets/containers.ts'
import { nodeNameFor } from '../../testnet/selected.ts'
import { UsageError } from '../errors.ts'
import { forwardOnce, probePorts } from './probe.ts'
import { secretsInText } from './project-secrets.ts'
import { type MemberEnding, type NodeSource, type OpenMember, parseLabels } from './source.ts'

interface EngineAccess {
  readonly engine: Engine
  readonly agent: EngineAgent
  /** With these labels, a helper is removed together with the agent. */
  readonly labels: Record<string, string>
}

interface TrackedContainer extends Pick<OpenMember, 'service' | 'name' | 'image'> {
  readonly id: string
  readonly hasOwnNetwork: boolean
}

/** Returns the member for a container that the agent tracks by its `name`. Its last lines lack the `secrets`. */
export async function containerMember(
  { engine, agent, labels }: EngineAccess,
  { service, name, image, id, hasOwnNetwork }: TrackedContainer,
  secrets: () => readonly string[] = () => [],
): Promise<OpenMember> {
  const forward = forwardOnce(async port => {
    const server = await agent.forward(name, port, { host: '127.0.0.1', port: 0 })
    return (server.address() as AddressInfo).port
  })
  async function probe() {
    // A container that shares another's network is not probed, because the owner of that network has the same ports.
    const ports = hasOwnNetwork ? await agent.listeningPorts(name).catch((): number[] => []) : []
    return await probePorts(ports, forward)
  }
  async function readEnding(): Promise<MemberEnding | undefined> {
    const info = await engine.docker.getContainer(id).inspect()
    const { State, RestartCount } = info
    const isDown = !State.Running || State.Restarting
    // Between two failures, the engine shows a service with a restart policy as running.
    if (!isDown && RestartCount === 0) return undefined
    const lines = await lastPrintedLines(engine, id, SHOWN_LINES)
    const given = secretsOfContainers([launchOfContainer(info)], () => false)
    const redactor = new Redactor([...secrets(), ...given, ...secretsInText(lines.join('\n'), '')])
    return { lines: lines.map(line => redactor.text(line)), isError: !isDown || State.ExitCode !== 0 }
  }
  const mounts = await mountsOf(engine, id)
  return { service, name, image, mounts, probe, readEnding, usedFiles: () => findUsedFiles(engine, id, labels) }
}

/**
 * Returns the running containers that `wanted` selects. It lists names or labels, separated by commas.
 * @throws LocalError, UsageError
 */
export async function containerSource(
  wanted: string,
  env: NodeJS.ProcessEnv,
  progress: (line: string) => void,
): Promise<NodeSource> {
  const selection = wanted.includes('=') ? { labels: parseLabels(wanted) } : { names: wanted.split(',') }
  const engine = await connectEngine(env)
  const all = await listContainers(engine)
  const running = all.filter(it => it.state === 'running' && selectsContainer(selection, it.source, it.labels))
  const absent = selection.names?.find(name => !running.some(({ source }) => source === name))
  if (absent !== undefined || running.length === 0)
    throw new UsageError(
      `no container of yours runs at ${engine.host} with ${absent === undefined ? wanted : `the name ${absent}`}`,
      'write the names that `docker ps` shows, or labels such as com.docker.compose.project=NAME',
    )
  const owner = randomBytes(6).toString('hex')
  const title = running[0]?.labels?.['com.docker.compose.project'] ?? 'attached'
  const agent = await EngineAgent.start(engine, { owner, testnet: title, progress, onLost: progress })
  const access = { engine, agent, labels: ownedLabels(owner, title) }
  try {
    const members = await Array.fromAsync(running, async ({ source, id, image, network }) => {
      const container = { service: source, name: nodeNameFor(source), image, id, hasOwnNetwork: network === id }
      if (container.hasOwnNetwork) await agent.track(container.name, id)
      return await containerMember(access, container)
    })
    return { title, selection: { kind: 'containers' }, members, close: () => agent.close() }
  } catch (error) {
    await agent.close()
    return engineFailure('reach the containers')(error)
  }
}
