// Opens the ports at which a client listens only on loopback at the address of its node too. To the client, the
// observer and applications are then local callers. Ports for peers are never forwarded.
import { createServer } from 'node:net'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { forwardConnections } from '../../../foundation/net/forward-connections.ts'
import { ownNode } from '../../../foundation/programs/own-node.ts'
import { exemptFromFaults } from '../../../runtime/host/native.ts'
import { readSockets } from '../../../runtime/network/socket-table.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { apiTargetOf, LOOPBACK_HOSTS } from '../../observer/api-target.ts'

const LOOK_EVERY_MS = { atFirst: 200, later: 5_000 }
/** A client may open the same port at the node's address a moment later, and must not find it taken. */
const SETTLING_LOOKS = 5

/** Node.js cannot enter a namespace, so a process in it does the work. Arguments: host, port, loopback address. */
const FORWARDER = `const [host, port, to] = process.argv.slice(1), options = { allowHalfOpen: true, noDelay: true }
net.createServer(options, outer => {
  const inner = net.connect({ host: to, port, ...options }).on('error', () => outer.destroy())
  outer.on('error', () => inner.destroy()).pipe(inner).pipe(outer)
}).listen(port, host).maxConnections = 1024
process.stdin.resume().on('end', () => process.exit())`

/** What earlier starts have shown of each `host:port` of this process's nodes. A fault cannot mislead a later one. */
const isOnlyLoopback = new Map<string, boolean>()

/** Forwards those ports until the signal aborts. Resolves when the client has opened all ports. */
export async function forwardLoopback(
  { client }: Pick<SidecarConfig, 'client'>,
  node: NodeProcess,
  signal: AbortSignal,
) {
  const { host, direct, inPod, entrypoint, endpointPorts, ports } = client
  if (!direct || (LOOPBACK_HOSTS.includes(host) && !entrypoint)) return
  const api = new URL(apiTargetOf(client).url)
  const wanted = endpointPorts.map(name => ports[name]!)
  if (client.speaks && api.hostname === host) wanted.push(Number(api.port))
  /** How often each port was seen on loopback alone. */
  const looks = new Map(wanted.flatMap(port => (isOnlyLoopback.get(`${host}:${port}`) === false ? [] : [[port, 0]])))
  for (const startEndsAt = Date.now() + client.startTimeoutMs; looks.size > 0; ) {
    await pause(Date.now() < startEndsAt ? LOOK_EVERY_MS.atFirst : LOOK_EVERY_MS.later, signal)
    await node.untilRunning?.()
    if (signal.aborted) return
    const listeners = readSockets(node, 'tcp').filter(({ state }) => state === 'listening')
    for (const [port, count] of looks) {
      const hosts = listeners.flatMap(({ localHost, localPort }) => (localPort === port ? localHost : []))
      if (hosts.length === 0) continue
      // An entrypoint is read on loopback, and may listen only at the address of its container.
      const isHidden = hosts.every(each =>
        entrypoint ? ![host, '0.0.0.0'].includes(each) : LOOPBACK_HOSTS.includes(each),
      )
      looks.set(port, count + 1)
      if (isHidden && count < SETTLING_LOOKS && !isOnlyLoopback.has(`${host}:${port}`)) continue
      looks.delete(port)
      isOnlyLoopback.set(`${host}:${port}`, isHidden)
      if (isHidden) forward(port, hosts[0]!.replace(/[[\]]/g, ''))
    }
  }

  function forward(port: number, to: string): void {
    if (inPod || entrypoint)
      return void forwardConnections(createServer().listen({ host, port, signal }), { host: to, port })
    const command = [...ownNode(), '--eval', FORWARDER, host, String(port), to]
    // If it fails, the node's silence is explained by where the client listens.
    const child = node.spawn(command, { env: exemptFromFaults, hasInput: true }).on('error', () => {})
    signal.addEventListener('abort', () => child.stdin!.destroy())
  }
}
