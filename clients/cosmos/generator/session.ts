// A generator that is prepared: it signs and asks drafts, finds their results in the blocks, and tells the planner.
import { randomUUID } from 'node:crypto'
import { z } from 'zod'
import type {
  Draft,
  DraftOutcome,
  DraftStep,
  GeneratorOptions,
  OutcomeRequest,
  ProposalRequest,
} from '../../../api/generator.ts'
import type { CometbftTxResult } from '../../cometbft/rpc.ts'
import { cometbftTransactionId } from '../../cometbft/transactions.ts'
import { type DraftAttempt, DraftLedger, ImpossibleDraft, type PendingDraft } from '../../generator/ledger.ts'
import { RpcError } from '../../observer/json-rpc.ts'
import type { OwnAccounts, SigningState } from './accounts.ts'
import { type Application, ApplicationError } from './application.ts'
import type { Catalog } from './catalog.ts'
import { asItems, isTyped, type MessageFields, type Typed } from './codec.ts'
import { MESSAGE_GAS, MessagePlanner } from './planner.ts'
import { type OperatorVote, Proposals } from './proposals.ts'
import { byName, shownValuesOf } from './shown.ts'
import { slotValuesOf } from './slots.ts'
import { whyUnsafeStake } from './stake.ts'
import type { ChainClock } from './subjects.ts'

/** Later drafts of its account are refused while one is lost, so the wait is short. */
const DROPPED_AFTER_BLOCKS = 20
const MAX_BLOCKS_PER_CALL = 20
const REFRESH_BLOCKS = 5
const MAX_REASON_CHARS = 300
/** With each so many transactions in a call, an account may send one more, so that a high rate is reached. */
const SENDS_PER_TURN = 20

const contentSchema = z.strictObject({
  messages: z.array(z.custom<Typed>(value => isTyped(value as MessageFields), 'needs "@type"')).min(1),
  gas: z.coerce.number().int().positive().optional(),
  fee_granter: z.string().optional(),
  governance: z.boolean().optional(),
})
type TransactionContent = z.infer<typeof contentSchema>

export interface SessionParts {
  readonly application: Application
  readonly accounts: OwnAccounts
  readonly catalog: Catalog
  readonly options: GeneratorOptions
  /** The addresses whose balances the transfers of the workload follow. */
  readonly followed: readonly string[]
  readonly voters: readonly OperatorVote[]
}

/** Returns an error without the places in the sources, the gas and the stack that the SDK adds. */
const withoutTrace = (error: string): string =>
  error.replace(/ ?\[[^\]\s]+\.go:\d+\]| with gas used: '\d+'|\s+stack:.*/gs, '').slice(0, MAX_REASON_CHARS)

const reasonOf = (error: string): string =>
  withoutTrace(error).replace(/^failed to execute message; message index: \d+: /, '')

const isSend = ({ action = 'send' }: Draft): boolean => action === 'send'

/** Returns the types of the messages, and of those that authz executes for them. */
const executedTypes = (messages: readonly Typed[]): string[] =>
  messages.flatMap(({ '@type': type, msgs }) => [
    type,
    ...(type === 'cosmos.authz.v1beta1.MsgExec' ? executedTypes(asItems(msgs).filter(isTyped)) : []),
  ])

export class GeneratorSession {
  readonly #parts: SessionParts
  readonly #ledger = new DraftLedger<TransactionContent>()
  readonly #planner: MessagePlanner
  readonly #proposals: Proposals
  /** It is part of each memo. A node would take a transaction that an earlier run has sent in vain for a duplicate. */
  readonly #mark = randomUUID().slice(0, 8)
  #head: ChainClock
  #readHeight: number
  #refreshedHeight = Number.NEGATIVE_INFINITY

  constructor(parts: SessionParts, head: ChainClock) {
    const { application, accounts, catalog, options, voters } = parts
    this.#parts = parts
    this.#head = head
    this.#readHeight = head.height
    const shownBy = (label: number, name: string) => this.#ledger.shownBy(label, name)
    this.#planner = new MessagePlanner({ catalog, options, view: accounts.view, codec: application.codec, shownBy })
    this.#proposals = new Proposals(application, voters)
  }

  propose(request: ProposalRequest): Draft[] {
    const mayPropose = this.#proposals.hasRoom && !this.#ledger.pending.some(({ detail }) => detail.governance)
    return this.#planner.propose(request, {
      now: this.#head,
      mayPropose,
      stakePerMessage: this.#parts.accounts.stake.perMessage,
    })
  }

  async carryOut(drafts: readonly Draft[]): Promise<DraftStep[]> {
    const { application, accounts } = this.#parts
    const head = await application.head().catch((error: Error) => error)
    if (head instanceof Error) return drafts.map(() => ({ kind: 'waiting', reason: head.message }))
    if (this.#ledger.pending.length === 0) this.#readHeight = head.height
    const moment = { lists: accounts.view.lists, height: head.height, nowMs: head.timeMs }
    const states = new Map<number | undefined, SigningState>()
    // If a node refuses a transaction, it refuses the next ones of that account too. So they wait for the next call.
    const mostPerAccount = Math.ceil(drafts.filter(isSend).length / SENDS_PER_TURN)
    const sent = new Map<number | undefined, number>()
    return await this.#ledger.carryOut(drafts, moment, async draft => {
      if (draft.action === 'query') return await this.#query(draft)
      const earlier = sent.get(draft.from) ?? 0
      if (isSend(draft) && earlier >= mostPerAccount)
        return { kind: 'waiting', reason: 'a node has yet to take the last transaction of its account' }
      if (isSend(draft)) sent.set(draft.from, earlier + 1)
      const state = states.get(draft.from) ?? (await accounts.stateOf(accounts.signerAt(draft.from)))
      states.set(draft.from, state)
      return await this.#transact(draft, {
        ...state,
        sequence: this.#ledger.nextSequence(draft.from ?? 0, state.sequence),
      })
    })
  }

  async outcomes(request: OutcomeRequest): Promise<DraftOutcome[]> {
    const pending = new Map(this.#ledger.pending.map(each => [each.draft.label, each]))
    const missed = (outcome: DraftOutcome): DraftOutcome => {
      const { label, result, reason = '' } = outcome
      const filled = pending.get(label)?.detail.messages ?? []
      if (result === 'refused') this.#parts.accounts.noteRefusal(reason)
      this.#planner.learn(label, {
        error: withoutTrace(reason).replace(/^the application answered code \d+: /, ''),
        filled,
        shown: [],
      })
      return { ...outcome, reason: reasonOf(reason) }
    }
    const outcomes = this.#ledger.settleRefused(request).map(missed)
    try {
      this.#head = await this.#parts.application.head()
      const { height } = this.#head
      const last = Math.min(height, this.#readHeight + MAX_BLOCKS_PER_CALL)
      for (; this.#readHeight < last; this.#readHeight++)
        outcomes.push(...(await this.#readBlock(this.#readHeight + 1)))
      outcomes.push(...this.#ledger.dropOverdue(this.#readHeight, DROPPED_AFTER_BLOCKS).map(missed))
      if (height >= this.#refreshedHeight + REFRESH_BLOCKS) outcomes.push(...(await this.#refresh(height)))
    } catch {
      // A fault may have stopped the node. The outcomes so far must not be lost, and the next call goes on from here.
    }
    return outcomes
  }

  async #query({ label, type, content }: Draft): Promise<DraftAttempt<TransactionContent>> {
    const { application, catalog } = this.#parts
    const call = catalog.queries.get(type)
    if (!call) throw new ImpossibleDraft(`this chain has no query ${type}`)
    return await this.#ask(label, [content], async () => {
      const answer = await application.ask(type, content)
      this.#planner.noteAnswer(call, answer)
      return [slotValuesOf(catalog.schema, call.output, answer)]
    })
  }

  async #transact(draft: Draft, state: SigningState): Promise<DraftAttempt<TransactionContent>> {
    const { application, accounts } = this.#parts
    const signer = accounts.signerAt(draft.from)
    const content = this.#checked(draft)
    const sent = content.governance
      ? [await this.#proposals.proposalOf(content.messages, signer.address)]
      : content.messages
    const envelope = {
      messages: sent.map(message => application.codec.pack(message)),
      gas: content.gas ?? MESSAGE_GAS * (content.messages.length + (content.governance ? 1 : 0)),
      feeGranter: content.fee_granter,
      memo: `${this.#mark}-${draft.label}`,
    }
    const bytes = await accounts.sign(signer, state, envelope)
    if (draft.action !== 'simulate')
      return {
        kind: 'signed',
        id: cometbftTransactionId(bytes),
        raw: bytes.toBase64(),
        sequence: state.sequence,
        detail: content,
      }
    // A simulation needs the sequence after those transactions that have reached this node's mempool.
    const withRightSequence = async (error: Error) => {
      const [, expected] = /sequence mismatch, expected (\d+)/.exec(error.message) ?? []
      if (!expected) throw error
      return await application.simulate(await accounts.sign(signer, { ...state, sequence: Number(expected) }, envelope))
    }
    return await this.#ask(draft.label, content.messages, async () =>
      shownValuesOf(application.codec, await application.simulate(bytes).catch(withRightSequence)),
    )
  }

  /** Returns the content of a transaction that leaves the quorum and the workload alone. @throws ImpossibleDraft */
  #checked({ content, action }: Draft): TransactionContent {
    const { accounts, followed, voters } = this.#parts
    const { data, error } = contentSchema.safeParse(content)
    if (error) throw new ImpossibleDraft(`its content is wrong: ${z.prettifyError(error).replace(/\s+/g, ' ')}`)
    if (action === 'simulate') return data
    const text = JSON.stringify(data)
    const named = followed.find(address => text.includes(address))
    if (named) throw new ImpossibleDraft(`it names ${named}, whose balance the workload follows`)
    if (data.governance && voters.length === 0)
      throw new ImpossibleDraft(
        'nobody votes for its proposal: set `governance: true` in `spec.load.generator` of a testnet that Trellis starts',
      )
    const unsafe = whyUnsafeStake(data.messages, accounts.stake)
    if (unsafe) throw new ImpossibleDraft(unsafe)
    return data
  }

  async #ask(
    label: number,
    filled: readonly MessageFields[],
    request: () => Promise<ReturnType<typeof shownValuesOf>>,
  ): Promise<DraftAttempt<TransactionContent>> {
    try {
      const shown = await request()
      this.#planner.learn(label, { filled, shown })
      return { kind: 'asked', shown: byName(shown) }
    } catch (error) {
      // An error of the RPC server, such as a request that is too large, would come again too.
      if (!(error instanceof ApplicationError || error instanceof RpcError)) throw error
      const message = withoutTrace(error.message).replace(/^failed to simulate tx: /, '')
      this.#planner.learn(label, { error: message, filled, shown: [] })
      return { kind: 'asked', failure: reasonOf(message) }
    }
  }

  /** Returns the outcomes of the drafts in a block. One that the node has pruned has none. */
  async #readBlock(height: number): Promise<DraftOutcome[]> {
    const pending = new Map(this.#ledger.pending.map(each => [each.id, each]))
    if (pending.size === 0) return []
    const { calls } = this.#parts.application
    const at = [{ height: String(height) }]
    const [[block], [results]] = await Promise.all([calls.each('block', at), calls.each('block_results', at)])
    if (block instanceof RpcError || results instanceof RpcError) return []
    if (block instanceof Error) throw block
    if (results instanceof Error) throw results
    return (block?.block.data.txs ?? []).flatMap((bytes, index) => {
      const draft = pending.get(cometbftTransactionId(bytes))
      const result = results?.txs_results?.[index]
      pending.delete(draft?.id ?? '')
      return draft && result ? this.#settle(draft, result, height) : []
    })
  }

  #settle(
    { draft, detail }: PendingDraft<TransactionContent>,
    result: CometbftTxResult,
    height: number,
  ): DraftOutcome[] {
    const { label } = draft
    const filled = detail.messages
    if (result.code !== 0) {
      const error = withoutTrace(result.log || `code ${result.code}`)
      this.#planner.learn(label, { error, filled, shown: [] })
      return [this.#ledger.settle({ label, result: 'failed', height, reason: reasonOf(error) })]
    }
    const shown = shownValuesOf(this.#parts.application.codec, result)
    const others = new Set(executedTypes(filled)).difference(new Set([draft.type]))
    const outcome = this.#ledger.settle(
      { label, result: 'succeeded', height, ...(others.size > 0 && { alsoTypes: [...others] }) },
      { height: String(height), ...byName(shown) },
    )
    const proposal = detail.governance && this.#ledger.shownBy(label, 'proposal_id')
    if (proposal) this.#proposals.follow(proposal, outcome)
    else this.#planner.learn(label, { filled, shown })
    return proposal ? [] : [outcome]
  }

  /** Reads the funds and the stake, and returns the outcomes of the proposals that have ended. */
  async #refresh(height: number): Promise<DraftOutcome[]> {
    const { accounts } = this.#parts
    await accounts.refresh()
    this.#refreshedHeight = height
    const isRefunding = this.#ledger.pending.some(({ draft }) => draft.from === 0)
    this.#planner.refund(isRefunding ? [] : accounts.refunds())
    const ended = await this.#proposals.ended()
    for (const { label, reason } of ended) this.#planner.learn(label, { error: reason, filled: [], shown: [] })
    return ended
  }
}
