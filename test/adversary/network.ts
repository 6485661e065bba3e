// A small blockchain network in virtual time. Nodes send blocks and votes to their neighbours, which forward them; neighbours
// that reconnect exchange what the other lacks. All cuts, kills and defects are calls from outside.
import type { NodeEvent, ValidatorSet } from '../../api/observing/observation.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import type { Agenda } from './agenda.ts'
import { commonAncestor, type SimulatedBlock, SimulatedLedger, type SimulatedVote } from './ledger.ts'
import type { Machine } from './machine.ts'
import { hasLightRole, type SimulatedNode } from './node.ts'
import { Reach } from './reach.ts'
import { Schedule, type ScheduleKind, totalWeight } from './schedule.ts'
import { type SimulatedTestnet, validatorSetOf } from './testnet.ts'

export interface NetworkParts {
  readonly agenda: Agenda
  readonly chance: Chance
  readonly machine: Machine
  readonly testnet: SimulatedTestnet
  readonly nodes: readonly SimulatedNode[]
  /** Pairs of nodes that can be connected. */
  readonly pairs: readonly (readonly [SimulatedNode, SimulatedNode])[]
  readonly schedule: ScheduleKind
  readonly blockIntervalMs: number
  /** Longest time from one neighbour to another. */
  readonly latencyMs: number
  /** Whether a connection survives a cut in one direction, as with datagrams. */
  readonly keepsOneWay: boolean
  /** Receives what the nodes report. */
  readonly report: (node: SimulatedNode, event: NodeEvent) => void
}

/** A node lost the blocks above `kept`. `head` and `finalized` are those from before. */
interface DataLoss {
  readonly node: SimulatedNode
  readonly at: number
  readonly cause: 'wipe' | 'crash' | 'defect'
  readonly head: SimulatedBlock
  readonly finalized: SimulatedBlock
  readonly kept: SimulatedBlock
}

/** The last hop to a node, and the delay of the whole way. */
interface Route {
  readonly from: SimulatedNode
  readonly ms: number
}

interface Link {
  readonly ends: readonly [SimulatedNode, SimulatedNode]
  readonly latencyMs: number
  connected: boolean
  /** Increases with every change, which cancels earlier plans. */
  version: number
}

/** How long a silent connection stays open, as with the nodes of this project. */
const DEAD_LINK_MS = [3_500, 5_000] as const
const REDIAL_MS = [30, 1_500] as const
/** Milliseconds that importing a block takes on a machine that is not busy. */
export const IMPORT_MS = [1, 30] as const
/** Share of the signatures that come too late for their block. */
const LATE_SIGNATURES = 0.03
const TURN_TIMEOUT_MS = [500, 3_000] as const
/** A skewed clock is wrong by this much, times the number of places by which its node comes after the second one. */
const SKEW_MS = 9_000
const RETRANSMISSION_MS = [200, 900] as const

export class SimulatedNetwork {
  readonly nodes: readonly SimulatedNode[]
  readonly reach: Reach
  /** Factor of the mean time between blocks: above 1 the network is too slow. */
  pace = 1
  /** Milliseconds that importing a block takes now. */
  importMs: readonly [number, number] = IMPORT_MS
  readonly finalizations: { readonly node: SimulatedNode; readonly block: SimulatedBlock; readonly at: number }[] = []
  readonly reorgs: { readonly node: SimulatedNode; readonly depth: number; readonly at: number }[] = []
  readonly blocks: SimulatedBlock[] = []
  readonly losses: DataLoss[] = []
  readonly schedule: Schedule
  readonly #parts: NetworkParts
  readonly #links: readonly (readonly Link[])[]
  /** Delay and loss that faults add to each link, by from * nodes + to. */
  readonly #delays: Float64Array
  readonly #losses: Float64Array
  /** These are the validators of the next block, if they have changed. */
  #validators: ValidatorSet | undefined
  /** Runs when the next block has been made. */
  #afterBlock: (() => void) | undefined

  constructor(parts: NetworkParts) {
    const { nodes, pairs, chance } = parts
    this.#parts = parts
    this.nodes = nodes
    this.#delays = new Float64Array(nodes.length ** 2)
    this.#losses = new Float64Array(nodes.length ** 2)
    const links = pairs.map(ends => ({
      ends,
      latencyMs: chance.between(1, parts.latencyMs),
      connected: true,
      version: 0,
    }))
    this.#links = nodes.map(node => links.filter(({ ends }) => ends.includes(node)))
    this.reach = new Reach(nodes, pairs)
    this.reach.note(parts.agenda.now)
    for (const { ends } of links) this.#reportPeers(ends, 'connected', '')
    for (const node of nodes) this.#reportMesh(node)
    this.schedule = new Schedule({
      ...parts,
      kind: parts.schedule,
      intervalMs: () => parts.blockIntervalMs * this.pace,
      timeoutMs: parts.testnet.timeoutMs ?? TURN_TIMEOUT_MS,
      produce: node => this.#produce(node),
    })
  }

  /** Cuts the link from one node to the other; cuts add up. */
  cut(from: SimulatedNode, to: SimulatedNode, change: 1 | -1): void {
    this.reach.cut(from, to, change)
    this.#changed(this.#links[from.index]!.filter(({ ends }) => ends.includes(to)))
  }

  /** Adds delay and loss to the link from one node to the other. */
  slow(from: SimulatedNode, to: SimulatedNode, change: { readonly ms: number; readonly loss: number }): void {
    const place = from.index * this.nodes.length + to.index
    this.#delays[place]! += change.ms
    this.#losses[place]! += change.loss
  }

  stop(node: SimulatedNode, how: 'frozen' | 'down'): void {
    node.process = how
    if (how === 'down') {
      node.pending.clear()
      node.held.length = 0
    }
    this.#changed(this.#links[node.index]!)
  }

  /** Starts another process of a node that is down. */
  start(node: SimulatedNode, pid: number): void {
    node.process = 'running'
    node.pid = pid
    node.startedAt = this.#parts.agenda.now
    node.reorgs = { count: 0, deepest: 0 }
    this.#changed(this.#links[node.index]!)
  }

  /** Continues a frozen node. */
  thaw(node: SimulatedNode): void {
    node.process = 'running'
    for (const act of node.held.splice(0)) act()
    this.#changed(this.#links[node.index]!)
  }

  /** Deletes the node's data above a block, except its last vote, without which a validator could contradict itself. */
  rewind(node: SimulatedNode, kept: SimulatedBlock, cause: DataLoss['cause'] = 'crash'): void {
    const { head, finalized, rules } = node.ledger
    this.losses.push({ node, at: this.#parts.agenda.now, cause, head, finalized, kept })
    node.ledger = new SimulatedLedger(kept, rules)
    node.pending.clear()
    if (node.process === 'running') this.#changed(this.#links[node.index]!)
  }

  /** Applies the current weights of the nodes from the next block on. */
  changeValidators(quorum: number): void {
    this.#validators = validatorSetOf(this.nodes, this.blocks.at(-1)!.height + 1)
    for (const { ledger } of this.nodes) ledger.rules = { ...ledger.rules, quorum }
  }

  /** Lets the next block announce a validator without a node, which counts from the block after it. `quorum` includes its weight. */
  addSilentStake(weight: number, quorum: number): void {
    const { fromHeight, members } = validatorSetOf(this.nodes, this.blocks.at(-1)!.height + 2)
    this.#validators = { fromHeight, members: [...members, { key: 'silent', weight }] }
    this.#afterBlock = () => {
      this.schedule.silentShare = weight / (weight + totalWeight(this.nodes))
      for (const { ledger } of this.nodes) ledger.rules = { ...ledger.rules, quorum }
    }
  }

  /** Returns the nodes to which this node can be connected. */
  neighboursOf(node: SimulatedNode): SimulatedNode[] {
    return this.#links[node.index]!.map(link => other(link, node))
  }

  /** Returns the number of nodes to which this node is connected. */
  peersOf(node: SimulatedNode): number {
    let count = 0
    for (const { connected } of this.#links[node.index]!) if (connected) count++
    return count
  }

  /** True when all possible connections between running nodes exist. */
  isConnected(): boolean {
    return this.#links.every(links => links.every(link => link.connected || !this.reach.isOpen(...link.ends)))
  }

  #changed(links: readonly Link[]): void {
    const { agenda, chance } = this.#parts
    this.reach.note(agenda.now)
    for (const link of links) {
      const version = ++link.version
      const later = ([low, high]: readonly [number, number], act: () => void): void =>
        agenda.after(this.#parts.machine.stretch(chance.between(low, high)), () => {
          if (link.version === version) act()
        })
      const [a, b] = link.ends
      const out = this.reach.isOpen(a, b)
      const back = this.reach.isOpen(b, a)
      const isOpen = (out && back) || (this.#parts.keepsOneWay && (out || back))
      if (!link.connected) {
        if (out && back) later(REDIAL_MS, () => this.#connect(link))
      } else if (a.process === 'down' || b.process === 'down') this.#disconnect(link, 'closed by the peer')
      else if (isOpen) later([5, 100], () => this.#exchange(link))
      else later(DEAD_LINK_MS, () => this.#disconnect(link, 'dead link'))
    }
  }

  #connect(link: Link): void {
    link.connected = true
    this.#reportPeers(link.ends, 'connected', '')
    for (const end of link.ends) this.#reportMesh(end)
    this.#exchange(link)
  }

  #disconnect(link: Link, reason: string): void {
    link.connected = false
    this.#reportPeers(link.ends, 'disconnected', reason)
    for (const end of link.ends) this.#reportMesh(end)
  }

  /** Each end gets the chain and the votes of the other that it lacks. */
  #exchange(link: Link): void {
    for (const from of link.ends) {
      const to = other(link, from)
      if (hasLightRole(from)) continue
      this.#send(link, from, to, () => {
        if (from.ledger.head.height >= to.ledger.head.height) this.#receive(link, to, from.ledger.head)
        for (const vote of from.ledger.votes) if (vote.target.height > to.ledger.finalized.height) this.#count(to, vote)
      })
    }
  }

  #send(link: Link, from: SimulatedNode, to: SimulatedNode, arrive: () => void): void {
    const { agenda, chance } = this.#parts
    const flows = (): boolean => link.connected && this.reach.isOpen(from, to)
    if (!flows()) return
    const place = from.index * this.nodes.length + to.index
    const loss = this.#losses[place]!
    const again = loss > 0 && chance.is(loss) ? chance.between(...RETRANSMISSION_MS) : 0
    agenda.after(link.latencyMs + this.#delays[place]! + again, () => {
      if (flows()) arrive()
    })
  }

  #receive(link: Link, node: SimulatedNode, block: SimulatedBlock): void {
    const { agenda, chance } = this.#parts
    const isKnown = (it: SimulatedBlock): boolean => node.ledger.blocks.has(it) || node.pending.has(it)
    if (isKnown(block) || !accepts(node, block)) return
    const from = other(link, node)
    const receivedAt = agenda.now
    const { machine } = this.#parts
    const importMs = chance.between(...this.importMs) + chance.between(0, machine.stretch(100) - 100)
    if (isKnown(block.parent!)) {
      this.#import(node, block, from.peerId, receivedAt, importMs)
      return
    }
    // The node fetches missing ancestors with the block.
    this.#send(link, node, from, () =>
      this.#send(link, from, node, () => {
        const missing: SimulatedBlock[] = []
        for (let at = block; !isKnown(at); at = at.parent!) missing.unshift(at)
        for (const it of missing) this.#import(node, it, `sync:${from.peerId}`, agenda.now, importMs)
      }),
    )
  }

  /** Imports the block after its import time, and not before its parent. */
  #import(node: SimulatedNode, block: SimulatedBlock, from: string, receivedAt: number, importMs: number): void {
    const { agenda } = this.#parts
    const { pid, startedAt } = node
    const at = Math.max(agenda.now + importMs, node.pending.get(block.parent!) ?? 0)
    node.pending.set(block, at)
    const act = (): void => {
      if (node.process === 'frozen') return void node.held.push(act)
      // The process that received the block has ended.
      if (node.process === 'down' || node.pid !== pid || node.startedAt !== startedAt) return
      if (node.pending.delete(block) && node.ledger.blocks.has(block.parent!))
        this.#insert(node, block, from, receivedAt)
    }
    agenda.after(at - agenda.now, act)
  }

  #insert(node: SimulatedNode, block: SimulatedBlock, from: string, receivedAt: number): void {
    const { ref, parent, producer, timestamp, transactions, unsigned } = block
    if (!hasLightRole(node))
      this.#parts.report(node, {
        at: this.#clockOf(node),
        kind: 'block',
        receivedAt: Math.round(receivedAt + node.clockMs),
        hash: ref.hash,
        parent: parent!.hash,
        height: ref.height,
        producer: this.nodes[producer]!.validator!,
        delayMs: Math.round(receivedAt + node.clockMs - timestamp),
        transactions,
        from,
        ...(unsigned && { unsigned }),
      })
    this.#learn(node, () => node.ledger.insert(block))
    this.#spread(
      node,
      to => !to.ledger.blocks.has(block),
      (link, to) => this.#receive(link, to, block),
    )
  }

  #count(node: SimulatedNode, vote: SimulatedVote): void {
    if (node.ledger.votes.has(vote) || !node.follows) return
    this.#learn(node, () => node.ledger.count(vote))
    this.#spread(
      node,
      to => !to.ledger.votes.has(vote),
      (_, to) => this.#count(to, vote),
    )
  }

  #spread(
    node: SimulatedNode,
    lacks: (to: SimulatedNode) => boolean,
    arrive: (link: Link, to: SimulatedNode) => void,
  ): void {
    if (hasLightRole(node)) return
    for (const link of this.#links[node.index]!) {
      const to = other(link, node)
      if (lacks(to)) this.#send(link, node, to, () => arrive(link, to))
    }
  }

  /** Reports the changes that a new block or vote caused, and votes when a vote is due. */
  #learn(node: SimulatedNode, change: () => void): void {
    const { agenda, report } = this.#parts
    const { ledger } = node
    const at = this.#clockOf(node)
    const { head, finalized } = ledger
    change()
    if (ledger.head !== head) {
      const { producer, ref } = ledger.head
      const { hash, height } = ref
      report(node, {
        at,
        kind: 'head',
        hash,
        height,
        producer: this.nodes[producer]!.validator!,
        work: String(height * 1_000),
      })
      const ancestor = commonAncestor(head, ledger.head)
      const depth = head.height - ancestor.height
      if (depth > 0) {
        node.reorgs = { count: node.reorgs.count + 1, deepest: Math.max(node.reorgs.deepest, depth) }
        this.reorgs.push({ node, depth, at: agenda.now })
        const refs = { ancestor: ancestor.ref, from: head.ref, to: ledger.head.ref }
        report(node, { at, kind: 'reorg', depth, ...refs, returned: 0, dropped: 0 })
      }
    }
    if (ledger.finalized !== finalized) {
      this.finalizations.push({ node, block: ledger.finalized, at: agenda.now })
      report(node, { at, kind: 'finalized', ...ledger.finalized.ref })
    }
    const due = node.weight > 0 && node.votes ? ledger.due(node.lastVote) : undefined
    if (!due) return
    const vote = { by: node.index, weight: node.weight, ...due }
    node.lastVote = vote
    this.#count(node, vote)
  }

  /** The validators at the node's head that can exchange votes with it and have not signed a higher block, with the way to them. */
  #signersFor(proposer: SimulatedNode): Map<SimulatedNode, Route> {
    const { head } = proposer.ledger
    const routes = new Map([[proposer, { from: proposer, ms: 0 }]])
    for (const [from, { ms }] of routes)
      for (const link of hasLightRole(from) ? [] : this.#links[from.index]!) {
        const to = other(link, from)
        if (!routes.has(to) && link.connected && this.reach.isOpen(from, to) && this.reach.isOpen(to, from))
          routes.set(to, { from, ms: ms + 1 + this.#delays[from.index * this.nodes.length + to.index]! })
      }
    const signs = ({ weight, votes, ledger, lastVote }: SimulatedNode): boolean =>
      weight > 0 && votes && ledger.head === head && (lastVote?.target.height ?? 0) <= head.height
    return new Map([...routes].filter(([node]) => signs(node)))
  }

  /** Makes the next block on the node's own head. With instant finality it needs the quorum, whose members get the block even if a cut follows. */
  #produce(node: SimulatedNode): SimulatedBlock | undefined {
    const { agenda, chance } = this.#parts
    const { head: parent, rules } = node.ledger
    if (node.process !== 'running' || !node.produces) return undefined
    const signers = rules.kind === 'instant' ? this.#signersFor(node) : undefined
    if (signers && totalWeight([...signers.keys()]) <= rules.quorum) return undefined
    const unsigned =
      signers &&
      this.nodes.flatMap(it =>
        it.weight > 0 && (!signers.has(it) || chance.is(LATE_SIGNATURES)) ? [it.validator!] : [],
      )
    const digits = (): string =>
      Math.floor(chance.rng() * 2 ** 32)
        .toString(16)
        .padStart(8, '0')
    const hash = digits() + digits()
    const { client, hasGaps } = this.#parts.testnet
    const skewMs = node.clockMs + node.skewMs + (client?.stamps === 'skewed' ? SKEW_MS * (node.index - 1) : 0)
    const timestamp = (client?.stamps === 'template' ? parent.madeAt : agenda.now) + skewMs
    const height = parent.height + 1
    const block = {
      hash,
      height,
      ref: { hash, height: hasGaps ? 3 * height - ((height * height) % 3) : height },
      parent,
      producer: node.index,
      madeAt: agenda.now,
      timestamp,
      transactions: height % 4,
      validators: this.#validators ?? parent.validators,
      unsigned,
    }
    this.blocks.push(block)
    this.#afterBlock?.()
    this.#afterBlock = undefined
    this.#insert(node, block, 'self', agenda.now)
    for (const [signer, { from, ms }] of signers ?? []) {
      signer.lastVote = { by: signer.index, weight: signer.weight, source: parent, target: block }
      if (signer !== node) this.#import(signer, block, from.peerId, agenda.now + ms, ms + chance.between(...IMPORT_MS))
    }
    return block
  }

  #reportPeers(ends: Link['ends'], change: 'connected' | 'disconnected', reason: string): void {
    for (const [node, peer] of [ends, ends.toReversed()] as [SimulatedNode, SimulatedNode][]) {
      const direction = node === ends[0] ? 'outbound' : 'inbound'
      const { peerId, name } = peer
      this.#reportLater(node, at => ({ at, kind: 'peer', change, peer: peerId, name, direction, reason }))
    }
  }

  #reportMesh(node: SimulatedNode): void {
    const peers = this.#links[node.index]!.filter(({ connected }) => connected).map(link => other(link, node).name)
    this.#reportLater(node, at => ({ at, kind: 'mesh', topic: 'block', peers }))
  }

  /** Runs the action at once, or when a frozen node continues. */
  #reportLater(node: SimulatedNode, event: (at: number) => NodeEvent): void {
    const act = (): void => this.#parts.report(node, event(this.#clockOf(node)))
    if (node.process === 'running') act()
    else if (node.process === 'frozen') node.held.push(act)
  }

  #clockOf({ clockMs }: SimulatedNode): number {
    return Math.round(this.#parts.agenda.now + clockMs)
  }
}

const other = ({ ends: [a, b] }: Link, node: SimulatedNode): SimulatedNode => (node === a ? b : a)
const accepts = ({ follows, pin }: SimulatedNode, block: SimulatedBlock): boolean =>
  follows && (!pin || commonAncestor(pin, block) === pin)
