// Follows the stream of events of one node during a run, and passes the events and the gaps in them to the recorder.

import { pause } from '../../../foundation/async/pause.ts'
import type { NodeClient } from '../../target/node-client.ts'
import type { Recorder } from '../recorder.ts'

const KINDS = 'head,block,reorg,finalized,equivocation,peer,mesh,snapshot,start,exit,process,timeout,alarm,assertion'
/** These kinds matter only in a run in which a fault waits for an event. */
const TRIGGER_KINDS = 'sync,voted,failpoint,released'
const RECONNECT_MS = 250
/**
 * In a run in which a fault waits for an event, the stream reconnects this quickly. A node may sync within a moment of
 * its restart, and a fault that waits for `syncing` must hear of that before the sync is over.
 */
const TRIGGER_RECONNECT_MS = 50

/** Receives the events. `Recorder` implements it. */
export type EventSink = Pick<Recorder, 'event' | 'gap'>

/**
 * Collects the node's events, and resolves once the signal aborts. With `history` it also requests the events that the
 * node still stores, which contain the current mesh. With `triggers` it also requests the kinds that only the triggers
 * of faults need.
 */
export async function collectEvents(
  client: NodeClient,
  recorder: EventSink,
  { signal, now, history, triggers }: { signal: AbortSignal; now: () => number; history: boolean; triggers?: boolean },
): Promise<void> {
  let lastAt = now()
  await client.follow({
    signal,
    history,
    kinds: triggers ? `${KINDS},${TRIGGER_KINDS}` : KINDS,
    onEvent: event => {
      recorder.event(client.name, event)
      // `lastAt` becomes the start of the next gap. Alarms and assertions do not move it, because a node sends its old
      // ones again on each new stream, with their old times.
      if (event.kind !== 'alarm' && event.kind !== 'assertion') lastAt = event.at
    },
    onGap: () => recorder.gap(client.name, lastAt, now()),
    untilRetry: () => pause(triggers ? TRIGGER_RECONNECT_MS : RECONNECT_MS, signal),
  })
}
