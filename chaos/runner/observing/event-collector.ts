import { pause } from '../../../foundation/async/pause.ts'
import type { NodeClient } from '../../target/node-client.ts'
import type { Recorder } from '../recorder.ts'

const KINDS = 'head,block,reorg,finalized,equivocation,peer,mesh,snapshot,start,exit,process,timeout,alarm,assertion'
/** These matter only in a run in which a fault waits for an event. */
const TRIGGER_KINDS = 'sync,voted,failpoint,released'
const RECONNECT_MS = 250
/** While a fault waits for an event, because a node may have synced a moment after its restart. */
const TRIGGER_RECONNECT_MS = 50

/** Receives the events; implemented by Recorder. */
export type EventSink = Pick<Recorder, 'event' | 'gap'> & Partial<Pick<Recorder, 'listeners'>>

/**
 * Resolves once the signal aborts. `history`: also request the events that the node still stores, which contain the current mesh.
 * `triggers`: also request the kinds for which only faults wait.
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
