// What a campaign checks besides the verdicts. Pure.
import type { LogLine } from '../../api/log-line.ts'
import type { RunRecord } from '../../api/run.ts'
import { FOR_MISBEHAVIOUR } from '../../chaos/verdict/recognised.ts'

/** What must happen in some of the runs. */
export const sometimes: Readonly<Record<string, (record: RunRecord) => boolean>> = {
  'a reorganisation': ({ events }) => events.some(({ event }) => event.kind === 'reorg'),
  'a node that synchronised many blocks': ({ events }) =>
    events.filter(({ event }) => event.kind === 'block' && event.from.startsWith('sync:')).length > 20,
  'a sync from scratch': ({ events, windows }) =>
    events.some(
      ({ event }) =>
        event.kind === 'block' &&
        event.height === 1 &&
        windows.some(({ injectedAt }) => injectedAt !== null && event.at > injectedAt),
    ),
  'a peer that was shut out for misbehaviour': ({ events }) =>
    events.some(({ event }) => event.kind === 'peer' && FOR_MISBEHAVIOUR.test(event.reason)),
  'finality that stalled': ({ events, windows }) =>
    windows.some(
      ({ injectedAt, liftedAt }) =>
        !events.some(({ event: { kind, at } }) => kind === 'finalized' && at > injectedAt! + 2_000 && at < liftedAt!),
    ),
}

/**
 * The first thing in the nodes' logs that must never happen among honest nodes. The judge does not read logs, so this also finds
 * what the record or the verdict missed.
 */
export function violationIn(log: readonly LogLine[]): string | undefined {
  const finalized = new Map<unknown, unknown>()
  for (const { level, message, fields } of log) {
    if (level === 'error') return `${fields.node} logged an error: ${message}: ${fields.error}`
    if (message === 'peer banned' && !String(fields.name).startsWith('attacker-'))
      return `${fields.node} banned ${fields.name} for ${fields.offence}`
    if (message !== 'finalized') continue
    if ((finalized.get(fields.height) ?? fields.hash) !== fields.hash)
      return `${fields.node} finalized a second block at height ${fields.height}`
    finalized.set(fields.height, fields.hash)
  }
  return undefined
}
