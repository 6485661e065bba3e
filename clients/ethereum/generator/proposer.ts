// Chooses the next drafts, from the features of the chain and from what earlier drafts have left there. Pure.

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

/** The share of scenarios that come with a simulation, and with a query. */
const ASKING_SHARE = 0.15
/** A reorg can take a contract away, so new ones keep coming. */
const NEW_CONTRACT_SHARE = 0.05
/** The team's contracts get at least this share of the scenarios, however few functions they have. */
const OWN_SHARE = 0.3
const MAX_AWAITED_CONTRACTS = 256
const ALL_ACCOUNTS = Object.values(accountRoles).flatMap(({ indexes }) => [...indexes])
const GENERAL_ENVELOPES = ENVELOPES.filter(envelope => envelope !== 'blob' && envelope !== 'delegation')

/** What the chain has room for at this moment. */
export interface ProposalRoom {
  /** Returns the accounts of a role that can send a transaction now. */
  senders(role: AccountRole): readonly number[]
  /** Accounts whose pending transactions wait behind a free nonce. */
  readonly withGaps: readonly number[]
  readonly bytes: number
}

/** A draft without its label. `creates` is the role under which its contract is remembered. */
type PlannedDraft = Omit<Draft, 'label'> & { readonly creates?: ContractRole }

type Features = Pick<ChainFeatures, 'has' | 'whyLacking'>

const scenariosByName = new Map(scenarios.map(scenario => [scenario.name, scenario]))
/** The schema's optional fields are absent, and never undefined. */
const asContent = (content: EthereumContent): Draft['content'] => content as Draft['content']

export class DraftProposer {
  readonly #features: Features
  readonly #options: GeneratorOptions
  readonly #own: OwnContracts
  readonly #ownCalls: OwnCallChoice
  readonly #choice: TypeChoice
  readonly #excluded: ReadonlySet<string>
  readonly #contracts = new ValuePool()
  readonly #awaitedContracts = new Map<number, ContractRole>()
  readonly #missingMethods = new Set<string>()
  /** The rest of the present scenario. */
  #planned: PlannedDraft[] = []

  constructor(features: Features, options: GeneratorOptions, own: OwnContracts) {
    this.#features = features
    this.#options = options
    this.#own = own
    this.#ownCalls = new OwnCallChoice(own, options)
    const wanted = selectTypes(
      typeNamesWith(own).map(name => ({ name })),
      options,
    )
    // A fork can bring what the chain lacks now.
    this.#choice = new TypeChoice(wanted)
    this.#excluded = new Set(wanted.filter(({ whyLeftOut }) => whyLeftOut).map(({ name }) => name))
  }

  /** The types of transactions. A function that only reads is none, because it is only ever simulated. */
  get types(): TransactionType[] {
    const builtIn = scenarios.map(({ name, needs }) => ({ name, whyLeftOut: this.#whyLacking(needs) }))
    const own = this.#own.functions
      .filter(({ isView }) => !isView)
      .map(called => ({ name: called.type, whyLeftOut: this.#whyUnreachable(called) }))
    return selectTypes([...builtIn, ...own], this.#options)
  }

  propose({ seed, count, firstLabel }: ProposalRequest, room: ProposalRoom): Draft[] {
    const chance = new Chance(seed)
    const drafts: Draft[] = []
    const gaps = [...room.withGaps]
    let sends = 0
    // A scenario that only asks takes a turn too, so that this ends.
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
    if (isInBlock || this.#own.find(type)?.isView) this.#choice.noteSuccess(type)
    this.#ownCalls.learn(draft, showing, isInBlock)
    const role = this.#awaitedContracts.get(label)
    if (role) this.#contracts.add(role, `{${label}.contract}`)
  }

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

  /** Returns the drafts of one scenario. The first will get this label. `gap`: an account whose gap is to be filled. */
  #plan(label: number, chance: Chance, room: ProposalRoom, gap: number | undefined): PlannedDraft[] {
    const sendersOf = (role: AccountRole = 'plain') =>
      room.senders(role).filter(index => gap === undefined || index === gap)
    const isPossibleOwn = (type: string): boolean => {
      const called = this.#own.find(type)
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
    const called = this.#own.find(type)
    const planned: PlannedDraft[] = []
    if (scenario) {
      const from = chance.pick(sendersOf(scenario.sender))
      planned.push(...this.#play(scenario, { label, from, chance, room }))
    } else if (called) planned.push(this.#callOwn(called, sendersOf(), chance))
    return [...planned, ...this.#requestsAfter(planned, chance)]
  }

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

  /** Returns a few addresses, so that a draft needs few others and often meets one twice. */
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

  /** Returns a simulation of the last draft, and a query, each now and then. */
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
export const typeNamesWith = (own: OwnContracts): string[] => [
  ...scenarios.map(({ name }) => name),
  ...own.functions.map(({ type }) => type),
]

/** Returns what is wrong with the first pattern of the file that matches no type, or no parameter of a contract. */
export const explainWrongEthereumOptions = (own: OwnContracts, options: GeneratorOptions): string | undefined =>
  explainUnmatched(options, typeNamesWith(own), own.fields)
