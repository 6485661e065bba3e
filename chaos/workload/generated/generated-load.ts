// Sends the drafts of the fault `transactions`, and records them with their results (ADR 22). A draft is one
// transaction or query that a generator has proposed, or that the experiment lists.
//
// A run stays with the generator of one node, because only that generator knows what its drafts have shown and which
// sequence numbers are taken. Nothing is generated while that node is down or behind. After any failed call the
// generator is prepared again. That creates a new generator if the node has lost its sidecar, and does nothing
// otherwise.

import type {
  Draft,
  DraftStep,
  GeneratorPreparation,
  OutcomeRequest,
  TransactionGenerator,
} from '../../../api/workload/generator.ts'
import { type DraftResult, MAX_CALL_DRAFTS, recordedReason } from '../../../api/workload/generator-calls.ts'
import type { SendResult } from '../../../api/workload/operations.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import type { JournalEntry } from '../../journal/entries.ts'
import type { GeneratorFacts } from '../../journal/record.ts'
import {
  type DraftOrder,
  IN_ORDER_BLOCKS,
  MAX_RECORDED_DRAFT_CHARS,
  MAX_RECORDED_DRAFTS,
  MAX_RECORDED_FILLINGS,
} from '../../model/drafts.ts'
import { fillTargetOf } from '../../model/shapes.ts'
import { reasonOf } from '../../target/reason.ts'
import type { OrderDesk } from '../orders.ts'
import type { SendingNode } from '../sender.ts'
import { deliveryOf } from './delivery.ts'
import { DraftSupply } from './supply.ts'

const STEP_MS = 250
/** No new drafts are taken while this many wait. */
const MAX_WAITING = 200
/**
 * A draft that has waited for this many blocks is given up. The wait is counted in blocks, so that a halt of the chain
 * does not use it up. For a draft from a written list, the count restarts whenever any draft is carried out, because it
 * may be the last of a long sequence.
 */
const PATIENCE_BLOCKS = 20
/** One call sends at most this many filler transactions. */
const MAX_FILLER = 1_000

export interface GeneratingNode extends SendingNode {
  readonly chain: { readonly height: number }
}

export interface GeneratedLoadParts {
  /** The generator belongs to this node, and is ready. */
  readonly node: string
  readonly generator: TransactionGenerator
  readonly types: GeneratorFacts['types']
  readonly prepare: () => Promise<GeneratorPreparation>
  readonly seed: string
  readonly firstLabel: number
  readonly blockIntervalMs: number
  /** Returns the nodes that answer, take transactions and have the newest blocks. */
  readonly nodes: () => readonly GeneratingNode[]
  /** Counts transactions against the limit of the file. */
  readonly desk: Pick<OrderDesk, 'chargeGenerated' | 'roomForGenerated'>
  /** Returns the factor on every rate now. A fault sets it with its *shape*, which is how its load varies over time. */
  readonly rateFactor: () => number
  /** Returns whether a shape demands that nothing is sent now. */
  readonly isSilent: () => boolean
  readonly append: (entry: JournalEntry) => void
  readonly now: () => number
}

interface WaitingDraft {
  readonly draft: Draft
  readonly supply: DraftSupply
  readonly sinceHeight: number
}

interface SignedDraft extends WaitingDraft, Extract<DraftStep, { kind: 'signed' }> {
  /** An earlier try may have reached a node. */
  readonly mayHaveArrived?: boolean
  /** The record notes only the first full mempool, so that the tries cannot flood it. */
  readonly hasMetFullPool?: boolean
}

const isWritten = ({ supply }: WaitingDraft): boolean => 'drafts' in supply.order.source

export class GeneratedLoad {
  readonly #parts: GeneratedLoadParts
  readonly #supplies = new Set<DraftSupply>()
  #waiting: WaitingDraft[] = []
  /** These are the labels of the drafts that a node may have accepted, and that have no outcome yet. */
  readonly #pending = new Set<number>()
  /** No node has accepted or rejected these written drafts yet. They are sent again while they are pending. */
  #undelivered: SignedDraft[] = []
  /** The generator has yet to take back the sequence numbers of these drafts. */
  #refused: OutcomeRequest['refused'][number][] = []
  /** An account stays with its node, so that no node gets a transaction without the one before it. */
  readonly #nodeOfAccount = new Map<Draft['from'], string>()
  readonly #recorded = { drafts: 0, chars: 0, fillings: 0 }
  #turn = 0
  /** A draft was last *carried out* at this height, which means that it was signed, asked or found impossible. */
  #advancedAt = 0
  #nextLabel: number
  #isPrepared = true
  #obstacle: string | undefined
  /** This names the limit that has ended the sending for good. */
  #whyStopped: string | undefined

  constructor(parts: GeneratedLoadParts) {
    this.#parts = parts
    this.#nextLabel = parts.firstLabel
    const generator = { node: parts.node, types: parts.types, readyAt: parts.now() }
    parts.append({ kind: 'facts', facts: { generator } })
  }

  /**
   * Begins to send what the fault orders. Returns a function that ends the sending, after which the drafts that still
   * wait are never sent.
   */
  begin(order: DraftOrder): () => void {
    const supply = new DraftSupply(order, this.#parts.now())
    this.#supplies.add(supply)
    return () => this.#supplies.delete(supply)
  }

  /** Sends, and follows what was sent, until the signal aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([
      this.#repeatUntilAborted(() => this.#sendStep(signal), signal),
      this.#repeatUntilAborted(() => this.#sendFiller(), signal),
    ])
  }

  /** Runs `step` every `STEP_MS` while there is work. After an error the generator must be prepared again. */
  async #repeatUntilAborted(step: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { now } = this.#parts
    while (!signal.aborted) {
      const nextAt = now() + STEP_MS
      try {
        if (this.#supplies.size + this.#pending.size > 0) await unlessAborted(step(), signal)
      } catch (error) {
        this.#isPrepared = false
        if (!signal.aborted) this.#noteObstacle(`the generator failed: ${reasonOf(error)}`)
      }
      await pause(nextAt - now(), signal)
    }
  }

  /** Resends the undelivered drafts, reads the outcomes, takes the drafts that are due, and signs and submits them. */
  async #sendStep(signal: AbortSignal): Promise<void> {
    const { node, nodes, prepare } = this.#parts
    const generatorNode = nodes().find(({ name }) => name === node)
    if (!generatorNode) return this.#noteObstacle(`${node}, which has the generator, was down or behind`)
    if (!this.#isPrepared) {
      const { state, reason = 'it had to begin anew' } = await prepare()
      if (state !== 'ready') return this.#noteObstacle(`the generator was not ready: ${reason}`)
      this.#isPrepared = true
    }
    if (!this.#parts.isSilent()) await this.#sendAgain()
    await this.#readOutcomes()
    if (this.#parts.isSilent()) return
    for (const supply of this.#supplies) await this.#takeDue(supply, generatorNode.chain.height)
    if (signal.aborted) return
    const signed = await this.#carryOut(generatorNode.chain.height)
    if (signal.aborted) return
    const byNode = Map.groupBy(signed, each => (this.#chargeDraft() ? this.#chooseNode(each) : undefined))
    await Promise.all([...byNode].map(([receiver, drafts]) => this.#submit(receiver, drafts)))
  }

  /** Sends the same bytes again, so a draft cannot be executed twice. */
  async #sendAgain(): Promise<void> {
    const owed = this.#undelivered.filter(
      ({ draft, supply }) => this.#pending.has(draft.label) && this.#supplies.has(supply),
    )
    const byNode = Map.groupBy(owed, each => this.#chooseNode(each))
    this.#undelivered = byNode.get(undefined) ?? []
    byNode.delete(undefined)
    await Promise.all([...byNode].map(([receiver, drafts]) => this.#submit(receiver, drafts)))
  }

  /**
   * Lets the generator send *filler*, which are transactions that only fill blocks or the mempool, if a fault's shape
   * asks for that. If both are asked for, it fills the mempool, which fills the blocks too.
   */
  async #sendFiller(): Promise<void> {
    const { node, nodes, generator, desk, append, now, isSilent } = this.#parts
    const orders = [...this.#supplies].map(({ order }) => order).filter(({ shape }) => fillTargetOf(shape))
    if (orders.length === 0 || isSilent() || this.#whyStopped !== undefined) return
    if (!this.#isPrepared || !nodes().some(({ name }) => name === node)) return
    if (this.#recorded.fillings + orders.length > MAX_RECORDED_FILLINGS)
      return this.#stop('the journal had no room for more filler')
    // Charging 0 only asks whether the limit is reached.
    const whySpent = desk.chargeGenerated(0)
    if (whySpent !== undefined) return this.#stop(whySpent)
    const target = orders.some(({ shape }) => fillTargetOf(shape) === 'mempool') ? 'mempool' : 'blocks'
    const most = Math.min(MAX_FILLER, desk.roomForGenerated)
    const report = await generator.fill({ target, most }).catch(error => {
      // Without an answer it may have sent them all.
      desk.chargeGenerated(most)
      throw error
    })
    desk.chargeGenerated(report.signed)
    if (report.signed + report.executed === 0 && !report.isPoolFull && report.refusal === undefined) return
    this.#recorded.fillings += orders.length
    for (const { fault } of orders) append({ kind: 'filling', filling: { fault, at: now(), ...report } })
  }

  /** Tells the generator which drafts were refused, and records the outcomes that it has found for pending ones. */
  async #readOutcomes(): Promise<void> {
    const outcomes = await this.#parts.generator.outcomes({ refused: this.#refused })
    this.#refused = []
    const own = outcomes.filter(({ label }) => this.#pending.delete(label))
    this.#recordResults(
      own.map(({ alsoTypes, ...outcome }) => ({ ...outcome, alsoTypes: alsoTypes && [...alsoTypes] })),
    )
  }

  /** Records the drafts that are due, before any node sees them. */
  async #takeDue(supply: DraftSupply, sinceHeight: number): Promise<void> {
    const { generator, seed, now, append, blockIntervalMs } = this.#parts
    const { fault } = supply.order
    const room = MAX_WAITING - this.#waiting.length
    if (room <= 0 || this.#whyStopped !== undefined || this.#findReceivers(supply).length === 0) return
    const count = Math.min(room, supply.takeCount(now(), this.#parts.rateFactor()))
    const firstLabel = this.#nextLabel
    const drafts =
      count > 0
        ? await generator.propose({ seed: `${seed}/${fault}/${firstLabel}`, count, firstLabel })
        : supply.takeWritten(now(), room, {
            isOpen: label => this.#isOpen(label),
            patienceMs: IN_ORDER_BLOCKS * blockIntervalMs,
          })
    this.#nextLabel = Math.max(firstLabel, ...drafts.map(({ label }) => label + 1))
    if (drafts.length === 0 || !this.#supplies.has(supply)) return
    this.#recorded.drafts += drafts.length
    this.#recorded.chars += JSON.stringify(drafts).length
    if (this.#recorded.drafts > MAX_RECORDED_DRAFTS || this.#recorded.chars > MAX_RECORDED_DRAFT_CHARS)
      return this.#stop('the journal had no room for more drafts')
    append({ kind: 'drafts', drafts: drafts.map(draft => ({ fault, at: now(), draft })) })
    this.#waiting.push(...drafts.map(draft => ({ draft, supply, sinceHeight })))
  }

  /** Returns whether the draft with this label has yet to be sent, or to get its outcome. */
  #isOpen(label: number): boolean {
    return this.#pending.has(label) || this.#waiting.some(({ draft }) => draft.label === label)
  }

  /** Lets the generator sign or ask the waiting drafts, and returns the signed ones. */
  async #carryOut(height: number): Promise<SignedDraft[]> {
    this.#waiting = this.#waiting.filter(({ supply }) => this.#supplies.has(supply))
    // A list keeps its order, so it waits behind a draft that must be sent again.
    const heldUp = new Set(this.#undelivered.map(({ supply }) => supply))
    const due = this.#waiting
      .filter(({ supply }) => !heldUp.has(supply) && this.#findReceivers(supply).length > 0)
      .slice(0, MAX_CALL_DRAFTS)
    if (due.length === 0) return []
    // These drafts count as refused until the call returns. If it throws, the next `#readOutcomes` reports them, and
    // the generator takes back the sequence numbers that it may have used for them.
    this.#refused = due.map(({ draft }) => ({ label: draft.label, reason: 'it was not sent' }))
    const steps = await this.#parts.generator.carryOut(due.map(({ draft }) => draft))
    this.#refused = []
    const signed: SignedDraft[] = []
    const results: DraftResult[] = []
    const done = new Set<WaitingDraft>()
    for (const [index, waiting] of due.entries()) {
      const step = steps[index] ?? { kind: 'waiting' }
      if (step.kind !== 'waiting') this.#advancedAt = height
      const sinceHeight = Math.max(waiting.sinceHeight, isWritten(waiting) ? this.#advancedAt : 0)
      if (step.kind === 'waiting' && height - sinceHeight <= PATIENCE_BLOCKS) continue
      done.add(waiting)
      if (step.kind === 'signed') signed.push({ ...waiting, ...step })
      else results.push({ label: waiting.draft.label, ...resultOfStep(step) })
    }
    this.#waiting = this.#waiting.filter(each => !done.has(each))
    this.#recordResults(results)
    return signed
  }

  /** Returns the fault's target nodes that can take transactions now. */
  #findReceivers({ order }: DraftSupply): GeneratingNode[] {
    return this.#parts.nodes().filter(({ name }) => order.nodes.includes(name))
  }

  /** Counts a draft against the limit of the file. Returns whether it may be sent. */
  #chargeDraft(): boolean {
    const whySpent = this.#parts.desk.chargeGenerated()
    if (whySpent !== undefined) this.#stop(whySpent)
    return whySpent === undefined
  }

  /** Returns the name of the node that gets the draft; undefined if no node can take it. */
  #chooseNode({ draft, supply }: SignedDraft): string | undefined {
    const names = this.#findReceivers(supply).map(({ name }) => name)
    const chosen =
      names.find(name => name === this.#nodeOfAccount.get(draft.from)) ?? names[this.#turn++ % names.length]
    if (chosen !== undefined) this.#nodeOfAccount.set(draft.from, chosen)
    return chosen
  }

  /** Submits the signed drafts to the node, and records the answers. It queues those that must be sent again. */
  async #submit(node: string | undefined, signed: readonly SignedDraft[]): Promise<void> {
    const wallet = this.#parts.nodes().find(({ name }) => name === node)?.wallet
    const labels = signed.map(({ draft }) => draft.label)
    if (!wallet?.submit) {
      const reason = this.#whyStopped ?? 'no selected node could take it'
      this.#refused.push(...labels.map(label => ({ label, reason })))
      return this.#recordResults(labels.map(label => ({ label, result: 'impossible', reason })))
    }
    const fresh = signed.filter(({ draft }) => !this.#pending.has(draft.label))
    this.#recordResults(fresh.map(({ draft, id }) => ({ label: draft.label, result: 'sent', node, id })))
    for (const label of labels) this.#pending.add(label)
    // Without an answer the node may have them, and the generator finds out.
    const answers = await wallet.submit(signed.map(({ raw }) => raw)).catch((): SendResult[] => [])
    const results: DraftResult[] = []
    /** These accounts have a draft that must be sent again. */
    const withGap = new Set<Draft['from']>()
    for (const [index, each] of signed.entries()) {
      const { draft, mayHaveArrived = false, hasMetFullPool = false } = each
      const { label, from } = draft
      const answer = answers[index]
      const { reason = 'no reason was given', isPoolFull = false } = answer ?? {}
      const fullPool = isPoolFull && !hasMetFullPool && { node, poolFullAt: this.#parts.now() }
      const delivery = deliveryOf(answer, { isWritten: isWritten(each), mayHaveArrived, followsGap: withGap.has(from) })
      if (delivery.kind === 'owed') {
        withGap.add(from)
        this.#undelivered.push({
          ...each,
          mayHaveArrived: delivery.mayHaveArrived,
          hasMetFullPool: hasMetFullPool || isPoolFull,
        })
      }
      if (delivery.kind === 'refused') {
        const refusal = { label, reason: recordedReason(reason) }
        this.#pending.delete(label)
        this.#refused.push(refusal)
        results.push({ ...refusal, result: 'refused', ...fullPool })
      } else if (fullPool) results.push({ label, result: 'sent', ...fullPool })
    }
    this.#recordResults(results)
  }

  /** Ends the sending for the rest of the run. */
  #stop(reason: string): void {
    this.#whyStopped = reason
    this.#noteObstacle(reason)
  }

  /** Records why no drafts can be sent now, if that reason is new and a fault is sending. */
  #noteObstacle(reason: string): void {
    const obstacle = this.#whyStopped ?? recordedReason(reason)
    if (obstacle === this.#obstacle || this.#supplies.size === 0) return
    this.#obstacle = obstacle
    this.#parts.append({ kind: 'draft-obstacle', obstacle })
  }

  #recordResults(results: DraftResult[]): void {
    if (results.length > 0) this.#parts.append({ kind: 'draft-results', results })
  }
}

function resultOfStep(step: Exclude<DraftStep, { kind: 'signed' }>): Pick<DraftResult, 'result' | 'reason'> {
  if (step.kind === 'asked')
    return step.failure === undefined ? { result: 'answered' } : { result: 'unanswered', reason: step.failure }
  return { result: 'impossible', reason: step.reason ?? 'it waited for too long' }
}
