// Starts a Compose project once, and asks every port of its services what it speaks.
import type { AddressInfo } from 'node:net'
import { plural } from '../../foundation/format.ts'
import { pause } from '../../foundation/pause.ts'
import type { EngineAgent } from '../../local/containers/agent.ts'
import { tryProject } from '../../local/containers/compose/start.ts'
import { LocalError } from '../../local/errors.ts'
import type { StepListener } from '../driver.ts'
import type { ProbedService } from './guess.ts'
import { type ProbedPort, probePort } from './probe.ts'

const MAX_PORTS = 32
const ROUND_MS = 1_000
/** How long nothing must change before the probing ends: while a node may still be starting, and otherwise. */
const QUIET_MS = { starting: 40_000, settled: 8_000 }
const MAX_WAIT_MS = 180_000

/** Leaves nothing in the engine. With `waitMs`, it waits that long for services that answer no known API. @throws LocalError */
export async function probeProject(
  compose: Parameters<typeof tryProject>[0],
  waitMs: number | undefined,
  progress: StepListener,
  signal: AbortSignal,
): Promise<ProbedService[]> {
  const { agent, containers, close } = await tryProject(compose, { signal, progress: text => progress.line(text) })
  try {
    let last = { text: '', at: 0 }
    for (const deadline = Date.now() + (waitMs ?? MAX_WAIT_MS); ; await pause(ROUND_MS, signal)) {
      if (signal.aborted) throw new LocalError('interrupted', 'interrupted', 'run it again')
      const services = await Promise.all(
        containers.map(async ({ name, service, image, hasOwnNetwork }) => ({
          service,
          image,
          // The owner of a shared network has the same ports.
          ports: !hasOwnNetwork ? [] : await probePorts(agent, name),
        })),
      )
      const { nodes = [], others = [] } = Object.groupBy(services, it =>
        it.ports.some(({ node }) => node) ? 'nodes' : 'others',
      )
      progress.update(`a standard API answers in ${nodes.length} of ${plural(services.length, 'container')}`)
      const text = JSON.stringify(services)
      // A node that has just started may miss one request, and so seem to have another role.
      const isConfirmed = text === last.text
      if (!isConfirmed) last = { text, at: Date.now() }
      const mayBeStarting = others.some(({ image, ports }) =>
        nodes.length > 0 ? nodes.some(node => node.image === image) : !ports.some(({ scheme }) => scheme),
      )
      const isQuiet = waitMs === undefined && Date.now() - last.at >= QUIET_MS[mayBeStarting ? 'starting' : 'settled']
      if ((others.length === 0 && isConfirmed) || isQuiet || Date.now() >= deadline) return services
    }
  } finally {
    await close()
  }
}

async function probePorts(agent: EngineAgent, name: string): Promise<ProbedPort[]> {
  const ports = await agent.listeningPorts(name).catch((): number[] => [])
  const probe = async (port: number): Promise<ProbedPort> => {
    const server = await agent.forward(name, port, { host: '127.0.0.1', port: 0 })
    return await probePort(port, `127.0.0.1:${(server.address() as AddressInfo).port}`).finally(() => server.close())
  }
  return await Promise.all(
    ports
      .sort((a, b) => a - b)
      .slice(0, MAX_PORTS)
      .map(probe),
  )
}
