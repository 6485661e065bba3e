// Chooses the next *drafts* for an EVM chain: the transactions, simulations and queries that the generator will sign or
// ask. It goes by the features of the chain, and by the contracts that earlier drafts have left there. A *scenario*
// writes the drafts for one type of transaction, and a *label* is the number of a draft in the run. Pure.

import type { Draft, GeneratorOptions, ProposalRequest, TransactionType } from '../../../api/workload/generator.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { Chance } from '../../../foundation/math/chance.ts'
import { explainUnmatched, selectTypes } from '../../generator/options.ts'
import { TypeChoice } from '../../generator/type-choice.ts'
import { ValuePool } from '../../generator/value-pool.ts'
import { type AccountRole, accountPlaceholder, accountRoles } from './accounts.ts'
import { ENVELOPES, type EthereumContent, type EthereumEnvelope, SIMULATIONS } from './content.ts'
import { type ContractRole, deploymentOf } from './contracts.ts'
import { type ChainFeatures, CREATION, envelopeType } from './features.ts'
import { type DraftShowing, OwnCallChoice } from './own-calls.ts'
import type { OwnContracts, OwnFunction } from './own-contracts.ts'
import { precompiles } from './precompiles.ts'
import { ProgramWriter } from './programs.ts'
import { several } from './random-values.ts'
import { queries } from './requests.ts'
import { DEPLOYMENT, type Scenario, type ScenarioStage, scenarios, TRANSFER } from './scenarios.ts'

/** This share of the scenarios comes with a simulation, and the same share with a query. */
const ASKING_SHARE = 0.15
/** A scenario makes a new contract in this share of the cases, because a reorg can take the old ones away. */
const NEW_CONTRACT_SHARE = 0.05
/** The user's contracts get at least this share of the scenarios, however few functions they have. */
const OWN_SHARE = 0.3
const MAX_AWAITED_CONTRACTS = 256
const ALL_ACCOUNTS = Object.values(accountRoles).flatMap(({ indexes }) => [...indexes])
const GENERAL_ENVELOPES = ENVELOPES.filter(envelope => envelope !== 'blob' && envelope !== 'delegation')

/** What the chain has room for at this moment. */
export interface ProposalRoom {
  /** Returns the accounts of a role that can send a transaction now. */
  senders(role: AccountRole): readonly number[]
  /** The pending transactions of these accounts wait behind an unused nonce. */
  readonly withGaps: readonly number[]
  readonly bytes: number
}

/** A draft without its label. `creates` is the role under which its contract is remembered. */
type PlannedDraft = Omit<Draft, 'label'> & { readonly creates?: ContractRole }

type Features = Pick<ChainFeatures, 'has' | 'whyLacking'>

const scenariosByName = new Map(scenarios.map(scenario => [scenario.name, scenario]))
/**
 * Converts content to the type of a draft. That is safe because the optional fields are absent, and never undefined.
 */
const asContent = (content: EthereumContent): Draft['content'] => content as Draft['content']

/** Plays one scenario of scenarios.ts after another, or calls the user's own contracts, and hands out the drafts. */
export class DraftProposer {
  readonly #features: Features
  readonly #options: GeneratorOptions
  readonly #ownContracts: OwnContracts
  readonly #ownCalls: OwnCallChoice
  readonly #choice: TypeChoice
  readonly #excluded: ReadonlySet<string>
  readonly #contracts = new ValuePool()
  readonly #awaitedContracts = new Map<number, ContractRole>()
  readonly #missingMethods = new Set<string>()
  /** These are the remaining drafts of the current scenario. */
  #planned: PlannedDraft[] = []

  constructor(features: Features, options: GeneratorOptions, ownContracts: OwnContracts) {
    this.#features = features
    this.#options = options
    this.#ownContracts = ownContracts
    this.#ownCalls = new OwnCallChoice(ownContracts, options)
    const wanted = selectTypes(
      typeNamesWith(ownContracts).map(name => ({ name })),
      options,
    )
    // The choice includes the types that the chain lacks now, because a fork can bring them.
    this.#choice = new TypeChoice(wanted)
    this.#excluded = new Set(wanted.filter(({ whyLeftOut }) => whyLeftOut).map(({ name }) => name))
  }

  /**
   * Returns the types of transactions. A function that only reads is not among them, because it is only ever simulated.
   */
  get types(): TransactionType[] {
    const builtIn = scenarios.map(({ name, needs }) => ({ name, whyLeftOut: this.#whyLacking(needs) }))
    const ofContracts = this.#ownContracts.functions
      .filter(({ isView }) => !isView)
      .map(called => ({ name: called.type, whyLeftOut: this.#whyUnreachable(called) }))
    return selectTypes([...builtIn, ...ofContracts], this.#options)
  }

  propose({ seed, count, firstLabel }: ProposalRequest, room: ProposalRoom): Draft[] {
    const chance = new Chance(seed)
    const drafts: Draft[] = []
    const gaps = [...room.withGaps]
    let sends = 0
    // Simulations and queries do not count as sends, so `turns` ends the loop if nothing else is planned.
    for (let turns = 0; sends < count && turns < 4 * count; turns++) {
      const label = firstLabel + drafts.length
      if (this.#planned.length === 0) this.#planned = this.#plan(label, chance, room, gaps.pop())
      const next = this.#planned.shift()
      if (!next) break
      const { creates, ...draft } = next
      if (creates) this.#awaitedContracts.set(label, creates)
      if (!draft.action) sends++
      drafts.push({ label, ...draft })
    }
    dropOldest(this.#awaitedContracts, MAX_AWAITED_CONTRACTS)
    return drafts
  }

  /** Takes note of a draft that has succeeded. */
  learn(draft: Draft, showing: DraftShowing, isInBlock: boolean): void {
    const { label, type } = draft
    if (isInBlock || this.#ownContracts.find(type)?.isView) this.#choice.noteSuccess(type)
    this.#ownCalls.learn(draft, showing, isInBlock)
    const role = this.#awaitedContracts.get(label)
    if (role) this.#contracts.add(role, `{${label}.contract}`)
  }

  /** Notes that the node does not serve this JSON-RPC method, so that it is not proposed again. */
  noteMissing(method: string): void {
    this.#missingMethods.add(method)
  }

  #whyLacking(needs: readonly string[]): string | undefined {
    return needs.map(feature => this.#features.whyLacking(feature)).find(Boolean)
  }

  #whyUnreachable({ contract }: OwnFunction): string | undefined {
    if (contract.address) return undefined
    return contract.bytecode ? this.#whyLacking([CREATION]) : `${contract.name} has neither an address nor bytecode`
  }

  /**
   * Returns the drafts of one scenario, of which the first will get `label`. `gap` is an account whose gap in the
   * nonces is to be filled.
   */
  #plan(label: number, chance: Chance, room: ProposalRoom, gap: number | undefined): PlannedDraft[] {
    const sendersOf = (role: AccountRole = 'plain') =>
      room.senders(role).filter(index => gap === undefined || index === gap)
    const isPossibleOwn = (type: string): boolean => {
      const called = this.#ownContracts.find(type)
      return !!called && !this.#whyUnreachable(called) && this.#ownCalls.isPossible(called, sendersOf(), chance)
    }
    const isPossible = (type: string): boolean => {
      const scenario = scenariosByName.get(type)
      if (!scenario) return isPossibleOwn(type)
      return !this.#whyLacking(scenario.needs) && sendersOf(scenario.sender).length > 0
    }
    const preferred = chance.is(OWN_SHARE) ? this.#choice.next(chance, isPossibleOwn) : undefined
    const type = preferred ?? this.#choice.next(chance, isPossible)
    if (type === undefined) return gap === undefined ? [] : this.#plan(label, chance, room, undefined)
    const scenario = scenariosByName.get(type)
    const called = this.#ownContracts.find(type)
    const planned: PlannedDraft[] = []
    if (scenario) {
      const from = chance.pick(sendersOf(scenario.sender))
      planned.push(...this.#play(scenario, { label, from, chance, room }))
    } else if (called) planned.push(this.#callOwn(called, sendersOf(), chance))
    return [...planned, ...this.#requestsAfter(planned, chance)]
  }

  /** Runs a scenario for the account `from`, and returns the drafts that it has written. */
  #play(scenario: Scenario, turn: { label: number; from: number; chance: Chance; room: ProposalRoom }): PlannedDraft[] {
    const { label, from, chance, room } = turn
    const planned: PlannedDraft[] = []
    const has = (feature: string): boolean => this.#features.has(feature)
    const known = (role: ContractRole) => this.#contracts.pick(role, chance)
    const targets = this.#targets(chance)
    const writer = new ProgramWriter(chance, has, targets)
    const draftOf = (content: EthereumContent, type: string): PlannedDraft => ({
      type,
      from,
      content: asContent(this.#inEnvelope(content, chance, targets)),
    })
    function create(role: ContractRole): string {
      planned.push({ ...draftOf(deploymentOf(role, writer, has('BLOBHASH')), DEPLOYMENT), creates: role })
      return `{${label}.contract}`
    }
    const stage: ScenarioStage = {
      chance,
      from,
      writer,
      targets,
      roomBytes: room.bytes,
      has,
      known,
      create,
      contract: role => (chance.is(NEW_CONTRACT_SHARE) ? undefined : known(role)) ?? create(role),
      send: (content, type = scenario.name) => void planned.push(draftOf(content, type)),
    }
    scenario.play(stage)
    return planned
  }

  /**
   * Returns the addresses that a scenario may call and pay. They are few, so that a draft depends on few other drafts,
   * and often uses one address twice.
   */
  #targets(chance: Chance): string[] {
    const present = precompiles.filter(({ name }) => this.#features.has(name) && !this.#excluded.has(name))
    const others = [chance.pick(present)?.address, this.#contracts.pick('program', chance)]
    return [
      ...several(chance, 2, 2, () => accountPlaceholder(chance.pick(ALL_ACCOUNTS))),
      ...others.filter(each => each !== undefined),
    ]
  }

  /** Returns the content with a type of transaction, and often with an access list. */
  #inEnvelope(content: EthereumContent, chance: Chance, addresses: readonly string[]): EthereumContent {
    const taken = GENERAL_ENVELOPES.filter(each => this.#features.has(envelopeType(each)))
    const wanted = taken.filter(each => !this.#excluded.has(envelopeType(each)))
    const envelope: EthereumEnvelope = content.envelope ?? chance.pick(wanted.length > 0 ? wanted : taken)
    const canList = envelope !== 'legacy' && envelope !== 'unprotected'
    if (!canList || !chance.is(envelope === 'access-list' ? 0.9 : 0.2)) return { envelope, ...content }
    const accessList = several(chance, 1, 3, () => ({
      address: (chance.is(0.5) ? content.to : undefined) ?? chance.pick(addresses),
      slots: several(chance, 0, 3, () => chance.whole(0, 3)),
    }))
    return { envelope, ...content, accessList }
  }

  #callOwn(called: OwnFunction, senders: readonly number[], chance: Chance): PlannedDraft {
    const { type, isView } = called
    const { from, content } = this.#ownCalls.callOf(called, senders, chance)
    if (isView) return { action: 'simulate', type, from, content: asContent(content) }
    return { type, from, content: asContent(this.#inEnvelope(content, chance, [accountPlaceholder(from)])) }
  }

  /** Returns the requests that follow a scenario: sometimes a simulation of its last draft, and sometimes a query. */
  #requestsAfter(planned: readonly PlannedDraft[], chance: Chance): PlannedDraft[] {
    const served = <Method extends string>(methods: readonly Method[]): Method | undefined =>
      chance.is(ASKING_SHARE) ? chance.pick(methods.filter(method => !this.#missingMethods.has(method))) : undefined
    const requests: PlannedDraft[] = []
    const { type = TRANSFER, from, content = {} } = planned.at(-1) ?? {}
    const method = served(SIMULATIONS)
    const call = Object.entries(content).filter(([field]) => ['to', 'value', 'data', 'args', 'gas'].includes(field))
    if (method) requests.push({ action: 'simulate', type, from, content: { method, ...Object.fromEntries(call) } })
    const query = served(Object.keys(queries))
    const address =
      (chance.is(0.5) ? this.#contracts.pick('store', chance) : undefined) ?? accountPlaceholder(from ?? 0)
    const params = query && queries[query]?.(address, chance)
    if (query && params) requests.push({ action: 'query', type: query, content: { params } })
    return requests
  }
}

/** Returns the names of all types that the generator knows, also those that the chain lacks. */
export const typeNamesWith = (ownContracts: OwnContracts): string[] => [
  ...scenarios.map(({ name }) => name),
  ...ownContracts.functions.map(({ type }) => type),
]

/** Returns what is wrong with the first pattern of the file that matches no type, or no parameter of a contract. */
export const explainWrongEthereumOptions = (
  ownContracts: OwnContracts,
  options: GeneratorOptions,
): string | undefined => explainUnmatched(options, typeNamesWith(ownContracts), ownContracts.fields)
