// The process of a node with `role: attacker`. It runs a normal node for each of its identities, behind an interceptor
// that applies the attack. Only the first identity serves HTTP.
// An *identity* is one network key, and so one peer in the eyes of the victims. The *roster* lists the nodes of the
// testnet, which are the only peers that the attacker talks to.
import { join } from 'node:path'
import type { NodeConfig, Roster } from '../../api/configs/node-config.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { Node, type NodeWiring } from '../node.ts'
import type { PeerRecord } from '../peers/exchange.ts'
import type { Stack } from '../port/stack.ts'
import { sealRecord } from '../stacks/address-record.ts'
import { createStack } from '../stacks/create.ts'
import { networkKeyOf } from '../stacks/network-key.ts'
import { Interceptor } from './interceptor.ts'
import { AttackOrders } from './orders.ts'
import { Siege } from './siege.ts'

export class Attacker {
  readonly #nodes: readonly Node[]
  readonly #orders: AttackOrders
  readonly #identities: { readonly stack: Stack; readonly key: string }[] = []
  readonly #records: PeerRecord[] = []
  #running = false

  constructor(attackerConfig: NodeConfig, log: Log) {
    // With peer scores, the attacker would ban the victims that refuse it. And when it freezes its own chain, it must
    // not search for a partition.
    const config = { ...attackerConfig, defences: { scores: false, partitionSearch: false } }
    const roster = config.attacker?.roster ?? []
    const listed = new Set(roster.map(({ peerId }) => peerId))
    const interceptors: Interceptor[] = []
    const intercepted: NodeWiring['createStack'] = async options => {
      const stack = await createStack({ ...options, deny: peer => !listed.has(peer) })
      const interceptor = new Interceptor(
        stack,
        options,
        peer => listed.has(peer),
        () => this.#records,
      )
      this.#identities.push({ stack, key: options.config.keys.network })
      interceptors.push(interceptor)
      return interceptor.stack
    }
    this.#orders = new AttackOrders(roster, (order, victims) => {
      if (!this.#running) throw new HttpError('refused', 'the attacker is not ready')
      const ends = interceptors.map(interceptor => interceptor.begin(order, victims))
      const besiegers = interceptors.flatMap(({ besieger }) => besieger ?? [])
      const siege = besiegers.length > 0 ? new Siege(besiegers, victims) : undefined
      return () => {
        siege?.end()
        return ends.map(end => end())
      }
    })
    const others = (config.keys.identities ?? []).map((key, index) => {
      const identity = identityConfig(config, key, index + 1)
      return new Node(identity, log.child({ identity: index + 1 }, 'warn'), undefined, {
        createStack: intercepted,
        servesHttp: false,
      })
    })
    const wiring = { createStack: intercepted, servesHttp: true, adminRoutes: this.#orders.routes() }
    // The first identity starts last, so that the process is ready when all are.
    this.#nodes = [...others, new Node(config, log, undefined, wiring)]
  }

  async start(): Promise<void> {
    for (const node of this.#nodes) await node.start()
    for (const { stack, key } of this.#identities)
      this.#records.push({ id: stack.id, bytes: await sealRecord(networkKeyOf(key), stack.addresses()) })
    this.#running = true
  }

  async stop(): Promise<void> {
    this.#running = false
    this.#orders.end()
    await Promise.all(this.#nodes.map(node => node.stop()))
  }

  updateRoster(roster: Roster): void {
    for (const node of this.#nodes) node.updateRoster(roster)
  }
}

/** Derives the configuration of a further identity, which listens on a port that the system chooses. */
const identityConfig = (config: NodeConfig, key: string, number: number): NodeConfig => ({
  ...config,
  keys: { network: key },
  dataDir: join(config.dataDir, `identity-${number}`),
  listen: { host: config.listen.host, p2p: 0, http: 0, admin: 0 },
})
