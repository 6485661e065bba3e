// Does the I/O of the generator on an EVM chain whose features are known. A *draft* is a generated transaction, query
// or simulation. The session signs the transactions, makes the queries and simulations, and reads the receipts. The
// workload sends what is signed. A draft *shows* the values in its events or its result, and later drafts can use them.

import { setImmediate } from 'node:timers/promises'
import { z } from 'zod'
import type {
  Draft,
  DraftOutcome,
  DraftStep,
  GeneratorOptions,
  OutcomeRequest,
  ProposalRequest,
  TransactionType,
} from '../../../api/workload/generator.ts'
import { type DraftAttempt, DraftLedger, ImpossibleDraft, type PendingDraft } from '../../generator/ledger.ts'
import { quantity } from '../preset/ethereum.ts'
import { ethereumNumber, unlessRefused } from '../rpc.ts'
import { ethereumAmount as amount, type BatchingRpc } from '../wallet/batches.ts'
import { type AccountRole, accountRoles, type GeneratorAccounts } from './accounts.ts'
import { GasAllowance, intrinsicGasOf, roomForBytes, withinBlock } from './allowance.ts'
import { assemble } from './assembly.ts'
import { type ChainState, type FirstPrices, pricesAt, readChainState, whyCrowded } from './chain-state.ts'
import { type EthereumContent, type EthereumEnvelope, parseEthereumContent } from './content.ts'
import { findCalledFunction } from './draft-type.ts'
import { type ChainFeatures, envelopeType, errorOf } from './features.ts'
import { type AccountNonces, hasGap, nonceFor } from './nonces.ts'
import type { DraftShowing } from './own-calls.ts'
import { type AbiValue, encodeCall, type OwnContracts, valuesInResult } from './own-contracts.ts'
import { DraftProposer } from './proposer.ts'
import { lacksMethod, queries, simulationParams } from './requests.ts'
import { signAuthorization, signEthereumTransaction, type UnsignedTransaction } from './signing.ts'

/**
 * A draft gets this gas if it names none and has no estimate. An account that cannot pay for twice as much is not used.
 */
export const USUAL_GAS = 500_000n
/** A draft is given up once both this many blocks and this time have passed. */
const PATIENCE = { blocks: 10, ms: 30_000 }
const PROBE_EVERY_MS = 15_000
/**
 * A replacement offers this many times the present prices. geth demands twice the old prices to replace a transaction
 * with blobs, and the base fee may have fallen since the old one was signed.
 */
const OUTBID = 3n
const MAX_DECODED_LOGS = 16
const MAX_SHOWN_VALUES = 32

const receiptSchema = z
  .object({
    blockNumber: ethereumNumber.nullish(),
    status: amount.nullish(),
    gasUsed: amount,
    contractAddress: z.string().nullish(),
    logs: z.array(z.object({ topics: z.array(z.string()), data: z.string() })).nullish(),
  })
  .nullable()

export interface ProbedChain {
  readonly rpc: BatchingRpc
  readonly chainId: bigint
  readonly firstPrices: FirstPrices
  readonly features: ChainFeatures
  readonly accounts: GeneratorAccounts
  /** The addresses of the workload's transfers, in lower case. No transaction may name one. */
  readonly followed: readonly string[]
}

interface Signing {
  readonly envelope: EthereumEnvelope
  readonly gas: number
  readonly signedAtMs: number
}

type Pending = PendingDraft<Signing>
type Attempt = DraftAttempt<Signing>

const byName = (values: readonly AbiValue[]) => Object.fromEntries(values.map(({ name, value }) => [name, value]))

/** Returns the first value of each name, and at most MAX_SHOWN_VALUES of them. */
const distinctValues = (values: readonly AbiValue[]): AbiValue[] =>
  values
    .filter((value, index) => values.findIndex(({ name }) => name === value.name) === index)
    .slice(0, MAX_SHOWN_VALUES)

export class EthereumSession {
  readonly #chain: ProbedChain
  readonly #ownContracts: OwnContracts
  readonly #proposer: DraftProposer
  readonly #ledger = new DraftLedger<Signing>()
  /**
   * For each account, the nonce of the last draft that was given up. A mempool may still have that draft, so the next
   * one with this nonce must outbid it.
   */
  readonly #givenUp = new Map<number | undefined, number | undefined>()
  readonly #allowance = new GasAllowance()
  #state: ChainState
  /** This is the height at which a draft of the last call had to wait for room in a block. */
  #backlogAt: number | undefined
  #probedAtMs = Date.now()

  constructor(chain: ProbedChain, state: ChainState, options: GeneratorOptions, own: OwnContracts) {
    this.#chain = chain
    this.#state = state
    this.#ownContracts = own
    this.#proposer = new DraftProposer(chain.features, options, own)
  }

  get types(): TransactionType[] {
    return this.#proposer.types
  }

  propose(request: ProposalRequest): Draft[] {
    // Nothing new is proposed while earlier drafts wait for room in a block. `carryOut` clears this backlog, but it is
    // not called again if the workload gives those drafts up. So the backlog also expires after two blocks.
    const hasBacklog = this.#backlogAt !== undefined && this.#state.height <= this.#backlogAt + 1
    if (hasBacklog || this.#whyWaiting(0) !== undefined) return []
    const { firstPrices, features } = this.#chain
    const least = 2n * USUAL_GAS * pricesAt(this.#state, firstPrices).most
    const withGaps = [...this.#state.accounts.keys()].filter(index => hasGap(this.#noncesOf(index)))
    const senders = (role: AccountRole): number[] => {
      const { indexes, maxPending } = accountRoles[role]
      const hasRoom = (index: number) => this.#noncesOf(index).pending.length < maxPending || withGaps.includes(index)
      return indexes.filter(index => hasRoom(index) && (this.#state.accounts[index]?.balance ?? 0n) >= least)
    }
    return this.#proposer.propose(request, { senders, withGaps, bytes: roomForBytes(this.#state, features.gasScale) })
  }

  async carryOut(drafts: readonly Draft[]): Promise<DraftStep[]> {
    this.#backlogAt = undefined
    const moment = {
      lists: { account: this.#chain.accounts.all.map(({ address }) => address) },
      height: this.#state.height,
      nowMs: this.#state.timeMs,
      formatTime: (ms: number) => String(Math.floor(ms / 1_000)),
    }
    return await this.#ledger.carryOut(drafts, moment, async draft => {
      // This yields to the event loop, because the same process observes the node.
      await setImmediate()
      if (draft.action === 'query') return await this.#query(draft)
      return draft.action === 'simulate' ? await this.#simulate(draft) : await this.#sign(draft)
    })
  }

  async outcomes(request: OutcomeRequest): Promise<DraftOutcome[]> {
    const outcomes = this.#ledger.settleRefused(request)
    try {
      await this.#followHead()
      const passed = this.#ledger.pending.filter(pending => !this.#isAhead(pending))
      // A receipt that cannot be read must not hold up the others. Its draft is given up in time.
      const receiptOf = ({ id }: Pending) =>
        this.#chain.rpc.ask(receiptSchema, 'eth_getTransactionReceipt', id).catch(() => undefined)
      const receipts = await Promise.all(passed.map(receiptOf))
      for (const [index, pending] of passed.entries()) outcomes.push(...this.#settle(pending, receipts[index]))
      outcomes.push(...this.#dropOverdue())
      await this.#probeAgain()
    } catch {
      // The node does not answer. The drafts keep waiting, and signing goes on from the last known state.
    }
    return outcomes
  }

  async #followHead(): Promise<void> {
    const state = await readChainState(this.#chain.rpc, this.#chain.accounts.all, this.#state)
    if (state !== this.#state) this.#allowance.beginHeight()
    this.#state = state
  }

  /** Tries the chain's missing features again from time to time, because a fork may have added them. */
  async #probeAgain(): Promise<void> {
    if (Date.now() < this.#probedAtMs + PROBE_EVERY_MS) return
    this.#probedAtMs = Date.now()
    const { features, chainId, firstPrices } = this.#chain
    await features.probe({ chainId, prices: pricesAt(this.#state, firstPrices), blockGas: this.#state.blockGas })
  }

  #nonceOnChain(account: number | undefined): number {
    return this.#state.accounts[account ?? -1]?.nonce ?? 0
  }

  /** Returns whether the chain has not reached the draft's nonce yet. */
  #isAhead({ draft, sequence = 0 }: Pending): boolean {
    return sequence >= this.#nonceOnChain(draft.from)
  }

  #noncesOf(account: number | undefined): AccountNonces {
    const own = this.#ledger.pending.filter(pending => pending.draft.from === account && this.#isAhead(pending))
    return { onChain: this.#nonceOnChain(account), pending: own.flatMap(({ sequence }) => sequence ?? []) }
  }

  /** Returns why a transaction with this much gas must wait, or undefined if it need not. */
  #whyWaiting(gas: number): string | undefined {
    if (!this.#allowance.hasRoomFor(gas, this.#state)) return 'the rest of the next block is left to the transfers'
    return whyCrowded(this.#state, this.#chain.firstPrices)
  }

  /** Returns the outcome of the draft, and those of its rivals for the nonce; none while it has no receipt. */
  #settle(pending: Pending, receipt: z.infer<typeof receiptSchema> | undefined): DraftOutcome[] {
    if (!receipt?.blockNumber) return []
    const { draft, detail, sequence } = pending
    const { blockNumber: height, status, gasUsed, contractAddress, logs } = receipt
    this.#allowance.noteReceipt(detail.gas, Number(gasUsed))
    const common = {
      label: draft.label,
      height,
      alsoTypes: [envelopeType(detail.envelope)].filter(it => it !== draft.type),
    }
    const isRival = (other: Pending) =>
      other.draft.from === draft.from && other.sequence === sequence && other.id !== pending.id
    const replaced = this.#ledger.pending
      .filter(isRival)
      .map(rival =>
        this.#ledger.settle({ label: rival.draft.label, result: 'dropped', reason: 'another took its nonce' }),
      )
    if (status === 0n) {
      const reason = Number(gasUsed) >= detail.gas ? 'it used up its gas' : 'it reverted'
      return [this.#ledger.settle({ ...common, result: 'failed', reason }), ...replaced]
    }
    const values = distinctValues(
      this.#ownContracts.find(draft.type) ? this.#ownContracts.valuesIn(logs?.slice(0, MAX_DECODED_LOGS) ?? []) : [],
    )
    this.#proposer.learn(draft, this.#showingOf(values), true)
    const shown = { ...byName(values), ...(contractAddress && { contract: contractAddress.toLowerCase() }) }
    return [this.#ledger.settle({ ...common, result: 'succeeded' }, shown), ...replaced]
  }

  /** Returns the values, together with the indexes of the generator's accounts that occur among them. */
  #showingOf(values: readonly AbiValue[]): DraftShowing {
    const shown = new Set(values.map(({ value }) => value.toLowerCase()))
    const accounts = this.#chain.accounts.all.flatMap(({ address }, index) =>
      shown.has(address.toLowerCase()) ? [index] : [],
    )
    return { values, accounts }
  }

  /** Gives up the drafts that have waited longer than PATIENCE, and returns their outcomes. */
  #dropOverdue(): DraftOutcome[] {
    const isOverdue = ({ signedAtHeight, detail }: Pending): boolean =>
      this.#state.height > signedAtHeight + PATIENCE.blocks && Date.now() > detail.signedAtMs + PATIENCE.ms
    return this.#ledger.pending.filter(isOverdue).map(({ draft, sequence }) => {
      if (sequence === this.#nonceOnChain(draft.from)) this.#givenUp.set(draft.from, sequence)
      return this.#ledger.settle({ label: draft.label, result: 'dropped', reason: 'no block took it in time' })
    })
  }

  async #query({ type, content: { params = [] } }: Draft): Promise<Attempt> {
    if (!Object.hasOwn(queries, type) || !Array.isArray(params))
      throw new ImpossibleDraft(
        `a query needs a list in content.params, and one of the types ${Object.keys(queries).join(', ')}`,
      )
    return await this.#ask(type, params)
  }

  async #simulate(draft: Draft): Promise<Attempt> {
    const { content, data, call } = this.#parseDraft(draft)
    const { method = 'eth_call' } = content
    const gas = quantity(this.#gasOf(content, data, content.gas ?? Number(USUAL_GAS)))
    const called = this.#ownContracts.find(draft.type)
    return await this.#ask(method, simulationParams(method, { ...call, gas }), result => {
      const values = distinctValues(
        called?.isView && method === 'eth_call' ? valuesInResult(called, String(result)) : [],
      )
      this.#proposer.learn(draft, this.#showingOf(values), false)
      return byName(values)
    })
  }

  /**
   * Makes a query or a simulation. A request without an answer is not repeated, because it may be the reason why the
   * node does not answer.
   */
  async #ask(
    method: string,
    params: readonly unknown[],
    show?: (result: unknown) => Record<string, string>,
  ): Promise<Attempt> {
    const call = this.#chain.rpc.ask(z.unknown(), method, ...params)
    const failure = await errorOf(call).catch((error: Error) => error.message)
    if (failure === undefined) return { kind: 'asked', shown: show?.(await call) }
    if (lacksMethod(failure) && !/revert/i.test(failure)) this.#proposer.noteMissing(method)
    return { kind: 'asked', failure }
  }

  /** Returns the content, its bytes, and the call as a node takes it for a simulation. @throws ImpossibleDraft */
  #parseDraft(draft: Draft) {
    const content = parseEthereumContent(draft)
    const called = findCalledFunction(this.#ownContracts, draft.type, content)
    const data = called ? encodeCall(called, content.args ?? []) : assemble(content.data ?? '')
    // Where gas is free, the accounts may have no funds at all.
    const value = this.#state.accounts[draft.from ?? -1]?.balance ? BigInt(content.value ?? 0) : 0n
    const { address: from } = this.#chain.accounts.at(draft.from)
    return { content, data, value, call: { from, to: content.to, data, value: quantity(value) } }
  }

  /** Returns the gas limit: the intrinsic gas plus `forExecution`, scaled for this chain and capped to fit a block. */
  #gasOf(content: EthereumContent, data: string, forExecution: number): number {
    const gas = intrinsicGasOf(content, data.length / 2 - 1) + forExecution
    return withinBlock(gas * this.#chain.features.gasScale, this.#state)
  }

  /**
   * Chooses the nonce, the gas and the prices of a draft and signs it, unless it has to wait.
   * @throws ImpossibleDraft
   */
  async #sign(draft: Draft): Promise<Attempt> {
    const { rpc, accounts, chainId, firstPrices, features, followed } = this.#chain
    const { content, data, value, call } = this.#parseDraft(draft)
    const named = JSON.stringify([content, data]).toLowerCase()
    if (followed.some(address => named.includes(address.slice(2))))
      throw new ImpossibleDraft('it names an account or the contract of the transfers, whose checks it would disturb')
    const nonces = this.#noncesOf(draft.from)
    const sequence = nonceFor(nonces, content.nonce)
    const isDelegating = accountRoles.delegating.indexes.some(index => index === draft.from)
    if (isDelegating && nonces.pending.length > 0 && !content.nonce)
      return { kind: 'waiting', reason: 'an account with code sends one transaction at a time' }
    const reason = this.#whyWaiting(this.#gasOf(content, data, content.gas ?? 0))
    if (reason !== undefined) {
      this.#backlogAt = this.#state.height
      return { kind: 'waiting', reason }
    }

    const estimate =
      content.gas === undefined ? await unlessRefused(rpc.ask(amount, 'eth_estimateGas', call)) : undefined
    // The estimate includes the intrinsic gas, and `#gasOf` adds that again. The surplus is a margin, because the state
    // may change before the transaction runs.
    const forExecution = estimate ? Number(estimate) / features.gasScale : (content.gas ?? Number(USUAL_GAS))
    const gas = this.#gasOf(content, data, forExecution)
    const outbids = content.nonce === 'replace' || this.#givenUp.get(draft.from) === sequence
    const { envelope = features.has(envelopeType('dynamic-fee')) ? 'dynamic-fee' : 'legacy' } = content
    const unsigned: UnsignedTransaction = {
      ...content,
      envelope,
      chainId,
      data,
      value,
      nonce: BigInt(sequence),
      gasLimit: BigInt(gas),
      prices: pricesAt(this.#state, firstPrices, outbids ? OUTBID : 1n),
      authorizationList: this.#signAuthorizations(content, draft.from, sequence),
      sidecarVersion: features.sidecarVersion,
    }
    const signed = signEthereumTransaction({ ...unsigned, ...this.#flawOf(content, nonces) }, accounts.at(draft.from))
    this.#allowance.reserve(gas)
    return { kind: 'signed', ...signed, sequence, detail: { envelope, gas, signedAtMs: Date.now() } }
  }

  /** Signs the draft's authorizations (EIP-7702), each with the nonce that its account will have by then. */
  #signAuthorizations({ authorizations = [] }: EthereumContent, sender: number | undefined, sequence: number) {
    const { accounts, chainId } = this.#chain
    // The sender's nonce rises before the authorizations are processed, and each valid one raises that of its signer.
    const nonces = new Map([[sender, sequence + 1]])
    return authorizations.map(({ account, ...authorization }) => {
      const nonce = nonces.get(account) ?? this.#nonceOnChain(account)
      if (!authorization.flaw) nonces.set(account, nonce + 1)
      return signAuthorization(authorization, accounts.at(account), chainId, BigInt(nonce))
    })
  }

  /** Returns the fields that make the transaction invalid in the way that the draft asks for, if it asks for one. */
  #flawOf({ flaw }: EthereumContent, { onChain }: AccountNonces): Partial<UnsignedTransaction> {
    const changes = {
      'too-little-gas': { gasLimit: 1_000n },
      'too-much-gas': { gasLimit: this.#state.gasLimit + 1n },
      'too-much-value': { value: 2n ** 128n },
      'other-chain': { chainId: this.#chain.chainId + 1n },
      'used-nonce': onChain > 0 ? { nonce: BigInt(onChain - 1) } : {},
    }
    return flaw ? changes[flaw] : {}
  }
}
