// Reads the validators of a chain whose headers are *sealed*, which means signed, as with Clique, IBFT and QBFT
// (seals.ts). It also finds out which of them a node is (ADR 25).

import { z } from 'zod'
import { type EthereumRpc, unlessRefused, ZEROS } from './rpc.ts'
import { addressOfPublicKey, type BlockSeal, hasCliqueForm, isClique, readBftSeal, readCliqueSeal } from './seals.ts'

const MAX_VALIDATORS = 4_096
const addressSchema = z
  .string()
  .regex(/^0x[0-9a-f]{40}$/i)
  .transform(text => text.toLowerCase())
const nodeInfoSchema = z.object({ enode: z.string() })

/** These methods list the validators at a block hash. They are used for headers that list none. */
const listingMethods: Readonly<Record<BlockSeal['consensus'], readonly string[]>> = {
  Clique: ['clique_getSignersAtHash'],
  IBFT: ['istanbul_getValidatorsAtHash'],
  'IBFT 2.0': ['ibft_getValidatorsByBlockHash'],
  QBFT: ['qbft_getValidatorsByBlockHash', 'istanbul_getValidatorsAtHash'],
  PolyBFT: [],
}

/** A block as `eth_getBlockByNumber` gives it, with its numbers still in hex. */
export interface RawBlock {
  readonly hash: string
  readonly miner?: string | null | undefined
}

/**
 * Reads the validators from headers and from the API. All addresses are in lower case. Every method rejects when the
 * client does not answer.
 */
export class EthereumValidators {
  readonly #rpc: EthereumRpc
  /** The methods that the client lacks. */
  readonly #lacked = new Set<string>()
  #isClique: boolean | undefined

  constructor(rpc: EthereumRpc) {
    this.#rpc = rpc
  }

  /** Returns the seal of a block; undefined if it has none of a known form. */
  async sealOf(block: RawBlock): Promise<BlockSeal | undefined> {
    const seal = readBftSeal(block)
    if (seal || !hasCliqueForm(block)) return seal
    if (this.#isClique === undefined) {
      const [genesis, first] = await Promise.all([this.#blockAt('0x0'), this.#blockAt('0x1')])
      // Without block 1 there is no signature to check, so a genesis in the form of Clique is taken as Clique.
      if (!first) return genesis?.hash === block.hash ? readCliqueSeal(block) : undefined
      this.#isClique = isClique(genesis, first)
    }
    return this.#isClique ? readCliqueSeal(block) : undefined
  }

  /** Returns who has made a block, by its seal or else by its `miner`; undefined if it does not say. */
  async producerOf(block: RawBlock): Promise<string | undefined> {
    const seal = await this.sealOf(block)
    const producer = (seal ? seal.producer : block.miner?.toLowerCase()) ?? ''
    return ZEROS.test(producer) ? undefined : producer
  }

  /** Returns the validators at a block, from its header or else from the API; undefined if neither lists them. */
  async listAt(block: RawBlock): Promise<readonly string[] | undefined> {
    const seal = await this.sealOf(block)
    if (!seal) return undefined
    // Clique's headers list the signers only at checkpoints, so the API is always asked. Otherwise a node whose
    // checkpoint the observer has missed would seem to keep an old set.
    return seal.consensus !== 'Clique' && seal.validators.length > 0 ? seal.validators : await this.listAfter(block)
  }

  /**
   * Returns the validators that the API lists for a block. Unlike its header, they may include the change that its vote
   * has decided.
   */
  async listAfter(block: RawBlock): Promise<readonly string[] | undefined> {
    const seal = await this.sealOf(block)
    for (const method of seal ? listingMethods[seal.consensus] : []) {
      const listed = await this.#askIfServed(z.array(addressSchema).max(MAX_VALIDATORS), method, block.hash)
      if (listed?.length) return listed
    }
    return undefined
  }

  /** Returns the validators at a block, or else the signers in the genesis of a Clique chain. */
  async listAtOrBefore(block: RawBlock): Promise<readonly string[] | undefined> {
    const listed = await this.listAt(block)
    if (listed || (await this.sealOf(block))?.consensus !== 'Clique') return listed
    return readCliqueSeal(await this.#blockAt('0x0'))?.validators
  }

  /**
   * Returns the address with which the node signs, as far as its API shows it, and whether that is a validator at this
   * block. `fromFile` is the address in its key file, which takes precedence over the API.
   */
  async identify(block: RawBlock, fromFile?: string): Promise<{ address: string; isValidator?: boolean } | undefined> {
    const seal = await this.sealOf(block)
    const current = await this.listAt(block)
    if (fromFile) return { address: fromFile, ...(current && { isValidator: current.includes(fromFile) }) }
    if (!seal) return undefined
    const nodeAddress = await this.#nodeAddress()
    if (seal.consensus !== 'Clique')
      return nodeAddress && current ? { address: nodeAddress, isValidator: current.includes(nodeAddress) } : undefined
    // Besu seals with the key of the node, and geth with its coinbase. Other clients may not show their key at all.
    const isMining = await this.#askIfServed(z.boolean(), 'eth_mining')
    const coinbase = isMining ? await this.#askIfServed(addressSchema, 'eth_coinbase') : undefined
    const address = (await this.listAtOrBefore(block))?.find(signer => signer === nodeAddress || signer === coinbase)
    return address ? { address, isValidator: true } : undefined
  }

  /** Returns the address of the key with which the node meets its peers. */
  async #nodeAddress(): Promise<string | undefined> {
    const named = await this.#askIfServed(addressSchema, 'istanbul_nodeAddress')
    if (named) return named
    const enode =
      (await this.#askIfServed(nodeInfoSchema, 'admin_nodeInfo'))?.enode ??
      (await this.#askIfServed(z.string(), 'net_enode'))
    const [, key] = /^enode:\/\/([0-9a-f]{128})@/.exec(enode ?? '') ?? []
    return key && addressOfPublicKey(Uint8Array.fromHex(key))
  }

  async #blockAt(number: string): Promise<RawBlock | undefined> {
    const schema = z.looseObject({ hash: z.string() }).nullable()
    return (await unlessRefused(this.#rpc.ask(schema, 'eth_getBlockByNumber', number, false))) ?? undefined
  }

  /**
   * Calls a method, and returns undefined for an error or an answer of another form. A method that the client lacks is
   * not called again.
   */
  async #askIfServed<Value>(
    schema: z.ZodType<Value>,
    method: string,
    ...params: unknown[]
  ): Promise<Value | undefined> {
    if (this.#lacked.has(method)) return undefined
    const answer = this.#rpc.ask(z.unknown(), method, ...params).catch((error: Error) => {
      // `callRpc` begins the message for an unknown method with its name.
      if (error.message.startsWith(`${method}: `)) this.#lacked.add(method)
      throw error
    })
    return schema.safeParse(await unlessRefused(answer)).data
  }
}
