// A feed is the source of the dashboard's data, from this machine or from a cluster. It retries by itself and never
// throws. It reports errors as `lost` events. The *focus* is the testnet and node that the user is viewing, and a
// *picture* is the snapshot of a testnet.
import type { PeerStatus } from '../../api/observing/observation.ts'
import { pause } from '../../foundation/async/pause.ts'
import { summarizeLinked } from './linked.ts'
import type { FeedEvent, Focus } from './picture.ts'

const PEERS_MS = 1_000
const LOG_LINES = 400
/** The events of at most this many nodes are followed. The operator refuses more. */
export const MAX_FOLLOWED = 64

export interface Feed {
  /** Sets what the next events are about. The first of them follows immediately. */
  setFocus(focus: Focus): void
  close(): void
}

export type OnFeed = (event: FeedEvent) => void

/** A scope lasts as long as one testnet has the focus. The testnet's history is kept while any of its views is open. */
export interface FeedScope {
  /** This is undefined for the list of all testnets. */
  readonly testnet: string | undefined
  readonly signal: AbortSignal
  /** Drops events once the signal has aborted. */
  readonly emit: OnFeed
  /** Returns how many blocks the present view shows. */
  readonly blocks: () => number
  /** This is set for a testnet that is shown beside the one with the focus. Only its pictures are needed. */
  readonly isBeside?: true
}

/** The part of a feed that differs between this machine and a cluster. */
export interface FeedSource {
  /** Emits the events of a scope until it ends. */
  follow(scope: FeedScope): void
  /** Returns the peers of a node. It rejects with a sentence that is shown in their place. */
  peers(testnet: string, node: string, signal: AbortSignal): Promise<readonly PeerStatus[]>
  log(testnet: string, node: string, lines: number, signal: AbortSignal): Promise<readonly string[]>
  readonly logEveryMs: number
}

/** Returns a feed that follows the testnet and the node that have the focus. */
export function createFeed(source: FeedSource, emit: OnFeed): Feed {
  let ofTestnet = new AbortController()
  let ofNode = new AbortController()
  let focus: Focus | undefined
  const scopeUntil = ({ signal }: AbortController): FeedScope => ({
    testnet: focus?.testnet,
    signal,
    emit: event => void (signal.aborted || emit(event)),
    blocks: () => focus?.blocks ?? 0,
  })
  return {
    setFocus: next => {
      const isOther = focus === undefined || next.testnet !== focus.testnet
      focus = next
      if (isOther) {
        ofTestnet.abort()
        ofTestnet = new AbortController()
        followWithLinked(source, scopeUntil(ofTestnet))
      }
      ofNode.abort()
      ofNode = new AbortController()
      followDetail(source, next.node, scopeUntil(ofNode))
    },
    close: () => {
      ofTestnet.abort()
      ofNode.abort()
    },
  }
}

/**
 * Follows the testnet of the scope, and the linked ones that its pictures name. Each is polled separately, so a silent
 * one delays no other.
 */
function followWithLinked(source: FeedSource, scope: FeedScope): void {
  const followed = new Set([scope.testnet])
  const summarize = (key: string, event: FeedEvent): void => {
    if (event.kind === 'testnet' || event.kind === 'lost')
      scope.emit({ kind: 'linked', testnet: summarizeLinked(key, event.kind === 'lost' ? undefined : event.picture) })
  }
  const emit: OnFeed = event => {
    scope.emit(event)
    for (const key of (event.kind === 'testnet' && event.picture.linked) || []) {
      if (followed.has(key) || scope.signal.aborted) continue
      followed.add(key)
      source.follow({
        ...scope,
        testnet: key,
        isBeside: true,
        blocks: () => 0,
        emit: linkedEvent => summarize(key, linkedEvent),
      })
    }
    if (scope.testnet !== undefined && followed.size > 1) summarize(scope.testnet, event)
  }
  source.follow({ ...scope, emit })
}

/** Polls the log and the peers of the node that has the focus, and emits them together. */
function followDetail(source: FeedSource, node: string | undefined, { testnet, signal, emit }: FeedScope): void {
  if (testnet === undefined || node === undefined) return
  let log: readonly string[] = []
  void pollEvery(source.logEveryMs, signal, async () => {
    log = await source.log(testnet, node, LOG_LINES, signal).catch(error => [`no log: ${error.message}`])
  })
  const show = (peers: readonly PeerStatus[], peersError = ''): void =>
    emit({ kind: 'detail', detail: { at: Date.now(), node, peers, peersError, log } })
  void pollEvery(PEERS_MS, signal, () =>
    source.peers(testnet, node, signal).then(show, error => show([], error.message)),
  )
}

/** Calls `round` until the signal aborts, at most once every `everyMs`, and never twice at a time. */
export async function pollEvery(
  everyMs: number,
  signal: AbortSignal,
  round: () => Promise<void>,
  onError: (error: Error) => void = () => {},
): Promise<void> {
  while (!signal.aborted) {
    const began = performance.now()
    const before = process.cpuUsage()
    try {
      await round()
    } catch (error) {
      if (!signal.aborted) onError(error as Error)
    }
    const took = performance.now() - began
    const { user, system } = process.cpuUsage(before)
    // Rounds of a thousand nodes are expensive: use at most a tenth of a core.
    await pause(Math.max(everyMs - took, (9 * (user + system)) / 1_000, MIN_PAUSE_MS), signal)
  }
}
const MIN_PAUSE_MS = 50
