// The generator of transactions for any client with the API of Ethereum (ADR 22). It funds its accounts and finds out
// what the chain has. From then on an `EthereumSession` does the work.

import type {
  Draft,
  FillerRequest,
  GeneratorPreparation,
  GeneratorRequest,
  OutcomeRequest,
  ProposalRequest,
  TransactionGenerator,
} from '../../../api/workload/generator.ts'
import type { WalletPreparation } from '../../../api/workload/wallet.ts'
import { FillerBacklog } from '../../generator/filling.ts'
import { apiTargetOf } from '../../observer/api-target.ts'
import type { ObservedNode } from '../../observer/observed-node.ts'
import type { EthereumAccount, EthereumAccounts } from '../preset/accounts.ts'
import { ethereumAmount as amount, BatchingRpc } from '../wallet/batches.ts'
import { EthereumFunding } from '../wallet/funding.ts'
import { EthereumSender, type GasOffer } from '../wallet/sender.ts'
import { workloadAccountsOf } from '../wallet/wallet.ts'
import { GeneratorAccounts } from './accounts.ts'
import { ethereumFiller } from './bulk.ts'
import { firstPricesOf, pricesAt, readChainState } from './chain-state.ts'
import { ChainFeatures } from './features.ts'
import { OwnContracts } from './own-contracts.ts'
import { explainWrongEthereumOptions } from './proposer.ts'
import { EthereumSession, USUAL_GAS } from './session.ts'

/**
 * A funder counts as rich if it can pay for this much gas. The funding takes a quarter of a balance, which then lasts
 * for some 40,000 generated transactions.
 */
const AMPLE_GAS = 5n * 10n ** 10n

interface GeneratorStart {
  readonly accounts: GeneratorAccounts
  readonly drawsFromUser: boolean
  readonly funding: EthereumFunding
  readonly features: ChainFeatures
}

export class EthereumGenerator implements TransactionGenerator {
  readonly #client: ObservedNode['client']
  readonly #rpc: BatchingRpc
  readonly #sender: EthereumSender
  readonly #workload: EthereumAccounts
  #start: GeneratorStart | undefined
  #funded: WalletPreparation | undefined
  #session: EthereumSession | undefined
  #filling: FillerBacklog | undefined

  constructor({ client }: Pick<ObservedNode, 'client'>) {
    this.#client = client
    // The answers to generated queries are not compared between nodes, because a draft can ask in any way.
    this.#rpc = new BatchingRpc({ ...apiTargetOf(client), onCall: undefined })
    this.#sender = new EthereumSender(this.#rpc)
    this.#workload = workloadAccountsOf(client)
  }

  /**
   * Takes the next step to fund the accounts and probe the chain. The caller repeats it while the state is `waiting`.
   */
  async prepare(request: GeneratorRequest): Promise<GeneratorPreparation> {
    if (this.#session) return { state: 'ready', types: this.#session.types }
    const { senders, contract, treasury } = this.#workload
    const funder = senders[request.funder]
    if (!funder) return { state: 'unable', reason: `the wallet has no account ${request.funder}` }
    let ownContracts: OwnContracts
    try {
      ownContracts = new OwnContracts(request.options.contracts ?? [])
    } catch (error) {
      return { state: 'unable', reason: (error as Error).message }
    }
    const reason = explainWrongEthereumOptions(ownContracts, request.options)
    if (reason) return { state: 'unable', reason }
    const offer = await this.#sender.offer(request.budget !== undefined)
    this.#start ??= await this.#begin(funder, offer, request)
    const { accounts, drawsFromUser, funding, features } = this.#start
    if (this.#funded?.state !== 'ready') this.#funded = await funding.step(offer, USUAL_GAS, request)
    if (this.#funded.state !== 'ready') return drawsFromUser ? this.#funded : { ...this.#funded, payers: undefined }
    try {
      const state = await readChainState(this.#rpc, accounts.all)
      const firstPrices = firstPricesOf(offer, await this.#rpc.ask(amount, 'eth_gasPrice'), state)
      const { chainId } = offer
      await features.probe({ chainId, prices: pricesAt(state, firstPrices), blockGas: state.blockGas })
      const followed = [contract, ...[treasury, ...senders].map(({ address }) => address)]
      const chain = { rpc: this.#rpc, chainId, firstPrices, features, accounts, followed }
      this.#session = new EthereumSession(chain, state, request.options, ownContracts)
      return { state: 'ready', types: this.#session.types }
    } catch (error) {
      // The probe of the KZG precompile may time out, because a client loads large tables for its first proof.
      if ((error as Error).name === 'TimeoutError') return { state: 'waiting' }
      throw error
    }
  }

  async propose(request: ProposalRequest) {
    return this.#preparedSession().propose(request)
  }

  async carryOut(drafts: readonly Draft[]) {
    return await this.#preparedSession().carryOut(drafts)
  }

  async outcomes(request: OutcomeRequest) {
    return await this.#preparedSession().outcomes(request)
  }

  async fill(request: FillerRequest) {
    if (!this.#start) throw new Error('the generator has not been prepared')
    const { treasury } = this.#start.accounts.funded
    this.#filling ??= new FillerBacklog(await ethereumFiller(this.#rpc, treasury, this.#client.metricsUrl))
    return await this.#filling.fill(request)
  }

  /** Derives the generator's accounts, and decides who funds them: the workload's `funder`, or the user's accounts. */
  async #begin(funder: EthereumAccount, { price }: GasOffer, { maySpend }: GeneratorRequest): Promise<GeneratorStart> {
    const accounts = new GeneratorAccounts(funder)
    // Unless the genesis has funded it, the funder has only what the wallet needs for transfers.
    const drawsFromUser = maySpend === true && (await this.#sender.balanceOf(funder)) < AMPLE_GAS * price
    const payers = drawsFromUser ? this.#client.accounts : [funder]
    return {
      accounts,
      drawsFromUser,
      funding: new EthereumFunding(this.#rpc, this.#sender, accounts.funded, payers),
      features: new ChainFeatures(this.#rpc, accounts.funded),
    }
  }

  #preparedSession(): EthereumSession {
    if (!this.#session) throw new Error('the generator has not been prepared')
    return this.#session
  }
}
