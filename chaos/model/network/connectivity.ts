// Which nodes can reach each other, over any number of hops, at each time of a run. It follows from the topology, the
// faults in force, and the nodes that are down (docs/how-it-works/verdicts.md). A node *hears* another if the other's
// messages can reach it. A *twin* is a second node with a validator's key.
import { required } from '../../../foundation/required.ts'
import { type CompiledFault, linkUnder } from './link-rules.ts'

export interface ConnectedNode {
  readonly name: string
  /** Light nodes receive and do not forward. */
  readonly role?: string | undefined
  /** The names of the nodes that it can be connected to. It is absent if nodes find each other. */
  readonly peers?: readonly string[] | undefined
  readonly twin?: ConnectedNode | undefined
}

/** Returns whether a fault blocks all traffic from one node to the other. */
export const cutUnder = (faults: readonly CompiledFault[], from: string, to: string): boolean =>
  faults.some(fault => {
    const { drop, loss = 0 } = linkUnder(fault, from, to)
    return drop || loss >= 1
  })

/** Returns whether the fault blocks links completely. */
const cutsLinks = ({ link: { drop, loss = 0 } }: CompiledFault): boolean => drop || loss >= 1

/**
 * A class is a group of nodes with the same links, which can hear and be heard by the same nodes. A large testnet
 * usually has few classes, so paths are searched between classes and not between nodes.
 */
interface NodeClass {
  readonly members: readonly [string, ...string[]]
  readonly relays: boolean
  readonly sends: boolean
  /** A paused node sends nothing, but what it is sent waits for it. */
  readonly receives: boolean
  readonly peers: ReadonlySet<string> | undefined
  /** Caches the nodes that the members hear. */
  heard?: ReadonlySet<string>
}

/** Which nodes can reach each other at one time. */
export class Reachability {
  readonly #classes: readonly NodeClass[]
  readonly #classOf = new Map<string, NodeClass>()
  readonly #cuts: readonly CompiledFault[]
  readonly #names: readonly string[]
  /** The validators of the twins that run, by the names of the twins. */
  readonly #twins: ReadonlyMap<string, string>

  /** `faults` are the faults in force, of any kind. `down` and `paused` have the names of nodes. */
  constructor(
    judged: readonly ConnectedNode[],
    faults: readonly CompiledFault[] = [],
    down: ReadonlySet<string> = new Set(),
    paused: ReadonlySet<string> = new Set(),
  ) {
    this.#twins = new Map(faults.flatMap(({ twinNodes }) => [...(twinNodes ?? [])]))
    const nodes = [...judged, ...judged.flatMap(({ twin }) => (twin && this.#twins.has(twin.name) ? [twin] : []))]
    this.#names = nodes.map(({ name }) => name)
    this.#cuts = faults.filter(cutsLinks)
    const byLinks = new Map<string, { first: ConnectedNode; members: [string, ...string[]] }>()
    for (const node of nodes) {
      const hasOwnClass = node.peers || down.has(node.name) || paused.has(node.name)
      const key = hasOwnClass ? node.name : `${node.role === 'light'} ${this.#cutsOf(node.name)}`
      const known = byLinks.get(key)
      if (known) known.members.push(node.name)
      else byLinks.set(key, { first: node, members: [node.name] })
    }
    this.#classes = [...byLinks.values()].map(({ first, members }) => ({
      members,
      relays: first.role !== 'light',
      sends: !down.has(first.name) && !paused.has(first.name),
      receives: !down.has(first.name),
      peers: first.peers && new Set(first.peers),
    }))
    for (const entry of this.#classes) for (const name of entry.members) this.#classOf.set(name, entry)
  }

  /** Returns all nodes whose messages reach this node, including itself. A validator is among them if its twin is. */
  heardBy(name: string): ReadonlySet<string> {
    const nodeClass = this.#classOf.get(name)
    if (!nodeClass) return new Set([name])
    return nodeClass.heard ?? this.#findHeard(nodeClass)
  }

  /**
   * Returns the running nodes except twins, grouped by whether they hear each other, in the testnet's order. Without a
   * cut there is one side.
   */
  sides(): [string, ...string[]][] {
    const sides: [string, ...string[]][] = []
    for (const name of this.#names.filter(
      each => required(this.#classOf.get(each), 'the class of node', each).sends && !this.#twins.has(each),
    )) {
      const side = sides.find(([first]) => this.heardBy(first).has(name) && this.heardBy(name).has(first))
      if (side) side.push(name)
      else sides.push([name])
    }
    return sides
  }

  /** Returns the cut links of the node as a text, which is equal for nodes with the same cuts. */
  #cutsOf(name: string): string {
    if (this.#cuts.length === 0) return ''
    // Each other node gets one digit: 1 if its traffic to this node is cut, 2 for the other direction, 3 for both.
    const cuts = this.#names.map(other => +cutUnder(this.#cuts, other, name) + 2 * +cutUnder(this.#cuts, name, other))
    return cuts.join('')
  }

  /**
   * Finds and stores which nodes the class hears. Classes that forward to each other hear the same nodes, so they share
   * one set.
   */
  #findHeard(listening: NodeClass): ReadonlySet<string> {
    const senders = linkedTo(listening, this.#classes, (listener, other) => this.#canSendDirectly(other, listener))
    const heard = new Set(senders.flatMap(({ members }) => members))
    for (const [twin, validator] of this.#twins) if (heard.has(twin)) heard.add(validator)
    // The listening class hears all senders. Those that it can also reach are in a cycle with it, and share the set.
    const forwarding = listening.relays ? senders.filter(({ relays }) => relays) : []
    for (const each of linkedTo(listening, forwarding, (sender, other) => this.#canSendDirectly(sender, other)))
      each.heard = heard
    return heard
  }

  #canSendDirectly(from: NodeClass, to: NodeClass): boolean {
    const sender = from.members[0]
    const receiver = to.members[0]
    // It is enough that one of the two knows the other: full nodes do not know their light nodes.
    const arePeers = !from.peers || !to.peers || from.peers.has(receiver) || to.peers.has(sender)
    return from.sends && to.receives && arePeers && !cutUnder(this.#cuts, sender, receiver)
  }
}

/** Returns a class and all that are linked to it, directly or over classes that forward. */
function linkedTo(
  start: NodeClass,
  all: readonly NodeClass[],
  isLinked: (known: NodeClass, other: NodeClass) => boolean,
): NodeClass[] {
  const found = [start]
  const others = new Set(all.filter(other => other !== start))
  for (const known of found)
    if (known === start || known.relays)
      for (const other of others) if (isLinked(known, other) && others.delete(other)) found.push(other)
  return found
}

/** A span of time. Its start and end are milliseconds on the same clock. */
export interface TimeSpan {
  readonly from: number
  readonly to: number
}

export interface Outage extends TimeSpan {
  readonly node: string
  /** A paused node keeps its connections, and reads what it was sent when it continues. */
  readonly isPause?: boolean
}

/** The reachability during a run: one `Reachability` for each stretch between changes of links or nodes. */
export class Connectivity {
  readonly #nodes: readonly ConnectedNode[]
  readonly #faults: readonly (TimeSpan & { readonly fault: CompiledFault })[]
  readonly #outages: readonly Outage[]
  /** The start of each stretch. The first is -Infinity. */
  readonly #starts: readonly number[]
  readonly #networks = new Map<number, Reachability>()
  /**
   * Caches the results of `reaching`, by the nodes that are heard in the last stretch and then by the first stretch.
   */
  readonly #reaching = new WeakMap<ReadonlySet<string>, Map<number, ReadonlySet<string>>>()

  /** `outages` are the times in which a node had no running process, or a paused one. */
  constructor(
    nodes: readonly ConnectedNode[],
    faults: readonly (TimeSpan & { readonly fault: CompiledFault })[],
    outages: readonly Outage[],
  ) {
    this.#nodes = nodes
    this.#faults = faults
    this.#outages = outages
    const changes = [...faults, ...outages].flatMap(({ from, to }) => [from, to])
    this.#starts = [...new Set([Number.NEGATIVE_INFINITY, ...changes])].sort((a, b) => a - b)
  }

  /** Returns the connectivity that the run would have had if this had been its only fault on links. */
  only({ fault }: CompiledFault): Connectivity {
    const spans = this.#faults.filter(span => span.fault.fault === fault)
    return new Connectivity(this.#nodes, spans, this.#outages)
  }

  at(time: number): Reachability {
    return this.#reachabilityIn(this.#stretchAt(time))
  }

  /** Divides a span into its stretches, and returns the reachability in each. */
  between({ from, to }: TimeSpan): (TimeSpan & { readonly network: Reachability })[] {
    const networks: (TimeSpan & { readonly network: Reachability })[] = []
    for (let stretch = this.#stretchAt(from); stretch < this.#starts.length; stretch++) {
      const began = Math.max(from, this.#startOf(stretch))
      if (began >= to) break
      const ended = Math.min(to, this.#starts[stretch + 1] ?? Number.POSITIVE_INFINITY)
      networks.push({ from: began, to: ended, network: this.#reachabilityIn(stretch) })
    }
    return networks
  }

  /** Returns the nodes whose messages can have reached this node by `until`, if they were sent at `since` or later. */
  reaching(name: string, since: number, until: number): ReadonlySet<string> {
    const first = this.#stretchAt(since)
    const last = this.#stretchAt(until)
    if (first > last) return new Set([name])
    const atLast = this.#reachabilityIn(last).heardBy(name)
    return this.#reaching
      .getOrInsertComputed(atLast, () => new Map())
      .getOrInsertComputed(first, () => {
        // Going backwards in time, add the nodes that reach a node which later reaches this one.
        let reaching = atLast
        for (let stretch = last - 1; stretch >= first; stretch--) {
          const network = this.#reachabilityIn(stretch)
          const heard = new Set([...reaching].map(member => network.heardBy(member)))
          reaching = new Set([...heard].flatMap(set => [...set]))
        }
        return reaching
      })
  }

  #startOf(stretch: number): number {
    return required(this.#starts[stretch], 'the start of stretch', stretch)
  }

  /** Returns the index of the stretch that contains this time. */
  #stretchAt(time: number): number {
    let low = 0
    let high = this.#starts.length - 1
    while (low < high) {
      const middle = Math.ceil((low + high) / 2)
      if (this.#startOf(middle) <= time) low = middle
      else high = middle - 1
    }
    return low
  }

  #reachabilityIn(stretch: number): Reachability {
    const known = this.#networks.get(stretch)
    if (known) return known
    const start = this.#startOf(stretch)
    const holds = ({ from, to }: TimeSpan): boolean => from <= start && start < to
    const outages = this.#outages.filter(holds)
    const network = new Reachability(
      this.#nodes,
      this.#faults.filter(holds).map(({ fault }) => fault),
      new Set(outages.flatMap(({ node, isPause }) => (isPause ? [] : [node]))),
      new Set(outages.flatMap(({ node, isPause }) => (isPause ? [node] : []))),
    )
    this.#networks.set(stretch, network)
    return network
  }
}
