// Prepares the transaction generator of a Cosmos SDK chain (ADR 22). After that, session.ts does the work.
// README.md explains the terms.
import type {
  Draft,
  FillerRequest,
  GeneratorPreparation,
  GeneratorRequest,
  OutcomeRequest,
  ProposalRequest,
  TransactionGenerator,
} from '../../../api/workload/generator.ts'
import type { CometbftCalls } from '../../cometbft/calls.ts'
import { FillerBacklog } from '../../generator/filling.ts'
import { type CosmosAccount, cosmosSigner } from '../transfer.ts'
import { OwnAccounts } from './accounts.ts'
import { Application, ApplicationError } from './application.ts'
import { cosmosFiller } from './bulk.ts'
import { catalogOf, explainWrongOptions } from './catalog.ts'
import { addressFinder } from './followed.ts'
import type { OperatorVote } from './proposals.ts'
import { GeneratorSession, type SessionParts } from './session.ts'

interface CosmosGeneratorParts {
  readonly calls: CometbftCalls
  /**
   * These are the accounts of the workload's wallet. One of them funds the generator, and no draft may name any of
   * them.
   */
  readonly accounts: readonly CosmosAccount[]
  readonly gasPrice?: string | undefined
  /** The list is empty where Trellis does not have the keys of the operators. */
  readonly voters: readonly OperatorVote[]
}

/**
 * Reads the chain's message types and funds its own accounts in `prepare`, which the caller repeats until the state is
 * `ready`. The other methods throw before that.
 */
export class CosmosGenerator implements TransactionGenerator {
  readonly #parts: CosmosGeneratorParts
  #application: Application | undefined
  #learned: SessionParts | undefined
  #session: GeneratorSession | undefined
  #filling: FillerBacklog | undefined

  constructor(parts: CosmosGeneratorParts) {
    this.#parts = parts
  }

  async prepare(request: GeneratorRequest): Promise<GeneratorPreparation> {
    const learned = this.#learned ?? (await this.#learn(request))
    if (typeof learned === 'string') return { state: 'unable', reason: learned }
    this.#learned = learned
    const head = await learned.application.head()
    const { types } = learned.catalog
    // A second funding would change the funder's balance in the middle of a run.
    if (this.#session) return { state: 'ready', types }
    const funding = await learned.accounts.fund(head.height, request.budget)
    if (funding.state !== 'ready') return funding
    this.#session = new GeneratorSession(learned, head)
    return { ...funding, types }
  }

  async propose(request: ProposalRequest) {
    return this.#prepared().propose(request)
  }

  async carryOut(drafts: readonly Draft[]) {
    return await this.#prepared().carryOut(drafts)
  }

  async outcomes(request: OutcomeRequest) {
    return await this.#prepared().outcomes(request)
  }

  async fill(request: FillerRequest) {
    if (!this.#learned) throw new Error('the generator is not prepared')
    this.#filling ??= new FillerBacklog(await cosmosFiller(this.#learned.application, this.#learned.accounts))
    return await this.#filling.fill(request)
  }

  #prepared(): GeneratorSession {
    if (!this.#session) throw new Error('the generator is not prepared')
    return this.#session
  }

  /** Reads which messages and queries the chain takes. Returns the reason as a string if the generator cannot work. */
  async #learn({ funder, options }: GeneratorRequest): Promise<SessionParts | string> {
    const { calls, accounts: given, gasPrice, voters } = this.#parts
    const account = given[funder]
    const signer = account && (await cosmosSigner(account))
    if (!signer) return 'no account with a valid key can fund it: write one in `exec.accounts`'
    this.#application ??= await Application.reflect(calls).catch(error => {
      if (error instanceof ApplicationError && /unknown/.test(error.message)) return undefined
      throw error
    })
    const application = this.#application
    if (!application)
      return 'the application does not list its messages: register the service cosmos.reflection.v1, which the Cosmos SDK has since 0.47'
    const accounts = await OwnAccounts.open(application, signer, account.privateKey, gasPrice)
    const canPropose = options.governance === true && voters.length > 0 && accounts.view.modules.has('gov')
    const catalog = catalogOf(await application.reflection(), options, canPropose)
    const wrongOptions = explainWrongOptions(catalog, options)
    if (wrongOptions) return wrongOptions
    const findFollowed = addressFinder(given.map(({ address }) => address))
    return { application, accounts, catalog, options, findFollowed, voters: canPropose ? voters : [] }
  }
}
