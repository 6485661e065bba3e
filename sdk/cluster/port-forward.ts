// Makes a port of a pod reachable on this machine, as `kubectl port-forward` does.
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
// client-node's `PortForward` would load its generated clients, several megabytes of code.
import { WebSocketHandler } from '@kubernetes/client-node/dist/web-socket-handler.js'
import { objectPath, resources } from '../../operator/runtime/resource.ts'
import type { Cluster } from './connect.ts'

/**
 * The tunnel is a WebSocket with two channels. This one carries the bytes of the connection, and the next one carries
 * errors. The first frame of each begins with the port number.
 */
const DATA_CHANNEL = 0
const PORT_BYTES = 2
export const FORWARD_HOST = '127.0.0.1'

/**
 * Listens on loopback until the signal aborts, and returns the port. Each connection goes to the pod that has the name
 * at that time, so the port still works after the pod was replaced. A connection that the API server refuses is reset.
 */
export async function forwardPort(cluster: Cluster, pod: string, port: number, signal: AbortSignal): Promise<number> {
  const path = `${objectPath(resources.pods, { namespace: cluster.namespace, name: pod }, 'portforward')}?ports=${port}`
  const server = createServer(socket => {
    socket.on('error', () => {})
    pipeThroughTunnel(cluster, path, socket).catch(() => socket.destroy())
  })
  await once(server.listen({ host: FORWARD_HOST, port: 0, signal }), 'listening')
  return (server.address() as AddressInfo).port
}

async function pipeThroughTunnel({ config }: Cluster, path: string, socket: Socket): Promise<void> {
  const begun = new Set<number>()
  const tunnel = await new WebSocketHandler(config).connect(path, null, (channel, frame) => {
    const bytes = frame.subarray(begun.has(channel) ? 0 : PORT_BYTES)
    begun.add(channel)
    if (channel === DATA_CHANNEL) socket.write(bytes)
    return channel === DATA_CHANNEL || bytes.length === 0
  })
  if (socket.destroyed) return tunnel.close()
  tunnel.on('close', () => socket.end())
  socket.on('close', () => tunnel.close())
  WebSocketHandler.handleStandardInput(tunnel, socket, DATA_CHANNEL)
}
