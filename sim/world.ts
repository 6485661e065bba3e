// The hosts of a simulation: one for the runner, and one for each node. Every shard makes the same world, and runs a part of it.
import type { NodeConfig } from '../api/node-config.ts'
import type { Testnet } from '../api/testnet.ts'
import { addressesIn } from '../local/addresses.ts'
import type { Log } from '../runtime/observe/log.ts'
import { expand } from '../testnet/expand.ts'
import { nodeConfigs } from '../testnet/node-config.ts'
import type { ExpandedTestnet } from '../testnet/spec.ts'
import { EPOCH } from './clock.ts'
import { NodeHost } from './node-host.ts'
import type { HostCommand, HostResult } from './packet.ts'
import { type HostMap, receiveConnect, receiveSegment } from './sockets.ts'
import { type Envelope, sendPacket } from './wire.ts'

const FIRST_PORT = 17_400
const RUNNER_ADDRESS = '127.0.0.1'

/** Nobody makes a block before the time of the genesis, so one that is later than virtual time 0 moves there. */
function withPastGenesis(testnet: Testnet): Testnet {
  const { chain } = testnet.spec
  if (chain.genesis?.time === undefined || Date.parse(chain.genesis.time) <= EPOCH) return testnet
  const genesis = { ...chain.genesis, time: new Date(EPOCH).toISOString() }
  return { ...testnet, spec: { ...testnet.spec, chain: { ...chain, genesis } } }
}

export class World {
  readonly testnet: ExpandedTestnet
  /** The first is on host 1. */
  readonly configs: readonly NodeConfig[]
  readonly #hosts: readonly NodeHost[]
  readonly #onLogLine: (line: string) => void
  /** Commands without a result so far. */
  readonly #calls = new Map<number, (value: HostResult) => void>()
  #lastCall = 0

  /** `onLogLine`: takes the lines of `log` packets. */
  constructor(testnet: Testnet, log: Log, onLogLine: (line: string) => void) {
    const { nodes, ...rest } = expand(withPastGenesis(testnet))
    // Only browsers need their WebSocket port, which would be a real one.
    this.testnet = { ...rest, nodes: nodes.map(node => ({ ...node, websocket: false })) }
    const names = nodes.map(({ name }) => name)
    this.configs = nodeConfigs(this.testnet, addressesIn(0, FIRST_PORT, names), name => `/simulated/${name}`)
    this.#hosts = this.configs.map((config, index) => new NodeHost(index + 1, config, log))
    this.#onLogLine = onLogLine
  }

  hostMap(): HostMap {
    const delays = new Map(this.testnet.links.map(({ from, to, link }) => [`${from} ${to}`, link.delayMs]))
    const regions = ['', ...this.configs.map(({ region }) => region)]
    return {
      addresses: [RUNNER_ADDRESS, ...this.configs.map(({ listen }) => listen.host)],
      delayMs: (from, to) => delays.get(`${regions[from]} ${regions[to]}`) ?? 0,
    }
  }

  /** For the runner. Resolves to the value of the `result` packet. */
  command(node: string, command: HostCommand): Promise<HostResult> {
    const call = ++this.#lastCall
    sendPacket(this.configs.findIndex(({ name }) => name === node) + 1, { kind: 'command', call, command })
    return new Promise(resolve => this.#calls.set(call, resolve))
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
        void this.#hosts[to - 1]!.execute(packet.command).then(value =>
          sendPacket(from, { kind: 'result', call: packet.call, value }),
        )
        break
      case 'result':
        this.#calls.get(packet.call)!(packet.value)
        this.#calls.delete(packet.call)
        break
      case 'log':
        this.#onLogLine(packet.line)
    }
  }
}
