// One WebSocket of the page: answers its requests, and forwards the events of a feed once it asks for them.

import type { WebSocket } from 'ws'
import { z } from 'zod'
import { InputError } from '../../api/parsing/errors.ts'
import { connectRpc, type RpcConnection } from '../../foundation/rpc/connection.ts'
import { webSocketChannel } from '../../foundation/rpc/web-channels.ts'
import { plain } from '../../foundation/text/theme.ts'
import type { Driver, ExperimentControl } from '../../sdk/driver.ts'
import { UsageError } from '../../sdk/errors.ts'
import type { NodeRow } from '../../sdk/model/node-rows.ts'
import type { Feed } from '../../sdk/watch/feed.ts'
import {
  type PageAnswers,
  type PageListener,
  type PageRequest,
  pageRequestSchema,
} from '../../sdk/watch/page-messages.ts'
import type { PageTransport } from '../../sdk/watch/page-transport.ts'
import { type FeedEvent, PAGE_BLOCKS } from '../../sdk/watch/picture.ts'
import { logCells } from '../../tui/model/log-cells.ts'
import { explainError } from '../errors.ts'
import { startUploaded } from './uploaded-experiment.ts'

const MAX_REQUESTS = 64
const READ_TIMEOUT_MS = 15_000
/** Unsent bytes above which events are dropped; the next picture is complete. */
const SLOW_BYTES = 2 * 1024 * 1024

export interface ServedTestnet {
  readonly place: Driver
  readonly testnet: string
  readonly readonly: boolean
  readonly transport: PageTransport
}

export class PageSession {
  readonly #socket: WebSocket
  readonly #page: RpcConnection<PageListener>
  readonly #served: ServedTestnet
  readonly #closed = new AbortController()
  readonly #linked: Set<string>
  #feed: Feed | undefined
  /** The nodes of the latest picture. The page names nodes, never addresses. */
  #nodes: readonly NodeRow[] = []

  /** `reports`: as in the greeting. The keys of the testnets to which the page links are added to `linked`. */
  constructor(socket: WebSocket, served: ServedTestnet, reports: string, linked: Set<string>) {
    this.#linked = linked
    this.#socket = socket
    this.#served = served
    const ask = (request: unknown) =>
      Promise.try(() => this.#answer(pageRequestSchema.parse(request))).catch(error => {
        throw new Error(reasonOf(error))
      })
    this.#page = connectRpc(webSocketChannel(socket), { ask }, { maxCalls: MAX_REQUESTS })
    socket.on('error', () => socket.terminate())
    socket.on('close', () => {
      this.#closed.abort()
      this.#feed?.close()
    })
    const { transport, place, testnet, readonly } = served
    this.#page.notify('greet', { transport, place: place.place, testnet, readonly, reports })
  }

  async #answer(request: PageRequest): Promise<PageAnswers[keyof PageAnswers]> {
    const { place, testnet, transport } = this.#served
    const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(READ_TIMEOUT_MS)])
    switch (request.kind) {
      case 'setFocus':
        this.#feed ??= place.feed(event => this.#forward(event))
        this.#feed.setFocus({ testnet, node: request.node, blocks: PAGE_BLOCKS })
        return null
      case 'library':
        return await this.#control().library(testnet)
      case 'genesis':
        return (await place.genesis(testnet, signal)) ?? null
      case 'peers': {
        const peers = await place.peers(testnet, this.#node(request.node), signal)
        const known = new Set(peers.flatMap(({ id, name }) => [id, name]).filter(Boolean))
        return this.#nodes.filter(({ name, peerId }) => known.has(name) || known.has(peerId)).map(({ name }) => name)
      }
      case 'listen':
        if (transport === 'relay' || !place.browsers) throw new Error('this page reaches nodes through the relay')
        return await place.browsers.listen(testnet, this.#node(request.node).name, transport, signal)
      case 'read':
        return await place.read(this.#node(request.node), request.path, signal)
      case 'start': {
        const control = this.#control()
        const entry = (await control.library(testnet)).find(({ name }) => name === request.experiment)
        if (!entry) throw new Error(`the library has no experiment ${request.experiment} that fits this testnet`)
        return await control.start(testnet, entry.file)
      }
      case 'start-file':
        return await startUploaded(this.#control(), testnet, request)
      case 'abort':
        return await this.#control().abort(testnet, request.experiment)
    }
  }

  #node(name: string): NodeRow {
    const node = this.#nodes.find(each => each.name === name)
    if (!node) throw new Error(`there is no node ${name}`)
    return node
  }

  #control(): ExperimentControl {
    if (this.#served.readonly) throw new Error('the page was opened with --readonly')
    return this.#served.place.control
  }

  #forward(event: FeedEvent): void {
    if (event.kind === 'testnet') this.#nodes = event.picture.nodes
    if (event.kind === 'testnet') for (const key of event.picture.linked ?? []) this.#linked.add(key)
    // The token is for one testnet and those that belong to it: the list of the others is not sent.
    if (event.kind === 'testnets' || this.#socket.bufferedAmount > SLOW_BYTES) return
    const shown =
      event.kind === 'detail' ? { ...event, detail: { ...event.detail, log: event.detail.log.map(readable) } } : event
    this.#page.notify('show', shown)
  }
}

/** A line of a log as the dashboard shows it. */
const readable = (line: string): string =>
  logCells(line)
    .map(({ text }) => text)
    .join('')
    .trim()

function reasonOf(error: Error): string {
  if (error instanceof z.ZodError) return z.prettifyError(error)
  return error instanceof InputError || error instanceof UsageError ? explainError(error, plain).text : error.message
}
