// The user's own contracts: their functions as types of transactions, and the encoding of calls, results and
// events. Pure.

import { createContract, events } from 'micro-eth-signer/abi.js'
import { z } from 'zod'
import type { OwnContract } from '../../../api/workload/generator.ts'
import { ImpossibleDraft } from '../../generator/ledger.ts'

export interface AbiParameter {
  readonly name?: string | undefined
  readonly type: string
  /** The type in the source, such as `contract IERC20` or `enum Side`. */
  readonly internalType?: string | undefined
  readonly indexed?: boolean | undefined
  readonly components?: readonly AbiParameter[] | undefined
}

const parameterSchema: z.ZodType<AbiParameter> = z.object({
  name: z.string().optional(),
  type: z.string(),
  internalType: z.string().optional(),
  indexed: z.boolean().optional(),
  get components() {
    return z.array(parameterSchema).optional()
  },
})
const abiSchema = z.array(
  z.object({
    type: z.string().default('function'),
    name: z.string().default(''),
    inputs: z.array(parameterSchema).default([]),
    outputs: z.array(parameterSchema).default([]),
    stateMutability: z.string().optional(),
  }),
)
type AbiEntry = z.infer<typeof abiSchema>[number]

/** A function or the constructor of a contract. */
export interface OwnFunction extends Pick<AbiEntry, 'name' | 'inputs' | 'outputs'> {
  /**
   * The name of its type of transaction, such as `Token.transfer`. An overloaded function also has the types of its
   * parameters there.
   */
  readonly type: string
  readonly contract: OwnContract
  readonly isConstructor: boolean
  readonly isPayable: boolean
  readonly isView: boolean
}

/** A value of a simple type that an event or a result has shown. */
export interface AbiValue {
  readonly name: string
  readonly type: string
  readonly value: string
}

export interface EthereumLog {
  readonly topics: readonly string[]
  readonly data: string
}

const ARRAY = /^(.+)\[(\d*)\]$/
const SIMPLE = /^(address|u?int\d*|bytes\d+)$/

/** Returns the type of the items, and their number if that is fixed. Undefined for a type that is no array. */
export function arrayOf(parameter: AbiParameter): { item: AbiParameter; length: number | undefined } | undefined {
  const [, type, length] = ARRAY.exec(parameter.type) ?? []
  return type === undefined ? undefined : { item: { ...parameter, type }, length: length ? Number(length) : undefined }
}

export class OwnContracts {
  readonly functions: readonly OwnFunction[]
  readonly #events: readonly AbiEntry[]

  /**
   * @throws Error if an ABI is not valid
   */
  constructor(contracts: readonly OwnContract[]) {
    const parsed = contracts.map(contract => {
      const { data: entries, error } = abiSchema.safeParse(contract.abi)
      if (entries) return { contract, entries }
      const problem = `${error.issues[0]?.path.join('.')}: ${error.issues[0]?.message}`
      throw new Error(`the ABI of ${contract.name} is not valid (${problem}); use the list that the compiler writes`)
    })
    this.functions = parsed.flatMap(({ contract, entries }) => functionsOf(contract, entries))
    this.#events = parsed.flatMap(({ entries }) => entries.filter(({ type }) => type === 'event'))
  }

  find(type: string): OwnFunction | undefined {
    return this.functions.find(each => each.type === type)
  }

  /** Returns the parameters as `TYPE.name`. The fields of a tuple count as parameters of their function. */
  get fields(): string[] {
    const namesOf = ({ name = '', components = [] }: AbiParameter): string[] => [name, ...components.flatMap(namesOf)]
    return this.functions.flatMap(({ type, inputs }) => inputs.flatMap(namesOf).map(name => `${type}.${name}`))
  }

  /** Returns the values in those logs that are events of a contract. */
  valuesIn(logs: readonly EthereumLog[]): AbiValue[] {
    return logs.flatMap(({ topics, data }) =>
      this.#events.flatMap(({ name, inputs }) =>
        namedValues(inputs, name, () => {
          const abi = [{ type: 'event', name, inputs: inputs.map(withoutNames) }]
          return Object(events(abi as never))[name].decode(topics, data)
        }),
      ),
    )
  }
}

function functionsOf(contract: OwnContract, entries: readonly AbiEntry[]): OwnFunction[] {
  const functions = entries.filter(({ type }) => type === 'function')
  const creation = entries.find(({ type }) => type === 'constructor') ?? {
    type: 'constructor',
    inputs: [],
    outputs: [],
  }
  const all: AbiEntry[] = contract.address ? functions : [{ ...creation, name: 'constructor' }, ...functions]
  return all.map(({ type, name, inputs, outputs, stateMutability }) => {
    const isOverloaded = all.filter(other => other.name === name).length > 1
    return {
      type: `${contract.name}.${name}${isOverloaded ? `(${inputs.map(input => input.type)})` : ''}`,
      name,
      inputs,
      outputs,
      contract,
      isConstructor: type === 'constructor',
      isPayable: stateMutability === 'payable',
      isView: stateMutability === 'view' || stateMutability === 'pure',
    }
  })
}

/** Removes the names of parameters, so that the library takes and returns lists. */
const withoutNames = ({ type, indexed, components }: AbiParameter): AbiParameter => ({
  type,
  indexed,
  components: components?.map(withoutNames),
})

function coderOf({ name, inputs, outputs }: OwnFunction) {
  const abi = [{ type: 'function', name, inputs: inputs.map(withoutNames), outputs: outputs.map(withoutNames) }]
  return Object(createContract(abi as never))[name] as {
    encodeInput(args: unknown): Uint8Array
    decodeOutput(output: Uint8Array): unknown
  }
}

/** Returns the data of a call or of a creation. @throws ImpossibleDraft */
export function encodeCall(called: OwnFunction, args: readonly unknown[]): string {
  try {
    const values = listFor(called.inputs, args)
    const data = coderOf(called).encodeInput(values.length === 1 ? values[0] : values)
    if (!called.isConstructor) return `0x${data.toHex()}`
    const bytecode = Uint8Array.fromHex(called.contract.bytecode?.replace(/^0x/, '') ?? '')
    return `0x${bytecode.toHex()}${data.subarray(4).toHex()}`
  } catch (error) {
    throw new ImpossibleDraft(`content.args do not fit ${called.type}: ${(error as Error).message}`)
  }
}

/** Returns the values in the result of a function. */
export const valuesInResult = (called: OwnFunction, output: string): AbiValue[] =>
  namedValues(called.outputs, called.name, () => {
    const decoded = coderOf(called).decodeOutput(Uint8Array.fromHex(output.slice(2)))
    return called.outputs.length === 1 ? [decoded] : (decoded as unknown[])
  })

function listFor(parameters: readonly AbiParameter[], values: unknown): unknown[] {
  if (!Array.isArray(values) || values.length !== parameters.length)
    throw new Error(`expected a list of ${parameters.length} values`)
  return parameters.map((parameter, index) => fromJson(parameter, values[index]))
}

function fromJson(parameter: AbiParameter, value: unknown): unknown {
  const { type, components = [] } = parameter
  const array = arrayOf(parameter)
  if (array) return Array.isArray(value) ? value.map(item => fromJson(array.item, item)) : value
  if (type === 'tuple') return listFor(components, value)
  if (/^u?int/.test(type)) return BigInt(String(value))
  return /^(bytes|function)/.test(type) ? Uint8Array.fromHex(String(value).replace(/^0x/, '')) : value
}

/**
 * Returns the simple values among those that `decode` returns, or none if it throws. A parameter without a name gets
 * `usualName`.
 */
function namedValues(parameters: readonly AbiParameter[], usualName: string, decode: () => unknown[]): AbiValue[] {
  try {
    const values = decode()
    return parameters.flatMap(({ name, type }, index) => {
      const value = values[index]
      const text = value instanceof Uint8Array ? `0x${value.toHex()}` : String(value)
      return SIMPLE.test(type) ? [{ name: (name || usualName).replace(/\W/g, '_'), type, value: text }] : []
    })
  } catch {
    // The log is another event, or the contract does not follow its ABI.
    return []
  }
}
