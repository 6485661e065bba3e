// Finds the ports that a client has bound only to loopback, and forwards them from the address of its node.
// The client then sees the observer and applications as local callers. Ports for peers are never forwarded.

import { createServer } from 'node:net'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { forwardConnections } from '../../../foundation/net/forward-connections.ts'
import { ownNode } from '../../../foundation/programs/own-node.ts'
import { required } from '../../../foundation/required.ts'
import { exemptFromFaults } from '../../../runtime/host/native.ts'
import { readSockets } from '../../../runtime/network/socket-table.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { apiTargetOf, LOOPBACK_HOSTS } from '../../observer/api-target.ts'

const POLL_EVERY_MS = { atFirst: 200, later: 5_000 }
/**
 * A port is forwarded only after this many polls of the socket table. The client may bind it at the node's address a
 * moment later, which would fail if the forwarder had taken it.
 */
const SETTLING_POLLS = 5

/**
 * This script forwards one port. Node.js cannot enter a namespace, so a process inside it does the work. Its arguments
 * are the host, the port and the loopback address.
 */
const FORWARDER = `const [host, port, to] = process.argv.slice(1), options = { allowHalfOpen: true, noDelay: true }
net.createServer(options, outer => {
  const inner = net.connect({ host: to, port, ...options }).on('error', () => outer.destroy())
  outer.on('error', () => inner.destroy()).pipe(inner).pipe(outer)
}).listen(port, host).maxConnections = 1024
process.stdin.resume().on('end', () => process.exit())`

/**
 * Records for each `host:port` whether the client bound it only to loopback at an earlier start. Later starts reuse the
 * answer, because a fault could distort what their polls find.
 */
const isOnlyLoopback = new Map<string, boolean>()

/**
 * Forwards the ports that are open only on loopback, until the signal aborts. Resolves when the client has opened all
 * ports.
 */
export async function forwardLoopback(
  { client }: Pick<SidecarConfig, 'client'>,
  node: NodeProcess,
  signal: AbortSignal,
) {
  const { host, direct, inPod, entrypoint, endpointPorts, ports } = client
  if (!direct || (LOOPBACK_HOSTS.includes(host) && !entrypoint)) return
  const api = new URL(apiTargetOf(client).url)
  const wanted = endpointPorts.flatMap(name => ports[name] ?? [])
  if (client.speaks && api.hostname === host) wanted.push(Number(api.port))
  /** Has the ports that are still undecided, each with the number of polls that found it only on loopback. */
  const pending = new Map(wanted.flatMap(port => (isOnlyLoopback.get(`${host}:${port}`) === false ? [] : [[port, 0]])))
  for (const startEndsAt = Date.now() + client.startTimeoutMs; pending.size > 0;) {
    await pause(Date.now() < startEndsAt ? POLL_EVERY_MS.atFirst : POLL_EVERY_MS.later, signal)
    await node.untilRunning?.()
    if (signal.aborted) return
    const listeners = readSockets(node, 'tcp').filter(({ state }) => state === 'listening')
    for (const [port, count] of pending) {
      const hosts = listeners.flatMap(({ localHost, localPort }) => (localPort === port ? localHost : []))
      const [firstHost] = hosts
      if (firstHost === undefined) continue
      // With an `entrypoint` the case is reversed: the observer connects to loopback, and the client may have bound
      // only the address of its container.
      const needsForwarding = hosts.every(each =>
        entrypoint ? ![host, '0.0.0.0'].includes(each) : LOOPBACK_HOSTS.includes(each),
      )
      pending.set(port, count + 1)
      if (needsForwarding && count < SETTLING_POLLS && !isOnlyLoopback.has(`${host}:${port}`)) continue
      pending.delete(port)
      isOnlyLoopback.set(`${host}:${port}`, needsForwarding)
      if (needsForwarding) forward(port, firstHost.replace(/[[\]]/g, ''))
    }
  }

  function forward(port: number, to: string): void {
    if (inPod || entrypoint)
      return void forwardConnections(createServer().listen({ host, port, signal }), { host: to, port })
    const command = [...ownNode(), '--eval', FORWARDER, host, String(port), to]
    // The error is ignored: the node then does not answer, and the report of that says where the client listens.
    const child = node.spawn(command, { env: exemptFromFaults, hasInput: true }).on('error', () => {})
    signal.addEventListener('abort', () => required(child.stdin, 'the input of the forwarder').destroy())
  }
}
