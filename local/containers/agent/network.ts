// Gives the engine agent, Trellis' helper container, access to the network namespace of another container. For that,
// the testnet supervisor starts a process in that namespace, with a *token* in its environment. The engine agent finds
// the process and opens its namespace. It then starts the *dialer* there, a child that opens connections (dialer.ts).
import { spawn } from 'node:child_process'
import { closeSync, fstatSync, openSync, readdirSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { pause } from '../../../foundation/async/pause.ts'
import { ipcChannel } from '../../../foundation/rpc/channels.ts'
import { connectRpc } from '../../../foundation/rpc/connection.ts'
import { readDeviceAddresses } from '../../../runtime/network/kernel.ts'
import { readSockets } from '../../../runtime/network/socket-table.ts'
import type { NetworkEntry } from './protocol.ts'

const MAX_LOOKUPS = 500
const LOOKUP_PAUSE_MS = 20

/**
 * Opens the network namespace of the process that has the token in its environment, and kills that process. Returns the
 * file descriptor.
 */
async function takeNamespace(token: string): Promise<number> {
  for (let lookup = 0; lookup < MAX_LOOKUPS; lookup++) {
    for (const pid of readdirSync('/proc').map(Number).filter(Boolean)) {
      if (!(await readFile(`/proc/${pid}/environ`, 'utf8').catch(() => '')).includes(token)) continue
      const descriptor = openSync(`/proc/${pid}/ns/net`, 'r')
      process.kill(pid, 'SIGKILL')
      return descriptor
    }
    await pause(LOOKUP_PAUSE_MS)
  }
  throw new Error("the engine does not let containers share the agent's process namespace")
}

export type EnteredNetwork = Awaited<ReturnType<typeof enterNetwork>>

/**
 * Enters the network of a container, and starts a dialer there. `accept` gets each connection to a relay port.
 * @throws KernelRefused if the engine agent has no permission for the namespace.
 */
export async function enterNetwork(entry: NetworkEntry, accept: (port: number, socket: Socket) => void) {
  const descriptor = await takeNamespace(entry.token)
  const file = `/proc/${process.pid}/fd/${descriptor}`
  const addresses = await readDeviceAddresses(file).catch(error => {
    closeSync(descriptor)
    throw error
  })
  const args = [`--net=${file}`, process.execPath, join(import.meta.dirname, 'dial-agent.js')]
  const child = spawn('nsenter', args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] })
  // Without its dialer a healthy node would look dead, so the testnet ends instead.
  child.once('exit', () => child.killed || process.emit('SIGTERM'))
  const taken = new Map<string, Socket>()
  const dialer = connectRpc<{ dial(id: string, hosts: string[], port: number): void; listen(port: number): void }>(
    ipcChannel(child),
    {
      accept,
      take: (id: string, socket: Socket) =>
        void taken.set(
          id,
          Object.assign(socket, { allowHalfOpen: true }).on('error', () => {}),
        ),
    },
  )
  // This empty call shows that the dialer runs, and so has entered the namespace.
  await dialer.call.dial('', [], 0)
  for (const port of entry.relayPorts ?? []) await dialer.call.listen(port)
  return {
    ...entry,
    file,
    addresses,
    inode: fstatSync(descriptor).ino,
    enteredAt: Date.now(),
    sockets: () => readSockets({ procFolder: `/proc/${child.pid}` }, 'tcp'),
    /** Connects to a port of the container. Returns undefined if nothing listens there. */
    async dial(port: number): Promise<Socket | undefined> {
      const id = crypto.randomUUID()
      const globalHosts = this.addresses.flatMap(({ address, isGlobal }) => (isGlobal ? address : []))
      await dialer.call.dial(id, ['127.0.0.1', ...globalHosts, '::1'], port).catch(() => {})
      const socket = taken.get(id)
      taken.delete(id)
      return socket
    },
    /**
     * Leaves the network. No tool may use `file` afterwards, because its descriptor may then belong to another
     * container.
     */
    close(): void {
      child.kill('SIGKILL')
      closeSync(descriptor)
    },
  }
}
