// Sends transactions for the operators of validators. The chain's own program signs, because only it knows the type of
// their keys.

import { createHash } from 'node:crypto'
import { z } from 'zod'
import { DEVELOPER_MNEMONIC } from '../../api/access.ts'
import { REFUSED_FOR_NOW } from '../../api/control/governance.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { askCometbft } from '../cometbft/rpc.ts'
import { commandRunner } from '../generic/exec-commands.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { requiredFee } from './fee.ts'
import type { ChainFacts } from './preset/accounts.ts'

const COMMAND_WITHIN_MS = 12_000
/**
 * These refusals are temporary. They are the codes for a bad signature (which a restarted node gives until its next
 * block), a full mempool and a wrong sequence.
 */
const PASSING_REFUSALS = [4, 20, 32]

const sentSchema = z.object({ code: z.int(), txhash: z.string(), raw_log: z.string() })

/** Returns the transport that the query clients of cosmjs-types take. */
export const queryTransport = (target: ApiTarget) => ({
  async request(service: string, method: string, data: Uint8Array): Promise<Uint8Array> {
    const { response } = await askCometbft(target, 'abci_query', { path: `/${service}/${method}`, data: data.toHex() })
    if (response.code === 0) return response.value ?? new Uint8Array()
    throw new Error(`the chain does not answer the query ${service}/${method}: ${response.log}`)
  },
})

/** Uses the keyring of a node, in which the key of each operator has the name of its validator's node. */
export class Operators {
  readonly #parts: ChainApiParts
  readonly #target: ApiTarget
  readonly #facts: ChainFacts
  /**
   * The flags for the fee. Once a refusal has named the required fee, later transactions pay it from their first try. A
   * second try would start the program again, and a vote could miss the voting period.
   */
  #fee: readonly string[]

  constructor(parts: ChainApiParts, target: ApiTarget, facts: ChainFacts) {
    this.#parts = parts
    this.#target = target
    this.#facts = facts
    this.#fee = facts.gasPrice ? ['--gas-prices', facts.gasPrice] : []
  }

  /** Runs the chain's program with the keyring, and resolves with what it prints. */
  run(words: readonly string[], input?: string): Promise<string> {
    const { client, dataDir } = this.#parts.config
    const command = [
      required(client.command?.[0], "the chain's program"),
      ...words,
      '--home',
      dataDir,
      '--keyring-backend',
      'test',
    ]
    return commandRunner(this.#parts, COMMAND_WITHIN_MS)(command, input)
  }

  /**
   * Returns the address of the node's operator, and adds its key if the keyring lacks it. A new key follows from the
   * node's name, so every keyring gets the same one.
   */
  async accountOf(node: string): Promise<string> {
    const show = async () => (await this.run(['keys', 'show', node, '--address'])).trim()
    const known = await show().catch(() => undefined)
    if (known) return known
    const index = createHash('sha256').update(node).digest().readUInt32BE() >>> 1
    const path = ['--account', '2', '--index', String(index)]
    await this.run(['keys', 'add', node, '--recover', ...path], `${DEVELOPER_MNEMONIC}\n`)
    return await show()
  }

  /**
   * Runs `tx` with these words and the key of an operator, and returns the id of the transaction once the pool has it.
   */
  async send(from: string, words: readonly string[]): Promise<string> {
    const first = await this.#sendOnce(from, words)
    const demandedFee = first.code === 0 ? undefined : requiredFee(first.raw_log, this.#facts.denoms)
    if (demandedFee) this.#fee = ['--fees', `${demandedFee.amount}${demandedFee.denom}`]
    const { code, txhash, raw_log } = demandedFee ? await this.#sendOnce(from, words) : first
    if (code === 0) return txhash
    const refusal = `the application answered code ${code}: ${raw_log}`
    throw new Error(PASSING_REFUSALS.includes(code) ? `${REFUSED_FOR_NOW}: ${refusal}` : refusal)
  }

  async #sendOnce(from: string, words: readonly string[]) {
    const place = ['--chain-id', this.#facts.chainId, '--node', this.#target.url.replace(/^http/, 'tcp')]
    const manner = ['--broadcast-mode', 'sync', '--output', 'json', '--yes']
    const printed = await this.run(['tx', ...words, '--from', from, ...this.#fee, ...place, ...manner])
    const sent = sentSchema.safeParse(tryParseJson(printed.slice(printed.indexOf('{')))).data
    if (!sent) throw new Error(`\`tx ${words[0]} ${words[1]}\` printed no result: ${printed.slice(0, 200)}`)
    return sent
  }
}
