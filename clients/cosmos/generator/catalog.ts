// Lists the messages and queries of a chain, and decides which of them the generator leaves out. "The file" is the
// user's Testnet, whose `GeneratorOptions` may include or exclude types. Pure.
import type { GeneratorOptions, TransactionType } from '../../../api/workload/generator.ts'
import { explainUnmatched, isTypeExcluded, type KnownType, selectTypes } from '../../generator/options.ts'
import { ANY, type ProtoField, type ProtoSchema, type ProtoShape, withoutPackage } from './schema.ts'
import { atTopOf, isNested, type Surroundings, slotOf, type ValueSlot, within } from './slots.ts'

export const MESSAGE_INTERFACE = 'cosmos.base.v1beta1.Msg'
export const BANK_SEND = 'cosmos.bank.v1beta1.MsgSend'

/**
 * These are the usual names of the signer field, for a module that does not declare it. The first one that a message
 * has wins.
 */
const USUAL_SIGNERS = ['authority', 'signer', 'creator', 'sender', 'from_address', 'from', 'owner', 'admin']
/**
 * These messages of the standard modules need the authority of governance, although their signer field may have another
 * name.
 */
const FOR_GOVERNANCE = /\.MsgUpdateParams$|^ibc\..*\.Msg(RecoverClient|IBCSoftwareUpgrade)$/
/** These messages stop the chain or its transfers, or replace its program or the rules of its consensus. */
const STOPS_CHAIN = new RegExp(
  [
    /SoftwareUpgrade|CancelUpgrade|\.Msg(VerifyInvariant|TripCircuitBreaker|SetSendEnabled)$/,
    /\.Msg(Halt|Shutdown)(Chain)?$|^cosmos\.consensus\./,
  ]
    .map(({ source }) => source)
    .join('|'),
)
const JAILS = /\.MsgSubmit(Evidence|ConsumerMisbehaviour|ConsumerDoubleVoting)$/
/** The fields of a message are searched for the keys of objects down to this depth. */
const KEY_DEPTH = 2
/** The fields of a generated message are nested at most this deeply. */
export const MAX_FIELD_DEPTH = 6

/** A call is a type of message or of query. */
export interface ChainCall {
  readonly name: string
  /** The module is the protobuf package without its version. */
  readonly module: string
  readonly input: ProtoShape
  readonly output: string
  /** These are the input fields that identify objects, such as ids and names. */
  readonly keys: readonly ValueSlot[]
}

export interface ChainMessage extends ChainCall {
  /** The paths of the fields with the signer, such as `inputs.address`. */
  readonly signers: readonly string[]
  readonly needsProposal: boolean
}

/** This is what the node's reflection services say. */
export interface Reflection {
  readonly schema: ProtoSchema
  /** The registered types of each interface. A program has descriptors of many more types than it uses. */
  readonly implementations: ReadonlyMap<string, readonly string[]>
}

export interface Catalog extends Reflection {
  readonly types: readonly TransactionType[]
  /** These are the messages that the generator may send, by name. */
  readonly messages: ReadonlyMap<string, ChainMessage>
  /** These are the queries that the file does not exclude, by name. */
  readonly queries: ReadonlyMap<string, ChainCall>
}

/** Returns whether the type belongs to a module that many chains have, and that its own authors therefore test. */
export const isStandard = (name: string): boolean => /^(cosmos|ibc|cosmwasm)\./.test(name)

const isQuery = (method: string): boolean => /\.\w*Query\w*\.\w+$/.test(method)

const moduleOf = (name: string): string => name.replace(/(\.v\d\w*)?\.[A-Z].*$/, '')

/** Returns the fields of a message that identify objects, including those of its nested messages. */
function keysOf(schema: ProtoSchema, shape: ProtoShape, around: Surroundings, depth = 0): ValueSlot[] {
  return shape.fields.flatMap(field => {
    if (!isNested(field)) return [slotOf(shape, field, around)].filter(({ isKey }) => isKey)
    const inner = schema.shapes.get(field.typeName ?? '')
    const isSearched = inner && depth < KEY_DEPTH && !/^google\.|\.PageRequest$/.test(inner.name)
    return isSearched ? keysOf(schema, inner, within(around, field), depth + 1) : []
  })
}

/** Returns the paths of a message's signer fields. If the message declares none, one is guessed from the names. */
function signersOf(schema: ProtoSchema, shape: ProtoShape, depth = 0): string[] {
  const named = (name: string) => shape.fields.filter(field => field.name === name)
  const isAddress = (field: ProtoField) => slotOf(shape, field, { context: [] }).form === 'account'
  const guessed = [...USUAL_SIGNERS.flatMap(named), ...shape.fields.filter(isAddress)].slice(0, 1)
  return (shape.signers.length > 0 ? shape.signers.flatMap(named) : guessed).flatMap(({ name, typeName = '' }) => {
    const inner = schema.shapes.get(typeName)
    if (!inner) return [name]
    return depth < KEY_DEPTH ? signersOf(schema, inner, depth + 1).map(path => `${name}.${path}`) : []
  })
}

/** Returns a call for each method of the chain's services. */
function callsOf(schema: ProtoSchema): ChainCall[] {
  return [...schema.methods.values()].flatMap(({ name, input: inputName, output }) => {
    const input = schema.shapes.get(inputName)
    if (!input) return []
    return { name, module: moduleOf(name), input, output, keys: keysOf(schema, input, atTopOf(input.name)) }
  })
}

/** Returns the type of a message, with the reason if the generator leaves it out by default. */
function knownTypeOf({ name, signers, needsProposal }: ChainMessage, canPropose: boolean): KnownType {
  if (signers.length === 0) return { name, whyLeftOut: 'it does not say who signs it' }
  if (JAILS.test(name)) return { name, whyLeftOut: 'it could jail a validator' }
  if (STOPS_CHAIN.test(name)) return { name, whyLeftOut: 'it stops or remakes the chain', canBeIncluded: true }
  if (needsProposal && !canPropose) return { name, whyLeftOut: 'only governance may send it', canBeIncluded: true }
  return { name }
}

/**
 * Lists the messages and queries that the chain takes. `canPropose` says whether proposals are wanted and can be voted
 * for.
 */
export function catalogOf(reflection: Reflection, options: GeneratorOptions, canPropose: boolean): Catalog {
  const { schema, implementations } = reflection
  const registered = new Set(implementations.get(MESSAGE_INTERFACE))
  const calls = callsOf(schema)
  const all = new Map<string, ChainMessage>()
  for (const call of calls.filter(({ input }) => registered.has(input.name))) {
    const { name } = call.input
    const signers = signersOf(schema, call.input)
    const needsProposal = signers.includes('authority') || (isStandard(name) && FOR_GOVERNANCE.test(name))
    all.set(name, { ...call, name, signers, needsProposal })
  }
  const known = [...all.values()].map(message => knownTypeOf(message, canPropose))
  const types = selectTypes(known, options).toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
  const messages = types.flatMap(({ name, whyLeftOut }) => {
    const message = all.get(name)
    if (!message || whyLeftOut) return []
    // The file may include a message for governance although no proposals are made. An account then signs it directly,
    // which works in a module that has authorities of its own.
    return [[name, { ...message, needsProposal: message.needsProposal && canPropose }] as const]
  })
  const modules = new Set(all.values().map(({ module }) => module))
  const queries = calls
    .filter(call => isQuery(call.name) && modules.has(call.module) && !isTypeExcluded(options, call.name))
    .map(call => [call.name, call] as const)
  return { ...reflection, types, messages: new Map(messages), queries: new Map(queries) }
}

/** Returns what is wrong with the first pattern of the file that matches no message, query or field of the chain. */
export function explainWrongOptions(catalog: Catalog, options: GeneratorOptions): string | undefined {
  const { schema, types } = catalog
  const queries = [...schema.methods.values()].filter(({ name }) => isQuery(name))
  const calls = [...types.map(({ name }) => ({ name, input: name })), ...queries]
  const names = calls.map(({ name }) => name)
  const fields = options.values ? calls.flatMap(({ name, input }) => fieldPathsOf(catalog, [input], name)) : []
  return explainUnmatched(options, names, fields)
}

/**
 * Returns the paths of the fields of the last type in `nesting`, which is nested in the others. It does not descend
 * into a message within a message.
 */
function fieldPathsOf(catalog: Catalog, nesting: readonly string[], prefix: string): string[] {
  const fields = catalog.schema.shapes.get(nesting.at(-1) ?? '')?.fields ?? []
  return fields.flatMap(field => {
    const path = `${prefix}.${field.name}`
    if (!isNested(field) || nesting.length >= MAX_FIELD_DEPTH) return [path]
    const types = field.typeName === ANY ? typesOfAny(catalog, field) : [field.typeName ?? '']
    const inner = types.filter(type => !nesting.includes(type) && !catalog.messages.has(type))
    return [path, ...inner.flatMap(type => fieldPathsOf(catalog, [...nesting, type], path))]
  })
}

/**
 * Returns the types that an `Any` may have. A field without an annotation is assumed to be named after its interface.
 */
export function typesOfAny({ implementations, messages }: Catalog, { name, accepts }: ProtoField): readonly string[] {
  const wanted = accepts ? withoutPackage(accepts) : name.replaceAll('_', '')
  if (/msgs?$|^messages?$/i.test(wanted))
    return [...messages.values().flatMap(each => (each.needsProposal ? [] : [each.name]))]
  const matching = [...implementations].filter(([each]) =>
    wanted.toLowerCase().endsWith(withoutPackage(each).toLowerCase()),
  )
  // The content of a legacy proposal can be an upgrade too.
  return matching.flatMap(([, types]) => types).filter(type => !STOPS_CHAIN.test(type))
}
