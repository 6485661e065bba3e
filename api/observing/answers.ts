// A client's whole answers about blocks, in the same form for every chain (ADR 13). A sidecar collects them, the runner
// compares them, and the record keeps those that differ. A survey is the call in which the runner has a sidecar ask its
// client about some blocks, and fetches the collected answers.
// A *question* is one request about a block, such as that for its receipts.

import { z } from 'zod'
import { truncated } from '../../foundation/text/truncated.ts'

/** A larger part of an answer is compared by its digest. */
export const MAX_ANSWER_CHARS = 256 * 1_024
export const MAX_SURVEYED_BLOCKS = 16
export const MAX_ANSWER_CHECKS = 100_000
const MAX_LISTED = 20_000
const MAX_LINE_CHARS = 512

const line = z.string().overwrite(all => truncated(all, MAX_LINE_CHARS))
const count = z.int().min(0)

/** What a part of an answer is about. All answers with the same subject must be equal. */
const subject = {
  /** The subject in words, such as `the receipt of 0x12ab…`. */
  name: line,
  /** The hash of the block. It is absent where its height or the name identifies the subject. */
  block: line.optional(),
  height: count.optional(),
}

const content = {
  /** The kind of request, such as `eth_getBlockReceipts`. Different kinds may write the same subject differently. */
  kind: line,
  /** The request with its parameters, so that a user can repeat it. */
  request: line,
  json: z.string().max(MAX_ANSWER_CHARS),
}

const questionSchema = z.object({
  kind: line,
  /** Whether a node keeps the answer for as long as the block. It may drop a state or an index earlier. */
  isKept: z.boolean(),
  /** The question finds a transaction by its id, which a node promises only within `promises.indexDepth`. */
  isById: z.literal(true).optional(),
  /** The Testnet lists this question, so the verdict has a gap if no node answers it. */
  isListed: z.literal(true).optional(),
  /** The error is absent if the node has answered. */
  error: line.optional(),
})

export const surveyRequestSchema = z.object({
  /** The blocks to ask about, by their heights on the node's chain. */
  heights: z.array(count).max(MAX_SURVEYED_BLOCKS),
  /** The most characters of answers that the node may collect after each call. */
  maxChars: count,
})

export const surveyResultSchema = z.object({
  /** This text is the same for nodes that run the same program. */
  build: line,
  /** The surveyed blocks. Those that the node lacked, or replaced during the survey, are left out. */
  blocks: z
    .array(z.object({ height: count, questions: z.array(questionSchema).max(MAX_LISTED) }))
    .max(MAX_SURVEYED_BLOCKS),
  /** All that the node has said about blocks since the last call, to any part of Trellis. */
  answers: z.array(
    z.object({
      ...subject,
      ...content,
      /** An answer with a scope is compared only with answers of the same scope. */
      scope: line.optional(),
    }),
  ),
  /** The number of answers for which there was no room. */
  omitted: count,
})

/** One node's answer. `at` is when the runner received it, in milliseconds on the clock of the record. */
const givenSchema = z.object({ ...content, node: line, build: line, at: z.number() })

/** What the runner has learned from one call. */
export const answerCheckSchema = z.object({
  node: line,
  build: line,
  start: z.number(),
  end: z.number(),
  /** The number of blocks that the node was asked about. */
  blocks: count,
  /**
   * The number of answers that agreed with an earlier one, that did not, and that were not compared for lack of room.
   */
  agreed: count,
  differed: count.optional(),
  omitted: count.optional(),
  /** The node has restarted, and more of its old blocks are still to be asked about. */
  isReviewing: z.literal(true).optional(),
  /** Why the node could not be asked about any block in the whole run. */
  problem: line.optional(),
  /** Examples of each sort of difference, also of those that are allowed. */
  differences: z
    .array(z.object({ ...subject, first: givenSchema, second: givenSchema }))
    .max(MAX_LISTED)
    .optional(),
  /**
   * The outcomes of questions, without those that show nothing new. `depth` counts the blocks above the one in
   * question.
   */
  tries: z
    .array(questionSchema.extend({ height: count, depth: count, isRepeated: z.boolean() }))
    .max(MAX_LISTED)
    .optional(),
})

/** This text stands for the error of a client that answers null for data that it lacks. */
export const NULL_ANSWER = 'it answered null'

const notKeptPatterns = [
  /method.*not (found|exist|allowed)|(no such|unknown) method|unsupported|not (support|implement)/i,
  /disabled|not (enabled|persist)|txindex/i,
  /prun|histor|missing trie node|failed to load state|out ?of ?range|no longer|(?<!service )unavailable|not available/i,
]

/** Returns whether an error says that the node lacks this method, is set up without this data, or has dropped it. */
export function saysNotKept(error: string): boolean {
  // The text of a crash may have the same words, such as "index out of range".
  if (/panic|runtime error/i.test(error)) return false
  return error === NULL_ANSWER || notKeptPatterns.some(pattern => pattern.test(error))
}

export type SurveyRequest = z.infer<typeof surveyRequestSchema>
export type SurveyResult = z.infer<typeof surveyResultSchema>
export type SurveyQuestion = z.infer<typeof questionSchema>
export type CollectedAnswer = SurveyResult['answers'][number]
export type GivenAnswer = z.infer<typeof givenSchema>
export type AnswerCheck = z.infer<typeof answerCheckSchema>
export type AnswerPair = NonNullable<AnswerCheck['differences']>[number]
export type QuestionTry = NonNullable<AnswerCheck['tries']>[number]
