// Defines the calls on the WebSocket between the browser page and the command `trellis open`, which serves it. The page
// imports only the types.
import { z } from 'zod'
import type { Genesis } from '../../api/configs/node-config.ts'
import { MAX_INPUT_CHARS } from '../../api/parsing/parse.ts'
import type { NodeResponse } from '../driver.ts'
import type { PageTransport } from './page-transport.ts'
import type { FeedEvent, LibraryEntry } from './picture.ts'

const name = z.string().regex(/^[a-z0-9][-a-z0-9.]{0,252}$/)
/** The page may read only these paths of a node. */
const path = z
  .string()
  .max(8_192)
  .regex(/^\/v1\/(blocks|accounts|transactions|sync\/[a-z]+)\/[0-9a-f]+$/)

export const pageRequestSchema = z.discriminatedUnion('kind', [
  /** Starts the feed, or selects another node. */
  z.object({ kind: z.literal('setFocus'), node: name.optional() }),
  z.object({ kind: z.literal('library') }),
  z.object({ kind: z.literal('genesis') }),
  z.object({ kind: z.literal('peers'), node: name }),
  /** Makes the node accept browsers. */
  z.object({ kind: z.literal('listen'), node: name }),
  z.object({ kind: z.literal('read'), node: name, path }),
  /** Starts an experiment of the library. */
  z.object({ kind: z.literal('start'), experiment: name }),
  z.object({ kind: z.literal('start-file'), name: z.string().max(255), text: z.string().max(MAX_INPUT_CHARS) }),
  z.object({ kind: z.literal('abort'), experiment: name }),
])
export type PageRequest = z.infer<typeof pageRequestSchema>

/** Gives the answer to each kind of request. Unless noted otherwise, a string is a sentence for the user. */
export interface PageAnswers {
  readonly setFocus: null
  readonly library: readonly LibraryEntry[]
  readonly genesis: Genesis | null
  /** These are the names of the peers that are nodes of the testnet. */
  readonly peers: readonly string[]
  /** This is the address to dial. */
  readonly listen: string
  readonly read: NodeResponse
  readonly start: string
  readonly 'start-file': string
  readonly abort: string
}

/** The first message of a connection. */
export interface PageGreeting {
  readonly transport: PageTransport
  readonly place: string
  readonly testnet: string
  readonly readonly: boolean
  /** The command serves the report of an experiment at this path followed by the experiment's name. */
  readonly reports: string
}

/** The calls that the command serves. `ask` rejects with a sentence for the user. */
export interface CommandCalls {
  ask<Request extends PageRequest>(request: Request): Promise<PageAnswers[Request['kind']]>
}

export interface PageListener {
  greet(greeting: PageGreeting): void
  show(event: FeedEvent): void
}
