// A `NodeSite` is where the nodes of a testnet on this machine run: as processes, or in the containers of an engine.
// The testnet supervisor, the runner and the commands work in the same way for all sites. That is possible because
// every site serves a node's ports at the `address` of its record, and writes its output to its log file.

import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import type { Duplex } from 'node:stream'
import { required } from '../foundation/required.ts'
import type { ExpandedTestnet } from '../testnet/spec.ts'
import type { AttachedNode, AttachedNodeOptions } from './attached/node.ts'
import { Namespaces } from './network/namespaces.ts'
import type { LinkCalls } from './network/protocol.ts'
import { hasSidecar } from './start/program.ts'
import { reportingPrograms } from './state/ran-programs.ts'
import { hasNamespaces, type NodeRecord, type SocketAddress, type TestnetRecord } from './state/record.ts'
import { childHandle, type NodeReports, type SupervisedHandle } from './supervisor/node-handle.ts'
import { Sidecars } from './supervisor/sidecars.ts'

export interface NodeSite {
  /** Prepares all that the nodes need. @throws LocalError */
  open(signal: AbortSignal): Promise<void>
  /**
   * Returns the text of a small file in a container, after `open`.
   * @throws the engine's error, also if it is missing
   */
  readFile?(containerId: string, path: string): Promise<string>
  /** Takes over the identities that listed or selected nodes have reported after `open`. */
  identified?(expanded: ExpandedTestnet): Promise<void>
  /** Returns the handle of a node, which works after `open`. */
  handle(node: NodeRecord, reports: NodeReports): SupervisedHandle
  /** Returns a node that already runs, if the site knows more of it than its URL. */
  attach?(options: AttachedNodeOptions): AttachedNode
  /** Passes on a call of a run about link rules. @throws Error with the reason */
  links(call: keyof LinkCalls, request: unknown): Promise<unknown>
  /**
   * Passes to `take` each connection that a node opens to this address, until `close`. It is absent at sites whose
   * nodes Trellis does not configure.
   */
  accept?(at: SocketAddress, take: (connection: Duplex) => void): Promise<void>
  /** Tells the site that the start of the testnet is over. */
  markReady(): void
  /** Ends all that `open` has begun, also if that failed. The nodes were stopped before. */
  close(): Promise<void>
}

export interface SiteOptions {
  readonly folder: string
  readonly record: TestnetRecord
  /** Returns whether the data of the nodes must outlive a testnet supervisor that is killed. */
  readonly keepsData: () => boolean
  readonly warn: (message: string) => void
  /** Ends the testnet, because something that all nodes need is gone. */
  readonly onLost: (what: string) => void
}

/** Returns the site of nodes that are processes of this machine. */
export function processSite({ folder, record, warn, onLost }: SiteOptions): NodeSite {
  const network = hasNamespaces(record) ? new Namespaces(folder, warn) : undefined
  const sidecars = new Sidecars(folder, network)
  const servers: Server[] = []
  let isStarting = true
  return {
    async open() {
      await network?.build(record)
      void network?.ended.then(why => onLost(`the network process of ${record.name} is gone (${why})`))
      await sidecars.start(record)
      void sidecars.ended.then(how => network?.isEnding || onLost(`the process of the sidecars ${how}`))
    },
    handle(node, nodeReports) {
      const reports = reportingPrograms(nodeReports, folder, record, node)
      return hasSidecar(record, node)
        ? sidecars.handle(node, reports)
        : childHandle(node, reports, { folder, record, network, isStarting: () => isStarting })
    },
    links: (call, request) => required(network, 'the network process').call(call, request),
    async accept(at, take) {
      const server = (await network?.listen(at)) ?? createServer().listen(at)
      servers.push(server.on('connection', socket => take(socket.setNoDelay())))
      if (!server.listening) await once(server, 'listening')
    },
    markReady() {
      isStarting = false
      sidecars.markReady()
    },
    async close() {
      for (const server of servers) server.close()
      await sidecars.stop()
      await network?.stop()
    },
  }
}
