// Keeps the state of the page, and does all its I/O. A "picture" is the state of the whole testnet at one moment, as
// the command sends it.
import { type FeedEvent, PAGE_BLOCKS, type TestnetPicture } from '../../sdk/watch/picture.ts'
import { emptyWatchState, update, type WatchState, withFocus } from '../../sdk/watch/state.ts'
import type { PageSocket } from '../command/socket.ts'
import { LightHandle } from '../light/handle.ts'
import type { LightState } from '../light/messages.ts'
import { type ChainSample, evenSelection, nodesToAsk, withSample } from '../model/chains.ts'
import { type LookupResult, lookUp } from '../model/lookup.ts'

/** The links of only this many nodes are drawn. Each node takes a request, and more lines would hide the nodes. */
export const MAX_LINKED_NODES = 32
/** The page asks the nodes for their peers this often. */
const LINKS_MS = 1_500
/** Events come in bursts, which are drawn together. */
const REDRAW_MS = 100

export interface PageState {
  readonly dashboard: WatchState
  readonly history: readonly ChainSample[]
  /** This has the names of each node's peers. */
  readonly links: ReadonlyMap<string, readonly string[]>
  readonly light: LightState
}

export class PageStore {
  state: PageState
  onChange = (): void => {}
  /** This is called when a node gets a block. `from` is as in the event `block`. */
  onBlock = (_from: string, _node: string): void => {}
  readonly socket: PageSocket
  #light: LightHandle | undefined
  #isRedrawDue = false

  constructor(socket: PageSocket) {
    const { place, readonly, testnet } = socket.greeting
    this.socket = socket
    this.state = {
      dashboard: emptyWatchState(place, readonly, testnet),
      history: [],
      links: new Map(),
      light: { kind: 'starting' },
    }
    socket.listen(event => this.#receive(event))
    this.select('')
  }

  /** Shows the details of a node. The empty name closes them. */
  select(node: string): void {
    this.#set({ dashboard: withFocus(this.state.dashboard, this.socket.greeting.testnet, node) })
    // A closed connection needs no handling here, because the socket reports it as a `lost` event.
    this.socket.ask({ kind: 'setFocus', node: node || undefined }).catch(() => {})
  }

  lookUp(text: string): Promise<LookupResult[]> {
    const { picture, branches } = this.state.dashboard
    return lookUp(text, {
      nodes: nodesToAsk(picture?.nodes ?? [], branches),
      prove: async query => await this.#light?.prove(query),
      read: (node, path) => this.socket.ask({ kind: 'read', node, path }),
    })
  }

  #receive(event: FeedEvent): void {
    this.#set({ dashboard: update(this.state.dashboard, event) })
    if (event.kind === 'testnet') this.#pictureArrived(event.picture)
    if (event.kind === 'node-event' && event.event.kind === 'block') this.onBlock(event.event.from, event.node)
    if (event.kind === 'lost') {
      // The testnet may come back with another genesis.
      if (this.state.light.kind !== 'absent') this.#light?.stop('the testnet does not answer')
      this.#light = undefined
    }
  }

  /**
   * Adds the picture to the history, starts the light node if needed, and tells it which nodes and blocks are shown.
   */
  #pictureArrived(picture: TestnetPicture): void {
    const { history, dashboard, light } = this.state
    if (history.length === 0) void this.#followLinks()
    this.#set({ history: withSample(history, picture) })
    // The light node keeps its present peers, because a node that has just restarted should not spend its time on
    // a browser.
    const peers = light.kind === 'running' ? light.status.sources : []
    const ordered = picture.nodes.toSorted((a, b) => Number(peers.includes(b.name)) - Number(peers.includes(a.name)))
    const nodes = nodesToAsk(ordered, dashboard.branches)
    const blocks = dashboard.blocks.slice(0, PAGE_BLOCKS).map(({ hash }) => hash)
    if (nodes.length > 0) this.#light ??= new LightHandle(this.socket, light => this.#set({ light }))
    if (this.#light) this.#light.shown = { nodes, blocks }
  }

  /** Polls the peers of the nodes for the drawing, while the page is visible. */
  async #followLinks(): Promise<void> {
    const peersOf = async (node: string) =>
      [node, await this.socket.ask({ kind: 'peers', node }).catch(() => [])] as const
    for (;;) {
      const { picture, lost } = this.state.dashboard
      const nodes = evenSelection(picture?.nodes ?? [], MAX_LINKED_NODES).filter(({ state }) => state === 'ready')
      if (!lost && !document.hidden)
        this.#set({ links: new Map(await Promise.all(nodes.map(({ name }) => peersOf(name)))) })
      await new Promise(resolve => setTimeout(resolve, LINKS_MS))
    }
  }

  #set(change: Partial<PageState>): void {
    this.state = { ...this.state, ...change }
    if (this.#isRedrawDue) return
    this.#isRedrawDue = true
    setTimeout(() => {
      this.#isRedrawDue = false
      this.onChange()
    }, REDRAW_MS)
  }
}
