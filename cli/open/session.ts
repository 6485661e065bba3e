// Handles one WebSocket of the browser page of `trellis open`. It answers the page's requests, and forwards the events
// of the live feed once the page asks for them. A *picture* is the feed's snapshot of a testnet.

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
/**
 * Events are dropped while more bytes than this are unsent. That is safe, because each picture of the testnet is
 * complete.
 */
const MAX_UNSENT_BYTES = 2 * 1024 * 1024

export interface ServedTestnet {
  readonly driver: Driver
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
  /** These are the nodes of the latest picture. The page may name only nodes, and never addresses. */
  #nodes: readonly NodeRow[] = []

  /**
   * `reports` is the path below which the testnet's reports are served. The session adds to `linked` the keys of the
   * testnets to which the page links, so that the server admits sockets for them.
   */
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
    const { transport, driver, testnet, readonly } = served
    this.#page.notify('greet', { transport, place: driver.place, testnet, readonly, reports })
  }

  async #answer(request: PageRequest): Promise<PageAnswers[keyof PageAnswers]> {
    const { driver, testnet, transport } = this.#served
    const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(READ_TIMEOUT_MS)])
    switch (request.kind) {
      case 'setFocus':
        this.#feed ??= driver.feed(event => this.#forward(event))
        this.#feed.setFocus({ testnet, node: request.node, blocks: PAGE_BLOCKS })
        return null
      case 'library':
        return await this.#requireControl().library(testnet)
      case 'genesis':
        return (await driver.genesis(testnet, signal)) ?? null
      case 'peers': {
        const peers = await driver.peers(testnet, this.#requireNode(request.node), signal)
        const known = new Set(peers.flatMap(({ id, name }) => [id, name]).filter(Boolean))
        return this.#nodes.filter(({ name, peerId }) => known.has(name) || known.has(peerId)).map(({ name }) => name)
      }
      case 'listen':
        if (transport === 'relay' || !driver.browsers) throw new Error('this page reaches nodes through the relay')
        return await driver.browsers.listen(testnet, this.#requireNode(request.node).name, transport, signal)
      case 'read':
        return await driver.read(this.#requireNode(request.node), request.path, signal)
      case 'start': {
        const control = this.#requireControl()
        const entry = (await control.library(testnet)).find(({ name }) => name === request.experiment)
        if (!entry) throw new Error(`the library has no experiment ${request.experiment} that fits this testnet`)
        return await control.start(testnet, entry.file)
      }
      case 'start-file':
        return await startUploaded(this.#requireControl(), testnet, request)
      case 'abort':
        return await this.#requireControl().abort(testnet, request.experiment)
    }
  }

  #requireNode(name: string): NodeRow {
    const node = this.#nodes.find(each => each.name === name)
    if (!node) throw new Error(`there is no node ${name}`)
    return node
  }

  #requireControl(): ExperimentControl {
    if (this.#served.readonly) throw new Error('the page was opened with --readonly')
    return this.#served.driver.control
  }

  /** Sends an event of the feed to the page, and notes which nodes and linked testnets the page may now ask for. */
  #forward(event: FeedEvent): void {
    if (event.kind === 'testnet') {
      this.#nodes = event.picture.nodes
      for (const key of event.picture.linked ?? []) this.#linked.add(key)
    }
    // The token covers only one testnet and those linked to it, so the list of all testnets is not sent.
    if (event.kind === 'testnets' || this.#socket.bufferedAmount > MAX_UNSENT_BYTES) return
    const shown =
      event.kind === 'detail' ? { ...event, detail: { ...event.detail, log: event.detail.log.map(readable) } } : event
    this.#page.notify('show', shown)
  }
}

/** Formats a log line as the dashboard shows it. */
const readable = (line: string): string =>
  logCells(line)
    .map(({ text }) => text)
    .join('')
    .trim()

function reasonOf(error: Error): string {
  if (error instanceof z.ZodError) return z.prettifyError(error)
  return error instanceof InputError || error instanceof UsageError ? explainError(error, plain).text : error.message
}
