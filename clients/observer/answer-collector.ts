// Collects what one process of a client says about blocks, so that the runner can compare the answers of all nodes (ADR
// 13). The answers come from a *survey*, which asks a fixed set of questions about one block, and from all other
// JSON-RPC calls of Trellis. Each answer is split into named *parts*. Collecting stops when no runner asks any more.

import { hash as digest, randomUUID } from 'node:crypto'
import { statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import {
  type CollectedAnswer,
  MAX_ANSWER_CHARS,
  NULL_ANSWER,
  type SurveyQuestion,
  type SurveyRequest,
  type SurveyResult,
} from '../../api/observing/answers.ts'
import type { BlockRef } from '../../api/observing/observation.ts'
import { hashKey } from '../../api/values/hash.ts'
import type { BlockSurvey, CallListener, ComparedPart, RpcCall } from './api-survey.ts'
import type { ChainApi } from './chain-api.ts'
import type { ClientWatch } from './client-watch.ts'
import type { ObservedClient } from './observed-node.ts'
import { servedBlocks } from './served-blocks.ts'

/** The collector stops when no runner has called for this time. */
const WANTED_MS = 60_000
/** A call begins no further block after this time, so that it ends within the runner's limit. */
const SURVEY_MS = 2_000
/**
 * Each call of the runner grants room for `maxChars` characters of answers. Unused room is saved up to this size, for
 * the many lookups after a heal. A response of the sidecar must be able to hold three times as much.
 */
const SAVED_CHARS = 3 * 1_024 * 1_024
/**
 * An answer that names only a height is accepted if that height is this far below the head. If a reorg goes that deep,
 * the observer sees it, and the judge compares nothing at a height that had two blocks.
 */
const DEEP_BLOCKS = 5
const SCRIPT = /\.([cm]?[jt]s|py|rb|sh)$/

export interface AnswerCollectorParts {
  readonly client: Pick<ObservedClient, 'finality' | 'command'>
  readonly api: () => Pick<ChainApi, 'surveys' | 'blocks' | 'reread'>
  readonly watch: () => Pick<ClientWatch, 'head' | 'finalized' | 'recent' | 'version'>
}

/**
 * The block that is being asked about. The answers about its height count only if the node still has the block
 * afterwards.
 */
interface OpenBlock extends BlockRef {
  readonly answers: CollectedAnswer[]
}

/** This is what was known when a request began. */
interface Moment {
  readonly open: OpenBlock | undefined
  readonly finalHeight: number
  readonly headHeight: number
}

export class AnswerCollector {
  readonly #parts: AnswerCollectorParts
  readonly #id = randomUUID()
  #answers: CollectedAnswer[] = []
  #omitted = 0
  #roomChars = 0
  #wantedUntil = 0
  #open: OpenBlock | undefined
  #programs: string | undefined

  constructor(parts: AnswerCollectorParts) {
    this.#parts = parts
  }

  /** This listener gets every JSON-RPC call to the client, and collects the parts of its result. */
  readonly onCall: CallListener = call => {
    if (Date.now() > this.#wantedUntil) return undefined
    const { api } = this.#parts
    const moment = this.#currentMoment()
    return result => {
      if (result === null || result === undefined) return
      try {
        for (const source of api().surveys ?? [])
          for (const part of source.partsOf?.(call, result, moment.headHeight) ?? [])
            this.#add(`${call.method}${part.variant ?? ''}`, () => requestText(call), part, moment)
      } catch {
        // The reader that made the call reports a result that is not standard.
      }
    }
  }

  /** Asks about the blocks of these heights, and returns all answers since the last call; null if the API has none. */
  async survey({ heights, maxChars }: SurveyRequest): Promise<SurveyResult | null> {
    if (!this.#parts.api().surveys?.length) return null
    const start = Date.now()
    this.#wantedUntil = start + WANTED_MS
    this.#roomChars = Math.min(SAVED_CHARS, Math.max(0, this.#roomChars) + maxChars)
    const blocks: SurveyResult['blocks'] = []
    for (const height of heights) {
      if (this.#open || Date.now() - start > SURVEY_MS) break
      const questions = await this.#askAbout(height)
      if (questions) blocks.push({ height, questions })
    }
    const result = { build: this.#buildName(), blocks, answers: this.#answers, omitted: this.#omitted }
    this.#answers = []
    this.#omitted = 0
    return result
  }

  /**
   * Asks about the block at a height, and returns the questions. Returns undefined unless the node had the same block
   * there before and after them.
   */
  async #askAbout(height: number): Promise<SurveyQuestion[] | undefined> {
    const hash = await this.#hashAt(height)
    if (hash === undefined || this.#open) return undefined
    const open: OpenBlock = { hash, height, answers: [] }
    this.#open = open
    const questions: SurveyQuestion[] = []
    const survey: BlockSurvey = {
      async ask(question, send) {
        try {
          const result = await send()
          if (result === null || result === undefined) throw new Error(NULL_ANSWER)
          questions.push(question)
          return result
        } catch (error) {
          questions.push({ ...question, error: (error as Error).message })
          return undefined
        }
      },
      add: (kind, request, part) => this.#add(kind, () => request, part, { ...this.#currentMoment(), open }),
    }
    const sources = this.#parts.api().surveys ?? []
    // A survey throws if it cannot derive its next question from a malformed answer. That question is left out.
    await Promise.allSettled(sources.map(source => source.survey({ hash, height }, survey)))
    this.#open = undefined
    if ((await this.#hashAt(height)) !== hash) return undefined
    this.#answers = this.#answers.concat(open.answers)
    return questions
  }

  /**
   * Returns the hash of the node's block at a height below its head. Higher blocks are not asked for, because a client
   * may answer for its head instead.
   */
  async #hashAt(height: number): Promise<string | undefined> {
    const { api, watch } = this.#parts
    if (height >= (watch().head?.height ?? 0)) return undefined
    const final = this.#finalHashAt(height, this.#currentMoment())
    return final ?? (await servedBlocks(api(), height, height).catch(() => []))[0]?.hash
  }

  /** Returns the hash at a height if that block is final and among the recent ones. */
  #finalHashAt(height: number, { finalHeight }: Moment): string | undefined {
    return height > finalHeight ? undefined : this.#parts.watch().recent.find(block => block.height === height)?.hash
  }

  #currentMoment(): Moment {
    const { finalized, head } = this.#parts.watch()
    return { open: this.#open, finalHeight: finalized?.height ?? 0, headHeight: head?.height ?? 0 }
  }

  /** Stores one part for the next response, unless its block is uncertain or the room for answers is used up. */
  #add(kind: string, request: () => string, part: ComparedPart, moment: Moment): void {
    const place = this.#placeOf(part, moment)
    if (!place) return
    // Answers about the open block may exceed the room, so that a flood of lookups cannot displace them.
    if (this.#roomChars <= (moment.open ? -SAVED_CHARS : 0)) return void this.#omitted++
    const whole = JSON.stringify(part.value) ?? 'null'
    const isLarge = whole.length > MAX_ANSWER_CHARS
    const json = isLarge ? JSON.stringify({ sha256: digest('sha256', whole) }) : whole
    // The name of a digest includes the build and the kind of request, so it is compared only where both are equal.
    // Two builds may write the same value differently, and their digests would not show that this is harmless.
    const named = isLarge ? `${part.name}, as ${this.#buildName()} gives it for ${kind}` : part.name
    const { open, ...subject } = place
    const answer = {
      name: named,
      ...subject,
      ...(part.isPerNode && { scope: this.#id }),
      kind,
      request: request(),
      json,
    }
    this.#roomChars -= answer.name.length + answer.request.length + json.length
    const list = open?.answers ?? this.#answers
    list.push(answer)
  }

  /**
   * Returns the block that a part is about, and the `open` block if the part must wait for its confirmation. A part
   * that names only a height counts if blocks are final immediately, or if that height is being asked about, final or
   * deep. Otherwise the block there may have changed, and the result is undefined.
   */
  #placeOf({ hash, height: named }: ComparedPart, moment: Moment) {
    // A faulty node may give any number.
    const height = named !== undefined && Number.isSafeInteger(named) && named > 0 ? named : undefined
    if (hash !== undefined) return { block: hashKey(`${hash}`), height, open: undefined }
    if (named === undefined) return { height, open: undefined }
    if (this.#parts.client.finality === 'instant') return height ? { height, open: undefined } : undefined
    const open = moment.open === this.#open && moment.open?.height === height ? moment.open : undefined
    const block = open?.hash ?? (height && this.#finalHashAt(height, moment))
    if (block) return { block: hashKey(block), height, open }
    return height && height + DEEP_BLOCKS <= moment.headHeight ? { height, open: undefined } : undefined
  }

  /**
   * Returns a name for the client's build. Builds may report the same version, so it includes the sizes of the program
   * and of its script.
   */
  #buildName(): string {
    const { client, watch } = this.#parts
    const [program = '', argument = ''] = client.command ?? []
    this.#programs ??= [program, SCRIPT.test(argument) ? argument : ''].flatMap(sizeOfFile).join('+')
    return [watch().version, this.#programs && `(${this.#programs} bytes)`].filter(Boolean).join(' ')
  }
}

const requestText = ({ method, params }: RpcCall): string => `${method} ${JSON.stringify(params)}`

function sizeOfFile(word: string): number[] {
  try {
    const stats = isAbsolute(word) ? statSync(word) : undefined
    return stats?.isFile() ? [stats.size] : []
  } catch {
    return []
  }
}
