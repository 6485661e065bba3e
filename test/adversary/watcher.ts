// Records the simulated nodes as the runner records real ones: a status of each node in every round, and their event streams,
// which break when a process ends.
import type { NodeEvent } from '../../api/observing/observation.ts'
import {
  HISTORY_PAGE_BLOCKS,
  type NodeExit,
  pageStarts,
  type RunRecord,
  type Sample,
  type StatusDigest,
} from '../../chaos/journal/record.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import type { Agenda } from './agenda.ts'
import { asClientEvent } from './client.ts'
import { ancestorAt, commonAncestor, recentOf, type SimulatedBlock } from './ledger.ts'
import type { Machine } from './machine.ts'
import type { SimulatedNetwork } from './network.ts'
import { hasLightRole, type SimulatedNode } from './node.ts'
import type { SimulatedTestnet } from './testnet.ts'

/** Longest time of an answer without problems, milliseconds. */
export const PROMPT_MS = 40

/** The runner does not read this many blocks directly below the common head again. */
const TIP_BLOCKS = 4
export const USAGE_EVERY_MS = 2_000
/** What a node uses for each block that it stores. */
export const MEMORY_BYTES = 1_000_000
export const DISK_BYTES = 30_000
/** The first node uses this share of a CPU. The second one uses twice as much, and so on. */
export const CPU_SHARE = 0.05

/** What a node really had when it answered. */
export interface Sighting {
  readonly node: SimulatedNode
  readonly round: number
  readonly at: number
  readonly head: SimulatedBlock
  readonly finalized: SimulatedBlock
  /** The block whose state it reported. */
  readonly executed: SimulatedBlock | undefined
}

export interface AnswerTiming {
  /** Shortest and longest time of an answer, milliseconds. */
  readonly ms: readonly [number, number]
  /** Share of requests without an answer, although the node is healthy. */
  readonly missed: number
}

interface Stream {
  isOpen: boolean
  lastAt: number
  /** Events that the node sends when the stream is open again. */
  readonly backlog: NodeEvent[]
}

export interface WatcherParts {
  readonly record: RunRecord
  readonly agenda: Agenda
  readonly chance: Chance
  readonly machine: Machine
  readonly testnet: SimulatedTestnet
}

export class Watcher {
  readonly machine: Machine
  /** True when events were lost although the process did not end. */
  isIncomplete = false
  /** Whether the supervisor reports the ends of processes. */
  seesExits = true
  answers: AnswerTiming = { ms: [1, PROMPT_MS], missed: 0 }
  /** Longest time for which a node repeats an answer, as the sidecar of a client that is asked only now and then. */
  repeatMs = 0
  /** The block whose state nodes report, if any. */
  stateOf: 'head' | 'parent' | undefined
  readonly sightings: Sighting[] = []
  readonly #testnet: SimulatedTestnet
  readonly #record: RunRecord
  readonly #agenda: Agenda
  readonly #chance: Chance
  readonly #streams = new Map<string, Stream>()
  readonly #heads = new Map<string, SimulatedBlock>()
  readonly #repeated = new Map<string, { readonly at: number; readonly until: number; readonly status: StatusDigest }>()
  #round = 0
  #samplesUsage = false
  #isOver = false

  constructor({ record, agenda, chance, machine, testnet }: WatcherParts) {
    this.machine = machine
    this.#testnet = testnet
    this.#record = record
    this.#agenda = agenda
    this.#chance = chance
    for (const { name } of record.testnet.nodes)
      this.#streams.set(name, { isOpen: true, lastAt: this.now, backlog: [] })
  }

  get now(): number {
    return Math.round(this.#agenda.now)
  }

  reported(node: SimulatedNode, event: NodeEvent): void {
    const { client } = this.#testnet
    const shown = client ? asClientEvent(client, node.index, event) : event
    if (!shown) return
    const { startedAt } = node
    const poll = (): void => {
      if (node.process === 'frozen') node.held.push(() => this.reported(node, { ...event, at: this.now }))
      else if (node.process === 'running' && node.startedAt === startedAt) this.#receive(node, shown)
    }
    if (shown.at === event.at) this.#receive(node, shown)
    else this.#agenda.after(shown.at - event.at, poll)
  }

  #receive(node: SimulatedNode, event: NodeEvent): void {
    if (this.#isOver) return
    const stream = this.#streams.get(node.name)!
    if (!stream.isOpen) {
      stream.backlog.push(event)
      return
    }
    stream.lastAt = event.at
    this.#record.events.push({ node: node.name, event })
  }

  /** The node's process ended: unsent events are lost. */
  ended(node: SimulatedNode): void {
    const stream = this.#streams.get(node.name)!
    stream.isOpen = false
    stream.backlog.length = 0
  }

  /** The process ended by itself. */
  exited({ name }: SimulatedNode): void {
    const exit = { node: name, at: this.now, code: 2, reason: 'ended with exit code 2: panic: simulated' }
    if (this.seesExits && !this.#isOver && this.#round > 0) this.#record.exits = [...(this.#record.exits ?? []), exit]
  }

  /** The process ended because a fault asked it to. */
  shutDown({ name: node, shutdown }: SimulatedNode): void {
    const ends = {
      clean: { sent: ['SIGTERM'], code: 0, reason: 'ended with exit code 0' },
      panics: { sent: ['SIGTERM'], code: 2, reason: 'ended with exit code 2: panic: simulated' },
      hangs: { sent: ['SIGTERM', 'SIGKILL'], code: null, signal: 'SIGKILL', reason: 'had to be killed' },
    } satisfies Record<string, Partial<NodeExit>>
    const exit = { node, at: this.now, askedBy: 'experiment', tookMs: 1, ...ends[shutdown ?? 'clean'] } as const
    if (this.seesExits && !this.#isOver) this.#record.exits = [...(this.#record.exits ?? []), exit]
  }

  /** Records what the nodes use of their machines, from now on. */
  sampleUsage(network: SimulatedNetwork): void {
    const { machine } = this
    const sample = (): void => {
      if (this.#isOver) return
      for (const { name, index, ledger, startedAt } of network.nodes.filter(answers))
        this.#record.usage.push({
          node: name,
          at: this.now,
          memoryBytes: ledger.blocks.size * MEMORY_BYTES,
          diskBytes: ledger.blocks.size * DISK_BYTES,
          cpuMs: Math.round((this.now - startedAt) * CPU_SHARE * (index + 1)),
          ...(machine.shows !== 'timers' && { waitMs: Math.round(machine.lostMs({ from: startedAt, to: this.now })) }),
        })
      this.#agenda.after(USAGE_EVERY_MS, sample)
    }
    if (!this.#samplesUsage) sample()
    this.#samplesUsage = true
  }

  /** Returns the old blocks of the common chain, as each node serves them. */
  readHistory(network: SimulatedNetwork): RunRecord['history'] {
    const nodes = network.nodes.filter(node => answers(node) && !hasLightRole(node))
    if (nodes.length === 0) return []
    const common = nodes.map(({ ledger }) => ledger.head).reduce(commonAncestor)
    if (common.height <= TIP_BLOCKS) return []
    const top = ancestorAt(common, common.height - TIP_BLOCKS)
    const upTo = top.ref.height
    const starts = pageStarts(upTo)
    const read: SimulatedBlock[] = []
    for (let at = top; at.parent; at = at.parent) {
      const { height } = at.ref
      if (starts.some(from => height >= from && height < from + HISTORY_PAGE_BLOCKS)) read.unshift(at)
    }
    return nodes.map(({ name: node, history }) => {
      const kept = read.filter(({ height }) => (history === 'oldest' ? height > 3 : history !== 'hole' || height !== 2))
      const blocks = kept.map(({ ref, height, parent, transactions }) => {
        const forged = typeof history === 'object' && height === history.forgedHeight ? history.part : undefined
        const transactionCount = forged === 'transactions' ? Number(transactions === 0) : transactions
        return {
          hash: forged === 'hash' ? 'f'.repeat(16) : ref.hash,
          height: ref.height,
          parent: parent!.hash,
          transactionCount,
        }
      })
      return { node, at: this.now, blocks, upTo }
    })
  }

  /** Simulates a runner that is gone for this time. Depending on the run, the nodes may keep their events for it. */
  leave(network: SimulatedNetwork, ms: number): void {
    if (this.#isOver) return
    const { now } = this.#agenda
    this.machine.absences.push({ from: now, to: now + ms })
    const isLost = this.#chance.is(0.5)
    for (const node of network.nodes) this.interrupt(node, ms, isLost)
  }

  /** A new process of the node is running. */
  started(node: SimulatedNode): void {
    const { startedAt } = node
    this.#agenda.after(this.#chance.between(20, 280), () => {
      if (node.process === 'down' || node.startedAt !== startedAt) return
      this.#gap(node, this.now)
      this.#reopen(node)
    })
  }

  /** Breaks the stream of a healthy node; events in that time arrive late or are lost. */
  interrupt(node: SimulatedNode, ms: number, isLost: boolean): void {
    const stream = this.#streams.get(node.name)!
    if (!stream.isOpen || node.process !== 'running') return
    const { startedAt } = node
    stream.isOpen = false
    this.#agenda.after(ms, () => {
      if (node.process === 'down' || node.startedAt !== startedAt) return
      if (isLost) {
        this.isIncomplete = true
        stream.backlog.length = 0
        this.#gap(node, this.now)
      }
      this.#reopen(node)
    })
  }

  /** Requests the status of every node; calls `over` when the round is over, in virtual time. */
  round(network: SimulatedNetwork, patienceMs: number, over: (all: boolean) => void): void {
    const round = ++this.#round
    const samples = network.nodes.map((node): Sample => {
      const { ms, missed } = this.answers
      const hungMs = node.process === 'frozen' ? (node.thawsAt ?? Infinity) - this.now + PROMPT_MS : 0
      const lateMs = this.machine.share > 0 ? this.#chance.between(0, this.machine.lagMs()) : 0
      const tookMs = node.process === 'down' ? 2 : this.#chance.between(...ms) + lateMs + hungMs
      const isSilent = node.process === 'down' || !node.answers || this.#chance.is(missed) || tookMs > patienceMs
      const at = this.now + Math.ceil(node.process !== 'down' && isSilent ? patienceMs : tookMs)
      const sample: Sample = { round, at, node: node.name, status: null }
      const repeated = this.#repeated.get(node.name)
      if (
        !isSilent &&
        repeated &&
        this.now < repeated.until &&
        repeated.status.startedAt === Math.round(node.startedAt)
      )
        return { ...sample, at: repeated.at, status: repeated.status }
      // A status is as old as the transfer of a prompt answer.
      const poll = (): void => {
        if (node.process !== 'running') return
        sample.status = this.#digest(network, node, round)
        if (this.repeatMs === 0) return
        const until = this.now + this.#chance.between(0, this.repeatMs)
        this.#repeated.set(node.name, { at: this.now, until, status: sample.status })
      }
      if (!isSilent && tookMs <= PROMPT_MS) poll()
      else if (!isSilent) this.#agenda.after(tookMs - PROMPT_MS, poll)
      return sample
    })
    this.#agenda.after(Math.max(...samples.map(({ at }) => at)) - this.now, () => {
      if (this.#isOver) return
      this.#record.samples.push(...samples)
      over(samples.every(({ status }) => status !== null))
    })
  }

  /** Ends the record. Streams that are broken at that time may have missed events. */
  end(network: SimulatedNetwork): void {
    this.#isOver = true
    for (const node of network.nodes) {
      if (this.#streams.get(node.name)!.isOpen) continue
      this.#gap(node, this.now)
      this.isIncomplete ||= node.process === 'running'
    }
  }

  #reopen(node: SimulatedNode): void {
    const stream = this.#streams.get(node.name)!
    stream.isOpen = true
    for (const event of stream.backlog.splice(0)) {
      stream.lastAt = event.at
      this.#record.events.push({ node: node.name, event })
    }
  }

  #gap(node: SimulatedNode, to: number): void {
    const { lastAt } = this.#streams.get(node.name)!
    this.#record.gaps.push({ node: node.name, from: Math.min(lastAt, to), to })
  }

  #digest(network: SimulatedNetwork, node: SimulatedNode, round: number): StatusDigest {
    const { head, finalized } = node.ledger
    const peers = network.peersOf(node)
    const digest: StatusDigest = {
      pid: node.pid,
      startedAt: Math.round(node.startedAt),
      head: head.ref,
      finalized: finalized.ref,
      peers,
      mesh: { block: peers, transaction: peers, vote: peers },
      pool: 0,
      reorgs: node.reorgs,
      clock: this.now + Math.round(node.clockMs + node.skewMs),
      lagMs: Math.round(this.#chance.between(0, 30) + (this.machine.shows === 'waits' ? 0 : this.machine.lagMs())),
    }
    const executed = this.stateOf && (this.stateOf === 'head' ? head : (head.parent ?? head))
    this.sightings.push({ node, round, at: this.#agenda.now, head, finalized, executed })
    const previous = this.#heads.get(node.name)
    this.#heads.set(node.name, head)
    if (previous === head) return digest
    digest.recent = recentOf(head)
    if (this.#testnet.hasGaps) {
      digest.heights = []
      for (let at = head; digest.heights.length < digest.recent.length; at = at.parent!)
        digest.heights.push(at.ref.height)
    }
    if (executed) {
      const isOwn = executed.height >= (node.divergesFrom ?? Number.POSITIVE_INFINITY)
      digest.state = { ...executed.ref, root: isOwn ? 'e'.repeat(64) : executed.hash }
    }
    if (head.validators && head.validators !== previous?.validators)
      digest.validators = { ...head.validators, members: [...head.validators.members] }
    return digest
  }
}

const answers = (node: SimulatedNode): boolean => node.process === 'running' && node.answers
