// The hosts of a simulation: one for the runner, and one for each node.

import type { NodeConfig } from '../api/configs/node-config.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { required } from '../foundation/required.ts'
import type { Log } from '../runtime/observe/log.ts'
import { type NodeAddresses, nodeConfigs } from '../testnet/configs/node-config.ts'
import { expand } from '../testnet/expand.ts'
import type { ExpandedTestnet } from '../testnet/spec.ts'
import { EPOCH } from './clock.ts'
import { NodeHost } from './node-host.ts'
import type { HostCommand, HostResult } from './packet.ts'
import { type HostMap, receiveConnect, receiveSegment } from './sockets.ts'
import { type Envelope, sendPacket } from './wire.ts'

const RUNNER_ADDRESS = '127.0.0.1'
const HOSTS_PER_SUBNET = 250

/** Gives each node a host of its own, with the same ports as on a real machine. */
function addressAt(index: number): NodeAddresses {
  const host = `127.16.${Math.floor(index / HOSTS_PER_SUBNET)}.${(index % HOSTS_PER_SUBNET) + 1}`
  return { host, p2p: 17_400, websocket: 17_401, http: 17_402, admin: 17_403 }
}

/** Moves a genesis that is later than virtual time 0 to that time, because no node makes a block before the genesis. */
function withPastGenesis(testnet: Testnet): Testnet {
  const { chain } = testnet.spec
  if (chain.genesis?.time === undefined || Date.parse(chain.genesis.time) <= EPOCH) return testnet
  const genesis = { ...chain.genesis, time: new Date(EPOCH).toISOString() }
  return { ...testnet, spec: { ...testnet.spec, chain: { ...chain, genesis } } }
}

export class World {
  readonly testnet: ExpandedTestnet
  /** The configurations of the nodes. The first node is on host 1. */
  readonly configs: readonly NodeConfig[]
  readonly #hosts: readonly NodeHost[]
  /** The commands that have no result yet. */
  readonly #calls = new Map<number, (value: HostResult) => void>()
  #lastCall = 0

  constructor(testnet: Testnet, log: Log) {
    const { nodes, ...rest } = expand(withPastGenesis(testnet))
    // Only browsers need their WebSocket port, which would be a real one.
    this.testnet = { ...rest, nodes: nodes.map(node => ({ ...node, websocket: false })) }
    const addresses = new Map(nodes.map(({ name }, index) => [name, addressAt(index)]))
    this.configs = nodeConfigs(this.testnet, addresses, name => `/simulated/${name}`)
    this.#hosts = this.configs.map((config, index) => new NodeHost(index + 1, config, log))
  }

  hostMap(): HostMap {
    const delays = new Map(this.testnet.links.map(({ from, to, link }) => [`${from} ${to}`, link.delayMs]))
    const regions = ['', ...this.configs.map(({ region }) => region)]
    return {
      addresses: [RUNNER_ADDRESS, ...this.configs.map(({ listen }) => listen.host)],
      delayMs: (from, to) => delays.get(`${regions[from]} ${regions[to]}`) ?? 0,
    }
  }

  /** Sends a command of the runner. Resolves to the value of the `result` packet. */
  command(node: string, command: HostCommand): Promise<HostResult> {
    const call = ++this.#lastCall
    sendPacket(this.configs.findIndex(({ name }) => name === node) + 1, { kind: 'command', call, command })
    return new Promise(resolve => this.#calls.set(call, resolve))
  }

  /** Returns the end of the node's log. */
  logOf(node: string): string[] {
    return this.#hosts[this.configs.findIndex(({ name }) => name === node)]?.lastLines.slice() ?? []
  }

  receive({ from, to, packet }: Envelope): void {
    switch (packet.kind) {
      case 'segment':
        receiveSegment(packet.socket, packet.segment)
        break
      case 'connect':
        receiveConnect(packet.socket, packet.port, from)
        break
      case 'command':
        void required(this.#hosts[to - 1], 'host', to)
          .execute(packet.command)
          .then(value => sendPacket(from, { kind: 'result', call: packet.call, value }))
        break
      case 'result':
        required(this.#calls.get(packet.call), 'command', packet.call)(packet.value)
        this.#calls.delete(packet.call)
    }
  }
}
