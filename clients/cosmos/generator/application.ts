// Queries the application of a node through CometBFT's `abci_query`, so the generator needs no gRPC port.
import { z } from 'zod'
import { tryParseJson } from '../../../foundation/json/json.ts'
import type { CometbftCalls } from '../../cometbft/calls.ts'
import { askCometbft, limits } from '../../cometbft/rpc.ts'
import type { Reflection } from './catalog.ts'
import { type MessageFields, ProtoCodec, valuesAt } from './codec.ts'
import { readSchema } from './schema.ts'

/** The answer to this query has megabytes, so it gets more time than other queries. */
const DESCRIPTORS = '/cosmos.reflection.v1.ReflectionService/FileDescriptors'
const INTERFACES = 'cosmos.base.reflection.v1beta1.ReflectionService'
/** This bounds the interfaces that are read. An application has about thirty. */
const MAX_INTERFACES = 200

const simulationSchema = z.object({ result: z.object({ data: z.string().nullish(), events: z.unknown() }) })

/** The application has answered with an error. Any other class of error means that the node did not answer. */
export class ApplicationError extends Error {
  override readonly name = 'ApplicationError'
}

async function query({ target }: CometbftCalls, path: string, data: Uint8Array, ownLimits = limits) {
  const { response } = await askCometbft(target, 'abci_query', { path, data: data.toHex() }, ownLimits)
  if (response.code !== 0) throw new ApplicationError(response.log)
  return response.value ?? new Uint8Array()
}

export class Application {
  readonly codec: ProtoCodec
  readonly calls: CometbftCalls

  /** Reads the types that the application knows. @throws ApplicationError if it has no reflection service */
  static async reflect(calls: CometbftCalls): Promise<Application> {
    const descriptors = await query(calls, DESCRIPTORS, new Uint8Array(), { ...limits, withinMs: 3 * limits.withinMs })
    return new Application(calls, new ProtoCodec(readSchema(descriptors)))
  }

  constructor(calls: CometbftCalls, codec: ProtoCodec) {
    this.calls = calls
    this.codec = codec
  }

  /** Makes a query such as `cosmos.bank.v1beta1.Query.Balance`. @throws ApplicationError, ImpossibleDraft or Error */
  async ask(name: string, request: MessageFields = {}): Promise<MessageFields> {
    const method = this.codec.schema.methods.get(name)
    if (!method) throw new ApplicationError(`this chain has no query ${name}`)
    const answer = await query(
      this.calls,
      `/${name.replace(/\.(\w+)$/, '/$1')}`,
      this.codec.encode(method.input, request),
    )
    return this.codec.decode(method.output, answer)
  }

  /** Makes a query like `ask`, but returns an empty answer where the chain lacks the module or the object. */
  askIfThere(name: string, request: MessageFields = {}): Promise<MessageFields> {
    return this.ask(name, request).catch(error => {
      const isAbsent =
        error instanceof ApplicationError && /not found|unknown query path|has no query/.test(error.message)
      return isAbsent ? {} : Promise.reject(error)
    })
  }

  /** Runs a signed transaction on a copy of the state. @throws ApplicationError if it fails */
  async simulate(transaction: Uint8Array): Promise<z.infer<typeof simulationSchema>['result']> {
    const answer = Buffer.from(await query(this.calls, '/app/simulate', transaction)).toString()
    return simulationSchema.safeParse(tryParseJson(answer)).data?.result ?? { events: [] }
  }

  /**
   * Returns the message with which the application would refuse the transaction. The transaction does not enter the
   * mempool.
   */
  async check(transaction: Uint8Array): Promise<string> {
    return (await askCometbft(this.calls.target, 'check_tx', { tx: transaction.toBase64() })).log
  }

  /** Returns the protobuf schema, and reads the registered types of each interface. */
  async reflection(): Promise<Reflection> {
    const names = valuesAt(await this.ask(`${INTERFACES}.ListAllInterfaces`), 'interface_names').map(String)
    const implementations = new Map<string, string[]>()
    // The application lists them in the random order of a Go map, which would make the same seed give different drafts.
    for (const name of names.toSorted().slice(0, MAX_INTERFACES)) {
      const answer = await this.ask(`${INTERFACES}.ListImplementations`, { interface_name: name })
      const types = valuesAt(answer, 'implementation_message_names').map(type => String(type).replace(/^\//, ''))
      implementations.set(name, types.toSorted())
    }
    return { schema: this.codec.schema, implementations }
  }

  /** Returns the last block that the application has executed. */
  async head(): Promise<{ height: number; timeMs: number }> {
    const { target } = this.calls
    const { last_block_height: height } = (await askCometbft(target, 'abci_info')).response
    const range = { minHeight: String(height), maxHeight: String(height) }
    const [meta] = height ? (await askCometbft(target, 'blockchain', range)).block_metas : []
    if (!meta) throw new Error('the application has no block yet')
    return { height: meta.header.height, timeMs: meta.header.time }
  }
}
