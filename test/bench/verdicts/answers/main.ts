// `node main.ts PLAN PROGRAM ARGUMENT...` starts a real client with its API on a hidden port, and a proxy in its place.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, readFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { until } from '../../../cluster/until.ts'
import { hiddenNodes, type ProxiedClient } from './hidden-nodes.ts'
import { startProxy } from './proxy.ts'
import { type PlannedBug, Tamperer } from './tamperer.ts'

export interface ProxyPlan {
  readonly client: ProxiedClient
  readonly bugs: readonly PlannedBug[]
  /** The file that gets a line of JSON for each entry. */
  readonly log: string
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

const [planFile, program, ...args] = process.argv.slice(2)
const { client, bugs, log }: ProxyPlan = JSON.parse(readFileSync(planFile!, 'utf8'))
const hiddenPort = await findFreePort()
const node = hiddenNodes[client](args, hiddenPort)

const child = spawn(program!, node.args, { stdio: 'inherit' })
child.on('exit', code => process.exit(code ?? 1))
process.on('exit', () => child.kill('SIGKILL'))
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal))

await until('the client listens', { withinMs: 180_000, everyMs: 100 }, async () => {
  const socket = connect(hiddenPort, node.host)
  return await once(socket, 'connect').then(
    () => socket.destroy(),
    () => undefined,
  )
})
startProxy(node, hiddenPort, new Tamperer(node, bugs, entry => appendFileSync(log, `${JSON.stringify(entry)}\n`)))
