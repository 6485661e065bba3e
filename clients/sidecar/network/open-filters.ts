// Opens the filters of closed methods on one machine (testnet/network/filter-ports.ts). They listen in the node's own
// network, so that a fault of the link between a service and the node hits the service's calls.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Server } from 'node:net'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { ownNode } from '../../../foundation/programs/own-node.ts'
import { required } from '../../../foundation/required.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { createMethodFilter, filteredPort } from './method-filter.ts'
import { isListening } from './ports.ts'

const POLL_EVERY_MS = 100

/** This script opens a port, hands the socket to its parent, and exits. Its arguments are the host and the port. */
const LISTENER = `const [host, port] = process.argv.slice(1), done = () => process.exit()
const server = net.createServer().listen(port, host, () => process.send('', server, done))
server.on('error', error => process.send(error.message, done))`

/** Returns a listening socket of another network namespace. Node.js cannot enter one, but a socket stays in its own. */
async function listenInside(enter: readonly string[], host: string, port: number): Promise<Server> {
  const [program = '', ...args] = [...enter, ...ownNode(), '--eval', LISTENER, host, String(port)]
  const child = spawn(program, args, { env: { PATH: process.env.PATH }, stdio: ['ignore', 'ignore', 'ignore', 'ipc'] })
  const ended = once(child, 'close').then(([code, signal]) => [`${program} has ended with ${signal ?? code}`])
  const [failure, server] = await Promise.race([once(child, 'message'), ended])
  if (!server) throw new Error(failure)
  return server
}

/**
 * Opens each filter once the client listens behind it, and closes it when the signal aborts.
 * @throws Error if a port cannot be opened
 */
export async function openFilters(
  config: Pick<SidecarConfig, 'client' | 'listen' | 'dataDir'>,
  { enter }: Pick<NodeProcess, 'enter'>,
  signal: AbortSignal,
): Promise<void> {
  const { client, listen } = config
  const open = async ([name, port]: [string, number]): Promise<void> => {
    const behind = required(client.ports[name], 'the port', name)
    // A client with TLS has written its certificate by then.
    while (!signal.aborted && !(await isListening(client.host, behind))) await pause(POLL_EVERY_MS, signal)
    if (signal.aborted) return
    const filter = createMethodFilter(filteredPort(config, name))
    try {
      const place = enter ? await listenInside(enter, listen.host, port) : { host: listen.host, port }
      await once(filter.listen(place), 'listening')
    } catch (error) {
      if (signal.aborted) return
      const fix = 'end the program that has it, or choose another one in `client.exec.ports`'
      throw new Error(`cannot have its port \`${name}\`: ${(error as Error).message}; ${fix}`)
    }
    const close = (): void => filter.close().closeAllConnections()
    if (signal.aborted) close()
    else signal.addEventListener('abort', close)
  }
  await Promise.all(Object.entries(client.filterPorts ?? {}).map(open))
}
