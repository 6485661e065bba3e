// Does the I/O of a prepared generator: it signs *drafts* (the transactions that the planner proposes), runs queries
// and simulations, finds results in the blocks, and reports them to the planner. A draft *shows* the values in its
// response and events, and the ledger keeps those for the placeholders of later drafts. README.md explains the other
// terms.
import { randomUUID } from 'node:crypto'
import { z } from 'zod'
import type {
  Draft,
  DraftOutcome,
  DraftStep,
  DraftValue,
  GeneratorOptions,
  OutcomeRequest,
  ProposalRequest,
} from '../../../api/workload/generator.ts'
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

const DROPPED_AFTER_BLOCKS = 20
/**
 * If a node's refusal shows that it lacks a transaction that was signed at least this many blocks ago, that transaction
 * counts as lost. This happens when a restart empties a mempool.
 */
const LOST_AFTER_BLOCKS = 3
const MAX_BLOCKS_PER_CALL = 20
const REFRESH_BLOCKS = 5
const MAX_REASON_CHARS = 300
/** This sequence is always wrong, because no account has sent that many transactions. */
const WRONG_SEQUENCE = 1_000_000_000

const contentSchema = z.strictObject({
  messages: z.array(z.custom<Typed>(value => isTyped(value as MessageFields), 'needs "@type"')).min(1),
  gas: z.coerce.number().int().positive().optional(),
  fee_granter: z.string().optional(),
  governance: z.boolean().optional(),
})
type TransactionContent = z.infer<typeof contentSchema>

function explainWrongContent({ issues }: z.ZodError): string {
  const [field] = issues.find(({ path }) => path.length > 0)?.path ?? []
  if (field === 'messages')
    return "its content must list the messages with their fields, as in `content: { messages: [{ '@type': cosmos.bank.v1beta1.MsgSend, from_address: … }] }`"
  return 'beside `messages`, its content may have only `gas` (a positive whole number), `fee_granter` (an address) and `governance` (true or false)'
}

export interface SessionParts {
  readonly application: Application
  readonly accounts: OwnAccounts
  readonly catalog: Catalog
  readonly options: GeneratorOptions
  /** Returns an address in the value whose balance the transfers of the workload follow. */
  readonly findFollowed: (value: DraftValue) => string | undefined
  readonly voters: readonly OperatorVote[]
}

/** Returns an error without the places in the sources, the gas and the stack that the SDK adds. */
const withoutTrace = (error: string): string =>
  error.replace(/ ?\[[^\]\s]+\.go:\d+\]| with gas used: '\d+'|\s+stack:.*/gs, '').slice(0, MAX_REASON_CHARS)

const reasonOf = (error: string): string =>
  withoutTrace(error).replace(/^failed to execute message; message index: \d+: /, '')

const gasOf = ({ gas, messages, governance }: TransactionContent): number =>
  gas ?? MESSAGE_GAS * (messages.length + (governance ? 1 : 0))

/** Returns the sequence that a node wanted instead; undefined for any other error. */
function expectedSequenceIn(error: string): number | undefined {
  const [, expected] = /sequence mismatch, expected (\d+)/.exec(error) ?? []
  return expected === undefined ? undefined : Number(expected)
}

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
  /**
   * This random text is part of each memo. Otherwise a node would reject a transaction as a duplicate of one that an
   * earlier run sent in vain.
   */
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

  /** Signs the transactions among the drafts, and runs the queries and simulations. The caller sends what is signed. */
  async carryOut(drafts: readonly Draft[]): Promise<DraftStep[]> {
    const { application, accounts } = this.#parts
    const head = await application.head().catch((error: Error) => error)
    if (head instanceof Error) return drafts.map(() => ({ kind: 'waiting', reason: head.message }))
    if (this.#ledger.pending.length === 0) this.#readHeight = head.height
    const moment = { lists: accounts.view.lists, height: head.height, nowMs: head.timeMs }
    const states = new Map<Draft['from'], SigningState>()
    /** This has the last transaction of each account that this call has signed. */
    const unsent = new Map<Draft['from'], Draft>()
    return await this.#ledger.carryOut(drafts, moment, async draft => {
      const { action = 'send', from } = draft
      if (action === 'query') return await this.#query(draft)
      const state = states.get(from) ?? (await accounts.stateOf(accounts.signerAt(from)))
      states.set(from, state)
      // If a node refuses a transaction, the next one of that account has the wrong sequence. So a second one is signed
      // in the same call only if a check shows that the one before it will be accepted.
      const previous = action === 'send' ? unsent.get(from) : undefined
      if (previous && !(await this.#isAcceptable(previous, state)))
        return { kind: 'waiting', reason: 'a node has yet to take the last transaction of its account' }
      const sequence = this.#ledger.nextSequence(from ?? 0, state.sequence)
      const attempt = await this.#signOrSimulate(draft, { ...state, sequence })
      if (attempt.kind === 'signed') unsent.set(from, draft)
      return attempt
    })
  }

  /** Reads the new blocks, and returns the drafts that were executed, refused or lost since the last call. */
  async outcomes(request: OutcomeRequest): Promise<DraftOutcome[]> {
    const { application, accounts } = this.#parts
    const pending = new Map(this.#ledger.pending.map(each => [each.draft.label, each]))
    const noteMiss = (outcome: DraftOutcome): DraftOutcome => {
      const { label, result, reason = '' } = outcome
      const content = pending.get(label)?.detail
      if (result === 'refused' && content) accounts.noteRefusal(reason, gasOf(content))
      const error = withoutTrace(reason).replace(/^the application answered code \d+: /, '')
      this.#planner.learn(label, { error, filled: content?.messages ?? [], shown: [] })
      return { ...outcome, reason: reasonOf(reason) }
    }
    const outcomes = this.#ledger.settleRefused(request).map(noteMiss)
    try {
      this.#head = await application.head()
      const { height } = this.#head
      const last = Math.min(height, this.#readHeight + MAX_BLOCKS_PER_CALL)
      for (; this.#readHeight < last; this.#readHeight++)
        outcomes.push(...(await this.#readBlock(this.#readHeight + 1)))
      for (const { label, reason } of request.refused)
        outcomes.push(...this.#dropLost(pending.get(label)?.draft.from, reason).map(noteMiss))
      outcomes.push(...this.#ledger.dropOverdue(this.#readHeight, DROPPED_AFTER_BLOCKS).map(noteMiss))
      if (height >= this.#refreshedHeight + REFRESH_BLOCKS) outcomes.push(...(await this.#refresh(height)))
    } catch {
      // A fault may have stopped the node. The outcomes so far must not be lost, and the next call goes on from here.
    }
    return outcomes
  }

  /**
   * Gives up the transactions of an account that a node does not have, as its refusal of a later one shows. That frees
   * their sequences.
   */
  #dropLost(account: Draft['from'], refusal: string): DraftOutcome[] {
    const expected = expectedSequenceIn(refusal)
    if (expected === undefined) return []
    return this.#ledger.pending
      .filter(({ draft, sequence = 0 }) => draft.from === account && sequence >= expected)
      .filter(({ signedAtHeight }) => this.#readHeight - signedAtHeight >= LOST_AFTER_BLOCKS)
      .map(({ draft: { label } }) => this.#ledger.settle({ label, result: 'dropped', reason: 'its node has lost it' }))
  }

  /**
   * Returns whether a node would take the transaction. It is checked with a wrong sequence, which the SDK rejects only
   * after it has checked the messages and the fee. So the check executes nothing and leaves no trace.
   */
  async #isAcceptable(draft: Draft, state: SigningState): Promise<boolean> {
    const sign = await this.#signerOf(draft, this.#checked(draft))
    const refusal = await this.#parts.application.check(await sign({ ...state, sequence: WRONG_SEQUENCE }))
    return expectedSequenceIn(refusal) !== undefined
  }

  async #query({ label, type, content }: Draft): Promise<DraftAttempt<TransactionContent>> {
    const { application, catalog } = this.#parts
    const call = catalog.queries.get(type)
    if (!call) throw new ImpossibleDraft(`this chain has no query ${type}, or the file excludes it`)
    return await this.#askAndLearn(label, [content], async () => {
      const answer = await application.ask(type, content)
      this.#planner.noteAnswer(call, answer)
      return [slotValuesOf(catalog.schema, call.output, answer)]
    })
  }

  async #signOrSimulate(draft: Draft, state: SigningState): Promise<DraftAttempt<TransactionContent>> {
    const { application } = this.#parts
    const content = this.#checked(draft)
    const sign = await this.#signerOf(draft, content)
    const bytes = await sign(state)
    if (draft.action !== 'simulate') {
      const id = cometbftTransactionId(bytes)
      return { kind: 'signed', id, raw: bytes.toBase64(), sequence: state.sequence, detail: content }
    }
    // A simulation needs the sequence after those transactions that have reached this node's mempool.
    const withRightSequence = async (error: Error) => {
      const sequence = expectedSequenceIn(error.message)
      if (sequence === undefined) throw error
      return await application.simulate(await sign({ ...state, sequence }))
    }
    return await this.#askAndLearn(draft.label, content.messages, async () =>
      shownValuesOf(application.codec, await application.simulate(bytes).catch(withRightSequence)),
    )
  }

  /** Returns a function that signs the draft with any sequence. @throws ImpossibleDraft */
  async #signerOf({ label, from }: Draft, content: TransactionContent) {
    const { application, accounts } = this.#parts
    const signer = accounts.signerAt(from)
    const messages = content.governance
      ? [await this.#proposals.proposalOf(content.messages, signer.address)]
      : content.messages
    const envelope = {
      messages: messages.map(message => application.codec.pack(message)),
      gas: gasOf(content),
      feeGranter: content.fee_granter,
      memo: `${this.#mark}-${label}`,
    }
    return (state: SigningState) => accounts.sign(signer, state, envelope)
  }

  /**
   * Checks the content of a draft and returns it.
   * @throws ImpossibleDraft if it is malformed, or could disturb the quorum or the balances that the workload follows
   */
  #checked({ content, action }: Draft): TransactionContent {
    const { accounts, findFollowed, voters } = this.#parts
    const { data, error } = contentSchema.safeParse(content)
    if (error) throw new ImpossibleDraft(explainWrongContent(error))
    if (action === 'simulate') return data
    const named = findFollowed(data.messages)
    if (named) throw new ImpossibleDraft(`it names ${named}, whose balance the workload follows`)
    if (data.governance && voters.length === 0)
      throw new ImpossibleDraft(
        'nobody votes for its proposal: set `governance: true` in `spec.load.generator` of a testnet that Trellis starts',
      )
    const unsafe = whyUnsafeStake(data.messages, accounts.stake)
    if (unsafe) throw new ImpossibleDraft(unsafe)
    return data
  }

  /** Runs a query or a simulation, and reports its result to the planner. It throws if the node does not answer. */
  async #askAndLearn(
    label: number,
    filled: readonly MessageFields[],
    request: () => Promise<ReturnType<typeof shownValuesOf>>,
  ): Promise<DraftAttempt<TransactionContent>> {
    try {
      const shown = await request()
      this.#planner.learn(label, { filled, shown })
      return { kind: 'asked', shown: byName(shown) }
    } catch (error) {
      // An error of the RPC server, such as for a request that is too large, is final too, because a retry would get it
      // again.
      if (!(error instanceof ApplicationError || error instanceof RpcError)) throw error
      const message = withoutTrace(error.message).replace(/^failed to simulate tx: /, '')
      this.#planner.learn(label, { error: message, filled, shown: [] })
      return { kind: 'asked', failure: reasonOf(message) }
    }
  }

  /** Returns the outcomes of the drafts in a block, or none if the node has pruned the block. */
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

  /**
   * Records the result of a draft in a block, and returns its outcome. A proposal has none until its vote has ended.
   */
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
