// The *network process* of a testnet. The testnet supervisor starts it in new namespaces, in the testnet's folder. It
// builds the network, forwards the ports of the nodes and applies link rules. When it ends, the kernel kills all nodes.

import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { promisify } from 'node:util'
import { ipcChannel } from '../../foundation/rpc/channels.ts'
import { connectRpc } from '../../foundation/rpc/connection.ts'
import { runIp } from '../../runtime/network/kernel.ts'
import { forward } from './forward.ts'
import type { Links } from './links.ts'
import { gatewayCommands, HUB_NAMESPACE, hubCommands, namespaceOf, nodeCommands } from './plan.ts'
import type { NetworkCalls } from './protocol.ts'

const run = promisify(execFile)
let testnet: Parameters<NetworkCalls['build']>[0]
let started: Promise<Links> | undefined

/**
 * Loads the code for link rules on demand, because a testnet without regions then starts sooner, and many never get a
 * fault.
 */
function links(): Promise<Links> {
  started ??= import('./links.ts').then(({ Links }) => Links.start(testnet))
  return started
}

async function createNamespace(file: string): Promise<void> {
  writeFileSync(file, '')
  await run('unshare', [`--net=${file}`, 'true'])
}

/**
 * Gives each new namespace small socket tables of its own. Sidecars list their sockets, and the kernel would otherwise
 * search the large tables of the whole machine each time.
 */
function separateSocketTables(): void {
  try {
    writeFileSync('/proc/sys/net/ipv4/tcp_child_ehash_entries', '1024')
    writeFileSync('/proc/sys/net/ipv4/udp_child_hash_entries', '128')
  } catch {
    // The settings are missing before Linux 6.2, and read-only in some containers.
  }
}

const calls: NetworkCalls = {
  async build(request) {
    testnet = request
    const names = testnet.nodes.map(({ name }) => name)
    separateSocketTables()
    await Promise.all([HUB_NAMESPACE, ...names.map(namespaceOf)].map(createNamespace))
    await runIp(undefined, gatewayCommands(names))
    await runIp(HUB_NAMESPACE, hubCommands(names))
    const hasIpv6 = existsSync('/proc/net/if_inet6')
    for (const [index, name] of names.entries())
      await runIp(namespaceOf(name), nodeCommands(index, names.length, hasIpv6))
    if (testnet.regionLinks) await links()
  },
  forward: async (to, socket) => forward(socket, to),
  async listen(at) {
    const server = createServer().listen(at)
    await once(server, 'listening')
    await supervisor.call.take(at.port, server).finally(() => server.close())
  },
  begin: async request => (await links()).begin(request),
  put: async request => (await links()).put(request),
  end: async request => (await links()).end(request),
}

const supervisor = connectRpc<{ take(port: number, server: Server): void }>(ipcChannel(process), calls)
void supervisor.closed.then(() => process.exit())
