// Follows the stream of events of one node during a run, and passes the events and the gaps in them to the recorder.

import { pause } from '../../../foundation/async/pause.ts'
import type { NodeClient } from '../../target/node-client.ts'
import type { Recorder } from '../recorder.ts'

const KINDS = 'head,block,reorg,finalized,equivocation,peer,mesh,snapshot,start,exit,process,timeout,alarm,assertion'
/** These kinds matter only in a run in which a fault waits for an event. */
const TRIGGER_KINDS = 'sync,voted,failpoint,released'
const RECONNECT_MS = 250
/**
 * While a fault waits for an event, the stream reconnects this quickly, because a node may have synced a moment after
 * its restart.
 */
const TRIGGER_RECONNECT_MS = 50

/** Receives the events. `Recorder` implements it. */
export type EventSink = Pick<Recorder, 'event' | 'gap'> & Partial<Pick<Recorder, 'listeners'>>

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
      // An alarm may be older than the stream.
      if (event.kind !== 'alarm' && event.kind !== 'assertion') lastAt = event.at
    },
    onGap: () => recorder.gap(client.name, lastAt, now()),
    untilRetry: async () => {
      const stepMs = triggers ? TRIGGER_RECONNECT_MS : RECONNECT_MS
      for (let ms = 0; ms < RECONNECT_MS && (ms === 0 || !recorder.listeners?.size); ms += stepMs)
        await pause(stepMs, signal)
    },
  })
}
