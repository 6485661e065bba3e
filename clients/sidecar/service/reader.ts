// Reads the progress of a *service*, a program beside the chain such as an indexer, and compares its data with that of
// a node. It judges nothing.

import type { ServiceConfig, SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { MAX_STATUS_BYTES, readNodeStatus } from '../../../api/observing/read-node.ts'
import {
  isPinned,
  MAX_READING_CHARS,
  progressFields,
  type ReadingFailure,
  type ServiceReading,
} from '../../../api/testnet/service.ts'
import { hashKey, MAX_HASH_CHARS } from '../../../api/values/hash.ts'
import { parseExactJson } from '../../../foundation/json/exact-json.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { requestText } from '../../../foundation/net/http-request.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import { type CheckedServer, requestsTo, requestValue } from '../../checks/user-requests.ts'
import { requestErrorText } from '../../generic/api-requests.ts'
import { commandRunner } from '../../generic/exec-commands.ts'
import { wrongExpression } from '../../generic/expressions.ts'
import { wholeNumberOf } from '../../generic/mapped-api.ts'
import type { ChainApiParts } from '../../observer/chain-api.ts'
import { ContractError } from '../../observer/contract-error.ts'
import { shownJson } from '../../observer/json-request.ts'
import { QUERY_WITHIN_MS } from '../../observer/query-limit.ts'
import { compareAnswers } from './difference.ts'

type UsedNode = ServiceConfig['uses'][number]
type Progress = NonNullable<ServiceReading['progress']>
type Side = ReadingFailure['side']

/** Carries the failure of one side to the reading. */
class SideError extends Error {
  readonly failure: ReadingFailure
  constructor(side: Side, field: string, error: unknown) {
    const said = requestErrorText(error)
    const message = truncated(said.startsWith(field) ? said : `${field}: ${said}`, MAX_READING_CHARS)
    super(message)
    this.failure = { side, message, ...(error instanceof ContractError && { isMistake: true }) }
  }
}

const onSide = <T>(side: Side, field: string, answer: Promise<T>): Promise<T> =>
  answer.catch(error => Promise.reject(new SideError(side, field, error)))

export class ServiceReader {
  readonly #config: SidecarConfig
  readonly #settings: Pick<ServiceConfig, 'progress' | 'compare'>
  readonly #server: CheckedServer
  readonly #run: ReturnType<typeof commandRunner>

  constructor(
    parts: Pick<ChainApiParts, 'node'> & { readonly config: SidecarConfig },
    settings: Pick<ServiceConfig, 'progress' | 'compare'>,
  ) {
    this.#config = parts.config
    this.#settings = settings
    this.#server = { url: `http://${parts.config.client.host}:${parts.config.client.api}` }
    this.#run = commandRunner(parts)
  }

  /** Returns why `progress` gives no answer; undefined when it does, or the service has none. It asks no node. */
  whyNoProgress(): Promise<string | undefined> {
    return onSide('service', 'progress', this.#readProgress()).then(
      () => undefined,
      (error: Error) => error.message,
    )
  }

  /** Reads the service. Without a node it reads only the progress, and sends nothing over the links of the service. */
  async read(node: UsedNode | undefined): Promise<ServiceReading> {
    const reading: ServiceReading = {}
    const failureOf = (error: unknown): ReadingFailure => {
      if (error instanceof SideError) return error.failure
      throw error
    }
    try {
      const { hash, height, pending } = await onSide('service', 'progress', this.#readProgress())
      const found =
        hash === undefined || !node ? height : await onSide('node', 'progress', this.#heightOnChain(node, hash, height))
      if (this.#settings.progress) reading.progress = { height: found, hash, pending }
    } catch (error) {
      reading.progressFailure = failureOf(error)
    }
    const { compare } = this.#settings
    const height = reading.progress?.height
    if (!node || !compare || (isPinned(compare) && height === undefined)) return reading
    try {
      const variables = height === undefined ? {} : { height }
      const ask = (side: Side, to: CheckedServer) =>
        onSide(side, `compare.${side}`, requestValue(to, `compare.${side}`, compare[side], { variables }))
      // The node is asked last, so that it has everything that the service can know of.
      const ofService = await ask('service', this.#server)
      const ofNode = await ask('node', serverOf(node))
      reading.comparison = { ...compareAnswers(ofService, ofNode), isPinned: isPinned({ node: compare.node }) }
    } catch (error) {
      reading.compareFailure = failureOf(error)
    }
    return reading
  }

  /**
   * Runs the command or sends the request of `progress`, and returns the `height`, `hash` and `pending` that it gives.
   */
  async #readProgress(): Promise<Progress> {
    const { progress } = this.#settings
    if (!progress) return {}
    const printed = progress.command && (await this.#run(progress.command))
    const input =
      printed === undefined
        ? await requestValue(this.#server, 'progress', progress)
        : (tryParseJson(printed, parseExactJson) ?? printed.trim())
    const written = progressFields.filter(name => progress[name] !== undefined)
    const found: Record<string, unknown> = {}
    for (const name of written.length > 0 ? written : progressFields) {
      const evaluation = { field: `progress.${name}`, text: progress[name] ?? name, input, variables: {} }
      const value = (await requestsTo(this.#server, progress).evaluate(evaluation)) ?? undefined
      if (value === undefined && written.length === 0) continue
      const isHash = typeof value === 'string' && value.length <= MAX_HASH_CHARS
      if (name === 'hash') found[name] = isHash ? value : undefined
      else found[name] = wholeNumberOf(value)
      if (found[name] === undefined)
        throw wrongExpression(
          evaluation,
          `gave ${shownJson(value)}, not ${name === 'hash' ? 'a hash' : 'a whole number'}`,
        )
    }
    if (Object.keys(found).length > 0) return found
    const fix = 'write an expression for one of them'
    throw new ContractError(`progress: ${shownJson(input)} has no ${progressFields.join(', no ')}; ${fix}`, 'progress')
  }

  /**
   * Returns the height of a block on the node's chain. Without a height, only the latest blocks of most nodes
   * are found.
   */
  async #heightOnChain(node: UsedNode, hash: string, height: number | undefined): Promise<number | undefined> {
    const isSame = (block: unknown): boolean => hashKey(String(Object(block).hash)) === hashKey(hash)
    if (this.#config.genesis.execution) {
      // The blocks of an execution client have other hashes than those of its node.
      const call = (rpc: string, id: string) =>
        requestValue(serverOf(node), 'progress.hash', { rpc, params: [id, false] })
      const number = height ?? wholeNumberOf(Object(await call('eth_getBlockByHash', `0x${hashKey(hash)}`)).number)
      if (number === undefined) return undefined
      return isSame(await call('eth_getBlockByNumber', `0x${number.toString(16)}`)) ? number : undefined
    }
    const path = height === undefined ? '/status' : `/v1/blocks?from=${height}&limit=1`
    const { status, text } = await requestText(node.statusUrl + path, {
      withinMs: QUERY_WITHIN_MS,
      maxBytes: MAX_STATUS_BYTES,
    })
    if (status !== 200) throw new Error(`${node.name} answered HTTP ${status}`)
    if (height === undefined) return readNodeStatus(text).recent.find(isSame)?.height
    return isSame(Object(tryParseJson(text)).blocks?.[0]) ? height : undefined
  }
}

const serverOf = ({ endpoints }: UsedNode): CheckedServer => ({ url: endpoints.rpc ?? Object.values(endpoints)[0] })
