// Chooses the next drafts, from the features of the chain and from what earlier drafts have left there. Pure.

import type { Draft, GeneratorOptions, ProposalRequest, TransactionType } from '../../../api/generator.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { Chance } from '../../../foundation/chance.ts'
import { selectTypes } from '../../generator/options.ts'
import { TypeChoice } from '../../generator/type-choice.ts'
import { ValuePool } from '../../generator/value-pool.ts'
import { type AccountRole, accountRoles } from './accounts.ts'
import { ArgumentChoice } from './arguments.ts'
import { ENVELOPES, type EthereumContent, type EthereumEnvelope, SIMULATIONS } from './content.ts'
import { type ContractRole, deploymentOf } from './contracts.ts'
import { type ChainFeatures, CREATION, envelopeType } from './features.ts'
import type { AbiValue, OwnContracts, OwnFunction } from './own-contracts.ts'
import { precompiles } from './precompiles.ts'
import { ProgramWriter } from './programs.ts'
import { several, sizeBetween } from './random-values.ts'
import { queries } from './requests.ts'
import { DEPLOYMENT, type Scenario, type ScenarioStage, scenarios, TRANSFER } from './scenarios.ts'

/** The share of scenarios that come with a simulation, and with a query. */
const ASKING_SHARE = 0.15
/** A reorg can take a contract away, so new ones keep coming. */
const NEW_CONTRACT_SHARE = 0.05
/** The team's contracts get at least this share of the scenarios, however few functions they have. */
const OWN_SHARE = 0.3
const MAX_AWAITED_CONTRACTS = 256
/** It deploys the team's contracts, so it is usually their owner. */
const OWNER = accountRoles.plain.indexes[0]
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

/** A draft without its label. `creates` is the key under which its contract is remembered. */
type PlannedDraft = Omit<Draft, 'label'> & { readonly creates?: string }

type Features = Pick<ChainFeatures, 'has' | 'whyLacking'>

const accountAt = (index: number): string => `{account.${index}}`
const ownKey = ({ contract }: OwnFunction): string => `own ${contract.name}`
/** The schema's optional fields are absent, and never undefined. */
const asContent = (content: EthereumContent): Draft['content'] => content as Draft['content']

export class DraftProposer {
  readonly #features: Features
  readonly #options: GeneratorOptions
  readonly #own: OwnContracts
  readonly #arguments: ArgumentChoice
  readonly #choice: TypeChoice
  readonly #excluded: ReadonlySet<string>
  readonly #contracts = new ValuePool()
  readonly #awaitedContracts = new Map<number, string>()
  readonly #missingMethods = new Set<string>()
  /** The rest of the present scenario. */
  #planned: PlannedDraft[] = []

  constructor(features: Features, options: GeneratorOptions, own: OwnContracts) {
    this.#features = features
    this.#options = options
    this.#own = own
    this.#arguments = new ArgumentChoice(options)
    const names = [...scenarios.map(({ name }) => name), ...own.functions.map(({ type }) => type)]
    const wanted = selectTypes(
      names.map(name => ({ name })),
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

  /** Takes note of a draft that has succeeded, with the values in its events or in its result. */
  learn({ label, type }: Draft, values: readonly AbiValue[], isInBlock: boolean): void {
    if (isInBlock || this.#own.find(type)?.isView) this.#choice.noteSuccess(type)
    this.#arguments.learn(label, values)
    const key = this.#awaitedContracts.get(label)
    if (key) this.#contracts.add(key, `{${label}.contract}`)
  }

  noteMissing(method: string): void {
    this.#missingMethods.add(method)
  }

  #whyLacking(needs: readonly string[]): string | undefined {
    return needs.map(feature => this.#features.whyLacking(feature)).find(Boolean)
  }

  #canPlay({ needs, after }: Scenario): boolean {
    const isEarly =
      after && this.#features.has(after) && !this.#excluded.has(after) && !this.#choice.hasSucceeded(after)
    return !isEarly && !this.#whyLacking(needs)
  }

  #whyUnreachable({ contract }: OwnFunction): string | undefined {
    if (contract.address) return undefined
    return contract.bytecode ? this.#whyLacking([CREATION]) : `${contract.name} has neither an address nor bytecode`
  }

  #addressOf(called: OwnFunction): string | undefined {
    // The first one has the most state.
    return called.contract.address ?? this.#contracts.values(ownKey(called))[0]
  }

  /** Returns the drafts of one scenario. The first will get this label. `gap`: an account whose gap is to be filled. */
  #plan(label: number, chance: Chance, room: ProposalRoom, gap: number | undefined): PlannedDraft[] {
    const builtIn = (type: string) => scenarios.find(({ name }) => name === type)
    const sendersOf = (scenario?: Scenario) =>
      room.senders(scenario?.sender ?? 'plain').filter(index => gap === undefined || index === gap)
    const isPossibleOwn = (type: string): boolean => {
      const called = this.#own.find(type)
      if (!called || this.#whyUnreachable(called) || sendersOf().length === 0) return false
      const hasAddress = this.#addressOf(called) !== undefined
      return called.isConstructor
        ? sendersOf().includes(OWNER) && (!hasAddress || chance.is(NEW_CONTRACT_SHARE))
        : hasAddress
    }
    const isPossible = (type: string): boolean => {
      const scenario = builtIn(type)
      return scenario ? this.#canPlay(scenario) && sendersOf(scenario).length > 0 : isPossibleOwn(type)
    }
    const preferred = chance.is(OWN_SHARE) ? this.#choice.next(chance, isPossibleOwn) : undefined
    const type = preferred ?? this.#choice.next(chance, isPossible)
    if (type === undefined) return gap === undefined ? [] : this.#plan(label, chance, room, undefined)
    const scenario = builtIn(type)
    const from = chance.pick(sendersOf(scenario))
    const called = this.#own.find(type)
    const planned = scenario ? this.#play(scenario, { label, from, chance, room }) : []
    if (!scenario && called)
      planned.push(this.#callOwn(called, chance.is(0.3) && sendersOf().includes(OWNER) ? OWNER : from, chance))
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
      ...several(chance, 2, 2, () => accountAt(chance.pick(ALL_ACCOUNTS))),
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

  #callOwn(called: OwnFunction, sender: number, chance: Chance): PlannedDraft {
    const { type, isConstructor, isPayable, isView } = called
    const from = isConstructor ? OWNER : sender
    const contracts = new Set(this.#own.functions.flatMap(each => this.#addressOf(each) ?? []))
    const addresses = [accountAt(from), ...accountRoles.plain.indexes.map(accountAt), ...contracts]
    const content = {
      ...(!isConstructor && { to: this.#addressOf(called) }),
      args: this.#arguments.argumentsOf(called, { chance, addresses }) as EthereumContent['args'],
      ...(isPayable && { value: chance.is(0.1) ? 0 : sizeBetween(chance, 1, 1e12) }),
    }
    if (isView) return { action: 'simulate', type, from, content: asContent(content) }
    const draft = { type, from, content: asContent(this.#inEnvelope(content, chance, addresses)) }
    return isConstructor ? { ...draft, creates: ownKey(called) } : draft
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
    const address = (chance.is(0.5) ? this.#contracts.pick('store', chance) : undefined) ?? accountAt(from ?? OWNER)
    const params = query && queries[query]?.(address, chance)
    if (query && params) requests.push({ action: 'query', type: query, content: { params } })
    return requests
  }
}
