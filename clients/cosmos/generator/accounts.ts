// Manages the accounts of the generator: their keys, their funds and their stake. The *funder* is an account of the
// workload that pays for them at the start. Account 0 is a reserve that refunds the others.
import { hash } from 'node:crypto'
import type { Coin } from '@cosmjs/proto-signing'
import { bech32 } from '@scure/base'
import type { Any } from 'cosmjs-types/google/protobuf/any'
import type { WalletPreparation } from '../../../api/workload/wallet.ts'
import { askCometbft } from '../../cometbft/rpc.ts'
import { broadcast } from '../../cometbft/transactions.ts'
import { ImpossibleDraft } from '../../generator/ledger.ts'
import { feeAtPrice, requiredFee, TRANSFER_GAS_LIMIT, withFeeAdvice } from '../fee.ts'
import type { CosmosSigner } from '../transfer.ts'
import type { Application } from './application.ts'
import { BANK_SEND } from './catalog.ts'
import { objectsIn, textAt, valuesAt } from './codec.ts'
import { type ChainOverview, SIGNING_ACCOUNTS } from './inventions.ts'
import { type StakeLimits, stakeLimits } from './stake.ts'

/** The funder gives its balance of each denomination divided by this number. */
const FUNDING_DIVISOR = 10n
/**
 * An account's *share* is the reserve divided by SHARE_DIVISOR. It gets another share whenever its balance has fallen
 * to a share divided by POOR_DIVISOR.
 */
const SHARE_DIVISOR = 200n
const POOR_DIVISOR = 100n
const MAX_FUNDED_DENOMS = 8
const FUNDING_GAS = 10 * TRANSFER_GAS_LIMIT
/**
 * A funding that has not arrived after this many blocks is sent again. If the first one is still pending, both have the
 * same sequence, so at most one is executed.
 */
const FUNDING_BLOCKS = 20
const MAX_FUNDINGS = 3
const FIRST_PAGE = { pagination: { limit: '200' } }

/** The content of a transaction, without its signer, sequence and fee. */
interface Envelope {
  readonly messages: readonly Any[]
  readonly gas: number
  readonly memo: string
  readonly feeGranter?: string | undefined
}

/** Signing needs these facts about an account. */
export interface SigningState {
  readonly accountNumber: bigint
  readonly sequence: number
}

const amountOf = (coins: readonly Coin[], denom: string): bigint =>
  BigInt(coins.find(coin => coin.denom === denom)?.amount ?? 0)

const dividedBy = (divisor: bigint, coins: readonly Coin[]): Coin[] =>
  coins
    .map(({ denom, amount }) => ({ denom, amount: String(BigInt(amount) / divisor) }))
    .filter(({ amount }) => amount !== '0')

async function balancesOf(application: Application, address: string): Promise<Coin[]> {
  const answer = await application.ask('cosmos.bank.v1beta1.Query.AllBalances', { address })
  return valuesAt(answer, 'balances').map(coin => ({ denom: textAt(coin, 'denom'), amount: textAt(coin, 'amount') }))
}

const bondedValidators = async (application: Application) =>
  valuesAt(
    await application.askIfThere('cosmos.staking.v1beta1.Query.Validators', {
      status: 'BOND_STATUS_BONDED',
      ...FIRST_PAGE,
    }),
    'validators',
  ).map(each => ({ address: textAt(each, 'operator_address'), tokens: BigInt(textAt(each, 'tokens')) }))

/** Funds the generator's accounts, signs for them, and keeps their last known balances in `view`. */
export class OwnAccounts {
  readonly view: ChainOverview & { holdings: Coin[][] }
  /** These limits allow no staking until `refresh` has read the real ones. */
  stake: StakeLimits = { perMessage: 0n, isFull: true, untouchable: [] }
  readonly #application: Application
  readonly #chainId: string
  readonly #funder: CosmosSigner
  readonly #signers: readonly CosmosSigner[]
  /** This is the fee for the gas of one transfer. It is corrected from the node's refusals, as the wallet's fee is. */
  #fee: Coin | undefined
  readonly #fundedAtHeights: number[] = []

  /** Derives the accounts from the funder's key, so they are as secret as it is, and the same in each run. */
  static async open(application: Application, funder: CosmosSigner, key: string, gasPrice = ''): Promise<OwnAccounts> {
    const signers = await Array.fromAsync({ length: 1 + SIGNING_ACCOUNTS }, (_, index) =>
      funder.withKey(hash('sha256', `trellis generator ${index} ${key}`, 'buffer')),
    )
    const prefix = funder.address.slice(0, funder.address.lastIndexOf('1'))
    const validator = (await bondedValidators(application)).map(({ address }) => address).toSorted()
    const operatorPrefix = validator[0]?.slice(0, validator[0].lastIndexOf('1')) ?? `${prefix}valoper`
    const account = signers.map(({ address }) => address)
    const operator = account.map(address => bech32.encodeFromBytes(operatorPrefix, bech32.decodeToBytes(address).bytes))
    const moduleAccounts = valuesAt(
      await application.askIfThere('cosmos.auth.v1beta1.Query.ModuleAccounts'),
      'accounts',
    )
    const modules = new Map(moduleAccounts.map(each => [textAt(each, 'name'), textAt(each, 'base_account.address')]))
    const staking = await application.askIfThere('cosmos.staking.v1beta1.Query.Params')
    const denom =
      textAt(staking, 'params.bond_denom') || ((await balancesOf(application, funder.address))[0]?.denom ?? '')
    const { network } = (await askCometbft(application.calls.target, 'status')).node_info
    const view = { prefix, denom, lists: { account, operator, validator }, modules, holdings: [] }
    return new OwnAccounts(application, network, funder, signers, view, feeAtPrice(gasPrice))
  }

  constructor(
    application: Application,
    chainId: string,
    funder: CosmosSigner,
    signers: readonly CosmosSigner[],
    view: OwnAccounts['view'],
    fee: Coin | undefined,
  ) {
    this.#application = application
    this.#chainId = chainId
    this.#funder = funder
    this.#signers = signers
    this.view = view
    this.#fee = fee
  }

  /**
   * Returns the signer of the account with this index.
   * @throws ImpossibleDraft if there is no such account
   */
  signerAt(index: number | undefined): CosmosSigner {
    const signer = this.#signers[index ?? -1]
    if (!signer) throw new ImpossibleDraft(`\`from\` must be one of the accounts 0 to ${SIGNING_ACCOUNTS}`)
    return signer
  }

  async stateOf({ address }: CosmosSigner): Promise<SigningState> {
    const answer = await this.#application.ask('cosmos.auth.v1beta1.Query.AccountInfo', { address })
    return {
      accountNumber: BigInt(textAt(answer, 'info.account_number')),
      sequence: Number(textAt(answer, 'info.sequence')),
    }
  }

  sign(signer: CosmosSigner, { accountNumber, sequence }: SigningState, envelope: Envelope): Promise<Uint8Array> {
    const fee = this.#feeFor(envelope.gas)
    return signer.sign({ ...envelope, chainId: this.#chainId, accountNumber, sequence: BigInt(sequence), fee })
  }

  /**
   * Adopts the fee that a refusal names, for a transaction that had this gas. Returns whether the refusal named one.
   */
  noteRefusal(reason: string, gas: number): boolean {
    const demandedFee = requiredFee(reason, [this.view.denom], gas)
    this.#fee = demandedFee ?? this.#fee
    return demandedFee !== undefined
  }

  /** Reads the balances and the stake. */
  async refresh(): Promise<void> {
    const { account } = this.view.lists
    const application = this.#application
    this.view.holdings = await Promise.all(account.map(address => balancesOf(application, address)))
    const ask = (delegator_addr: string) =>
      application.askIfThere('cosmos.staking.v1beta1.Query.DelegatorDelegations', { delegator_addr, ...FIRST_PAGE })
    const delegations = valuesAt(await Promise.all(account.map(ask)), 'delegation_responses')
    const sum = (list: typeof delegations) =>
      objectsIn(valuesAt(list, 'balance')).reduce((total, coin) => total + BigInt(textAt(coin, 'amount')), 0n)
    const validators = (await bondedValidators(application)).map(each => ({
      ...each,
      own: sum(delegations.filter(one => textAt(one, 'delegation.validator_address') === each.address)),
    }))
    this.stake = stakeLimits(validators, sum(delegations))
  }

  /** Returns the coins that the reserve should pay to each account that has given its own away. */
  refunds(): { account: number; coins: Coin[] }[] {
    const [reserve = [], ...others] = this.view.holdings
    const share = dividedBy(SHARE_DIVISOR, reserve)
    return others.flatMap((held, index) => {
      const coins = share.filter(({ denom, amount }) => amountOf(held, denom) <= BigInt(amount) / POOR_DIVISOR)
      return coins.length > 0 ? { account: index + 1, coins } : []
    })
  }

  /** Takes the next step to fund the accounts. It sends nothing if an earlier run has left enough. */
  async fund(height: number, budget: string | undefined): Promise<WalletPreparation> {
    await this.refresh()
    const { address } = this.#funder
    const coins = this.#fundsFrom(await balancesOf(this.#application, address), budget)
    const [reserve = []] = this.view.holdings
    const isFunded = coins.every(({ denom, amount }) => amountOf(reserve, denom) >= BigInt(amount) / 2n)
    if (reserve.length > 0 && isFunded) return { state: 'ready' }
    if (height < (this.#fundedAtHeights.at(-1) ?? Number.NEGATIVE_INFINITY) + FUNDING_BLOCKS)
      return { state: 'waiting' }
    const shares = dividedBy(SHARE_DIVISOR, coins)
    if (shares.length === 0)
      return {
        state: 'unable',
        reason: `${address} cannot fund the generator's accounts: raise its balance, or \`spec.load.limit\``,
      }
    if (this.#fundedAtHeights.length >= MAX_FUNDINGS)
      return {
        state: 'failed',
        reason: `${MAX_FUNDINGS} transfers from ${address} have not reached the generator's accounts`,
      }

    const rest = coins.map(({ denom, amount }) => ({
      denom,
      amount: String(BigInt(amount) - BigInt(SIGNING_ACCOUNTS) * amountOf(shares, denom)),
    }))
    const messages = this.view.lists.account.map((to_address, index) => {
      const amount = (index === 0 ? rest : shares).map(coin => ({ ...coin }))
      return this.#application.codec.pack({ '@type': BANK_SEND, from_address: address, to_address, amount })
    })
    const envelope = { messages, gas: FUNDING_GAS, memo: `funding ${height}` }
    const [sent] = await broadcast(this.#application.calls, [
      await this.sign(this.#funder, await this.stateOf(this.#funder), envelope),
    ])
    if (sent?.outcome === 'failed') {
      const { reason = '' } = sent
      // A full mempool and a wrong sequence pass by themselves, and a refused fee is corrected for the next try.
      const mayPass =
        sent.isPoolFull ||
        /sequence mismatch|signature verification/.test(reason) ||
        this.noteRefusal(reason, FUNDING_GAS)
      return mayPass ? { state: 'waiting' } : { state: 'failed', reason: withFeeAdvice(reason) }
    }
    this.#fundedAtHeights.push(height)
    const fee = this.#feeFor(FUNDING_GAS)
    const cost = amountOf(coins, fee?.denom ?? this.view.denom) + BigInt(fee?.amount ?? 0)
    return { state: 'waiting', cost: String(cost), payers: [address] }
  }

  /**
   * Returns the coins that the funder gives. A budget limits only one denomination, so with a budget the accounts get
   * only the one that pays their fees.
   */
  #fundsFrom(balances: readonly Coin[], budget: string | undefined): Coin[] {
    const fee = this.#feeFor(FUNDING_GAS)
    const needed = [fee?.denom ?? this.view.denom, this.view.denom]
    const offered = dividedBy(FUNDING_DIVISOR, balances)
    if (budget === undefined)
      return offered.filter(({ denom }, index) => needed.includes(denom) || index < MAX_FUNDED_DENOMS)
    const most = BigInt(budget) - BigInt(fee?.amount ?? 0)
    return offered
      .filter(({ denom }) => denom === needed[0] && most > 0n)
      .map(({ denom, amount }) => ({ denom, amount: BigInt(amount) < most ? amount : String(most) }))
  }

  /**
   * Returns the fee for this much gas, as a multiple of the fee of one transfer. It is undefined while no fee is known.
   */
  #feeFor(gas: number): Coin | undefined {
    const transfers = BigInt(Math.ceil(gas / TRANSFER_GAS_LIMIT))
    return this.#fee && { ...this.#fee, amount: String(BigInt(this.#fee.amount) * transfers) }
  }
}
