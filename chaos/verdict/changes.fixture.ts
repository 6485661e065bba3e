// Changes of the healthy run for the tests of the findings.
import type { ExperimentFault } from '../../api/experiment-values.ts'
import type { RunRecord } from '../../api/run.ts'
import type { Finding, FindingId } from '../../api/verdict.ts'
import { healthyRun, times } from './fixture.ts'
import { judge } from './judge.ts'

export type RecordChange = (run: RunRecord) => void

/** The verdict on the healthy run after one change. */
export function judgeWith(change: RecordChange = () => {}) {
  const run = healthyRun()
  change(run)
  return judge(run)
}
export const finding = (id: FindingId, change?: RecordChange): Finding =>
  judgeWith(change).findings.find(entry => entry.id === id)!
export const action =
  (kind: 'kill' | 'pause' | 'restart', targets: string[]): RecordChange =>
  run => {
    run.experiment = {
      ...run.experiment,
      faults: [{ name: 'cut', atMs: 0, durationMs: 20_000, select: { names: targets }, action: { kind } }],
    }
  }
export const light =
  (node: string): RecordChange =>
  run => {
    run.testnet.nodes.find(({ name }) => name === node)!.role = 'light'
  }
export const withoutBlocks =
  (of: string): RecordChange =>
  run => {
    run.events = run.events.filter(({ node, event }) => node !== of || event.kind !== 'block')
  }
export const during =
  (finality: 'advances' | 'stalls'): RecordChange =>
  run => {
    run.experiment = { ...run.experiment, during: { finality } }
  }
/** All nodes can hear the quorum, and finalize earlier checkpoints in the middle of the fault. */
export const finalizes =
  (checkpoints: number): RecordChange =>
  run => {
    onAllLinks({ kind: 'latency', delayMs: 1, jitterMs: 0, correlation: 0 })(run)
    for (const { at, status } of run.samples)
      if (status && at >= 30_000 && at < 50_000) {
        const height = at < 35_000 ? 16 : 12 + 4 * checkpoints
        status.finalized = { hash: `m${height}`, height }
      }
  }
/** One more checkpoint becomes final at the beginning of the cut, and none after it. */
export const finalizesEarly =
  (checkpointInterval: number): RecordChange =>
  run => {
    run.testnet = { ...run.testnet, checkpointInterval }
    for (const { at, status } of run.samples)
      if (status && at >= 21_000 && at < 50_000) status.finalized = { hash: 'm20', height: 20 }
  }
/** Killed in turns of five seconds, each down for five. */
export const staggered =
  (targets: string[]): RecordChange =>
  run => {
    const action = { kind: 'kill', staggerMs: 5_000 } as const
    run.experiment = {
      ...run.experiment,
      faults: [{ name: 'cut', atMs: 0, durationMs: 5_000, select: { names: targets }, action }],
    }
    run.windows[0]!.hits = targets.map((node, turn) => ({
      node,
      at: 20_100 + turn * 5_000,
      until: 25_000 + turn * 5_000,
    }))
  }
export const clock =
  (offsetMs: number): RecordChange =>
  run => {
    const action = { kind: 'clock', offsetMs } as const
    run.experiment = {
      ...run.experiment,
      faults: [{ name: 'cut', atMs: 0, durationMs: 20_000, select: { names: ['b'] }, action }],
    }
  }
/** Skews the clock of b during the fault; it is always 7 ms off, and answers take up to 400 ms. */
export const clockAt =
  (offsetMs: number): RecordChange =>
  run => {
    for (const { at, node, round, status } of run.samples) {
      const off = at > times.injected && at < times.lifted ? offsetMs : 0
      if (node === 'b' && status) status.clock = at + 7 + off - (round % 3) * 200
    }
  }
export const onAllLinks =
  (action: ExperimentFault['action']): RecordChange =>
  run => {
    run.experiment = {
      ...run.experiment,
      faults: [{ name: 'cut', atMs: 0, durationMs: 20_000, select: {}, action }],
    }
  }
export const shaping = (delayMs: number): RecordChange =>
  onAllLinks({ kind: 'latency', delayMs, jitterMs: 0, correlation: 0 })
export const limiting = (limit: { rate: number } | { loss: number }): RecordChange =>
  onAllLinks('rate' in limit ? { kind: 'bandwidth', ...limit } : { kind: 'loss', ...limit })
export const counters =
  (bytes: Partial<RunRecord['windows'][number]['counters'][number]['links'][number]>): RecordChange =>
  run => {
    for (const { links } of run.windows[0]!.counters) for (const link of links) Object.assign(link, bytes)
  }
export const all =
  (...changes: RecordChange[]): RecordChange =>
  run => {
    for (const change of changes) change(run)
  }
export const withoutEvents =
  (...kinds: string[]): RecordChange =>
  run => {
    run.events = run.events.filter(({ event }) => !kinds.includes(event.kind))
  }
export const heal =
  (fields: object): RecordChange =>
  run => {
    run.experiment = { ...run.experiment, heal: { ...run.experiment.heal, ...fields } }
  }
export const samplesOf =
  (
    from: number,
    to: number,
    nodes: string[],
    change: (status: NonNullable<RunRecord['samples'][number]['status']>) => void,
  ): RecordChange =>
  run => {
    for (const { at, node, status } of run.samples)
      if (status && at >= from && at < to && nodes.includes(node)) change(status)
  }
export const silent =
  (from: number, to: number, nodes: string[]): RecordChange =>
  run => {
    for (const sample of run.samples)
      if (sample.at >= from && sample.at < to && nodes.includes(sample.node)) sample.status = null
  }
export const testnet =
  (fields: Partial<RunRecord['testnet']>): RecordChange =>
  run =>
    void Object.assign(run.testnet, fields)
/** Events of the nodes may be missing in this time. */
export const gaps =
  (from: number, to: number, nodes: string[]): RecordChange =>
  run =>
    void run.gaps.push(...nodes.map(node => ({ node, from, to })))
export const endsAt =
  (end: number): RecordChange =>
  run => {
    run.samples = run.samples.filter(({ at }) => at < end)
    run.events = run.events.filter(({ event }) => event.at < end)
    run.phases.at(-1)!.at = end
  }
/** The run goes on without new blocks, with a round of samples every second. */
export const standsStillUntil =
  (end: number): RecordChange =>
  run => {
    const last = run.samples.slice(-run.testnet.nodes.length)
    for (let at = times.done; at <= end; at += 1_000)
      run.samples.push(...last.map(sample => ({ ...sample, round: at, at })))
    run.phases.at(-1)!.at = end
  }
/** The last five blocks of b and d differ from those of a and c in this time. */
export const forked = (from: number, to: number): RecordChange =>
  samplesOf(from, to, ['b', 'd'], status => {
    status.recent = status.recent!.map((hash, depth) => (depth < 5 ? `x${hash}` : hash))
    status.head.hash = status.recent[0]!
  })
/** Node a produces the blocks of these nodes from this time on. */
export const idle =
  (from: number, nodes: string[]): RecordChange =>
  run => {
    for (const { node, event } of run.events) {
      if (event.kind !== 'block' || !nodes.includes(event.producer)) continue
      const madeAt = event.at - event.delayMs
      const arrival = node === 'a' ? { from: 'self', at: madeAt, delayMs: 0 } : { from: 'id-a' }
      if (madeAt >= from) Object.assign(event, { producer: 'a', ...arrival })
    }
  }
/** The blocks that were made in this time take so long to reach the other nodes. */
export const delayed =
  (from: number, to: number, delayMs: number): RecordChange =>
  run => {
    for (const { event } of run.events) {
      if (event.kind !== 'block' || event.from === 'self') continue
      const madeAt = event.at - event.delayMs
      if (madeAt >= from && madeAt < to) Object.assign(event, { delayMs, at: madeAt + delayMs })
    }
  }
/** Adds a fault after the others. Without `to`, it lasts until the end. */
export const anotherFault =
  (action: ExperimentFault['action'], targets: string[], from: number, to: number | null = null): RecordChange =>
  run => {
    const name = `fault-${run.windows.length}`
    const durationMs = to === null ? null : to - from
    const fault = { name, atMs: from - times.inject, durationMs, select: { names: targets }, action }
    run.experiment = { ...run.experiment, faults: [...run.experiment.faults, fault] }
    const moments = { plannedStart: from, plannedEnd: to ?? times.done, injectedAt: from, liftedAt: to, endedAt: to }
    run.windows.push({ ...run.windows[0]!, fault: name, targets, sides: [], ...moments })
  }
export const slightDelay = { kind: 'latency', delayMs: 1, jitterMs: 0, correlation: 0 } as const
export const lastingDelay = anotherFault(slightDelay, ['a'], 30_000)
export const killedForGood = (nodes: string[]): RecordChange =>
  all(anotherFault({ kind: 'kill' }, nodes, 30_000), silent(30_000, Infinity, nodes))
