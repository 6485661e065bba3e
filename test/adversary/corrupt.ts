// Damages the record of a passed run, simulated or real, and returns the results that are then correct.

import type { NodeEvent } from '../../api/observing/observation.ts'
import type { Result } from '../../api/results/verdict.ts'
import { changeAt } from '../../chaos/history/nodes/interruptions.ts'
import type { RecordedEvent, RunRecord, Sample, StatusDigest } from '../../chaos/journal/record.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { enoughForFinality } from './testnet.ts'

/** A record to damage, with its important times. */
interface Scene {
  readonly record: RunRecord
  readonly chance: Chance
  /** Times of the end of the last fault and of the last round. */
  readonly healedAt: number
  readonly endedAt: number
  /** Some of the nodes, or all. */
  readonly names: ReadonlySet<string>
}

/** Returns undefined when the record cannot be damaged in this way. */
type Damage = (scene: Scene) => readonly Result[] | undefined

const P = 'passed'
const F = 'failed'
const I = 'inconclusive'
/** This many block intervals without a block cannot be chance. */
const LONG_BLOCKS = 20

const samplesOf = ({ record, names }: Scene, from: number): Sample[] =>
  record.samples.filter(({ node, at }) => names.has(node) && at >= from)

const dropEvents = ({ record }: Scene, isGone: (event: RecordedEvent) => boolean): void => {
  record.events = record.events.filter(event => !isGone(event))
}

/** Changes the nodes' answers from a time on, based on their last answers before it. */
function answer(
  scene: Scene,
  from: number,
  change: (now: StatusDigest, last: StatusDigest, at: number) => StatusDigest,
): void {
  const last = new Map<string, StatusDigest>()
  for (const sample of scene.record.samples) {
    if (!scene.names.has(sample.node) || sample.status === null) continue
    const before = last.get(sample.node)
    if (sample.at < from || !before) last.set(sample.node, sample.status)
    else sample.status = change(sample.status, before, sample.at)
  }
}

/** Growth of the chain since the heal, in blocks. */
function grownBy({ record: { samples }, healedAt }: Scene): number {
  const heightAt = (isThen: (sample: Sample) => boolean): number =>
    samples.findLast(sample => sample.status !== null && isThen(sample))!.status!.head.height
  return heightAt(() => true) - heightAt(({ at }) => at < healedAt)
}

const isOfChain = ({ kind }: NodeEvent): boolean =>
  kind === 'block' || kind === 'head' || kind === 'reorg' || kind === 'finalized'

const isAbout = ({ names }: Scene, { node, event }: RecordedEvent, from: number): boolean =>
  names.has(node) && event.at >= from

/** Another hash of the same length. */
const otherThan = (hash: string): string => hash.replace(/./g, digit => (15 - Number.parseInt(digit, 16)).toString(16))

const damages = {
  'falls silent at the heal': scene => {
    for (const sample of samplesOf(scene, scene.healedAt)) sample.status = null
    dropEvents(scene, event => isAbout(scene, event, scene.healedAt))
    return [F, I]
  },
  'falls silent in the last rounds': scene => {
    const from = scene.chance.between(scene.healedAt, scene.endedAt - 2_000)
    for (const sample of samplesOf(scene, from)) sample.status = null
    return [F, I]
  },
  'answers the same for ever': scene => {
    const { record, healedAt, endedAt } = scene
    if (endedAt - healedAt < LONG_BLOCKS * record.testnet.blockIntervalMs) return undefined
    answer(scene, healedAt, (now, { head, finalized }) => ({ ...now, head, finalized }))
    dropEvents(scene, event => isAbout(scene, event, healedAt) && isOfChain(event.event))
    return [F, I]
  },
  'goes on with another chain': scene => {
    if (scene.names.size === scene.record.testnet.nodes.length) return undefined
    answer(scene, scene.healedAt, (now, last) => {
      const isNew = (height: number): boolean => height > last.head.height
      const recent = now.recent?.map((hash, depth) => (isNew(now.head.height - depth) ? otherThan(hash) : hash))
      const head = isNew(now.head.height) ? { ...now.head, hash: otherThan(now.head.hash) } : now.head
      return { ...now, head, ...(recent && { recent }), finalized: last.finalized }
    })
    dropEvents(scene, event => isAbout(scene, event, scene.healedAt) && isOfChain(event.event))
    return [F, I]
  },
  'finalizes nothing after the heal': scene => {
    if (!scene.record.experiment.steadyState.finalizing) return undefined
    answer(scene, scene.healedAt, (now, { finalized }) => ({ ...now, finalized }))
    dropEvents(scene, event => isAbout(scene, event, scene.healedAt) && event.event.kind === 'finalized')
    return grownBy(scene) >= 1.5 * enoughForFinality(scene.record.testnet.checkpointInterval) ? [F] : [F, I]
  },
  'finalizes another block': scene => {
    const { record, healedAt, names } = scene
    if (names.size === record.testnet.nodes.length) return undefined
    answer(scene, healedAt, now => ({ ...now, finalized: { ...now.finalized, hash: otherThan(now.finalized.hash) } }))
    changeEvents(scene, event =>
      event.kind === 'finalized' && event.at >= healedAt ? { ...event, hash: otherThan(event.hash) } : event,
    )
    return [F]
  },
  'is another process': scene => {
    const from = scene.chance.between(scene.healedAt + 2_000, scene.endedAt - 2_000)
    answer(scene, from, now => ({ ...now, pid: now.pid + 1_000, startedAt: Math.round(from) - 100 }))
    return [F]
  },
  'reports no events after the heal': scene => {
    dropEvents(scene, event => isAbout(scene, event, scene.healedAt))
    return [I]
  },
  'reports no events at all': scene => {
    dropEvents(scene, ({ node }) => scene.names.has(node))
    return [I]
  },
  'loses some events': scene => {
    dropEvents(scene, ({ node }) => scene.names.has(node) && scene.chance.is(0.05))
    return [P, I]
  },
  'misses some rounds': scene => {
    for (const sample of samplesOf(scene, 0))
      if (sample.at < scene.endedAt - 4_000 && scene.chance.is(0.02)) sample.status = null
    return [P, I]
  },
  'answers in another order': scene => {
    const byNode = Map.groupBy(samplesOf(scene, 0), ({ node }) => node)
    for (const samples of byNode.values())
      for (const [index, sample] of samples.slice(0, -8).entries()) {
        const next = samples[index + 1]!
        if (!sample.status || !next.status || !scene.chance.is(0.02)) continue
        const { status } = sample
        sample.status = next.status
        next.status = status
      }
    return [P, I]
  },
  // The node imports during the cut the blocks that it received before, and only then reports the checkpoints that were
  // finalized before.
  'is slow when the cut begins': scene => {
    const injectedAt = scene.record.windows.find(({ sides }) => sides.length > 1)?.injectedAt
    if (!injectedAt) return undefined
    const from = injectedAt - 900
    const to = injectedAt + 300
    const isHeld = ({ node, event }: RecordedEvent): boolean =>
      scene.names.has(node) && isOfChain(event) && event.at >= from && event.at < to
    const held = scene.record.events.filter(isHeld)
    if (held.length === 0 || held.some(({ event }) => event.kind === 'block' && event.from === 'self')) return undefined
    answer(scene, from, (now, last, at) => (at < to ? { ...now, head: last.head, finalized: last.finalized } : now))
    scene.record.events = scene.record.events.map(recorded => {
      if (!isHeld(recorded)) return recorded
      const { node, event } = recorded
      const receivedAt = event.kind === 'block' && { receivedAt: event.receivedAt ?? event.at }
      return { node, event: { ...event, ...receivedAt, at: to + held.indexOf(recorded) } }
    })
    return [P]
  },
  'has a clock of its own': scene => {
    const offset = scene.chance.whole(-40, 40)
    changeEvents(scene, event => ({
      ...event,
      at: event.at + offset,
      ...(event.kind === 'block' && event.receivedAt && { receivedAt: event.receivedAt + offset }),
    }))
    return [P]
  },
  'ends soon after the heal': scene => {
    const { record, healedAt } = scene
    const to = healedAt + 2 * record.testnet.blockIntervalMs
    record.samples = record.samples.filter(({ at }) => at < to)
    record.history = record.history.filter(({ at }) => at < to)
    dropEvents(scene, ({ event }) => event.at >= to)
    record.phases = [...record.phases.filter(({ at }) => at < to), { phase: 'done', at: to }]
    // A network that finalizes fast is already shown to be healthy by then.
    return [P, I]
  },
  'was changed': ({ record, healedAt, names }) => {
    record.interruptions = [changeAt(healedAt - 500, [...names][0]!, 'reconfigured')]
    return [I]
  },
  'had a busy machine': scene => {
    answer(scene, 0, now => ({ ...now, lagMs: 4_000 }))
    return [P, I]
  },
  'let bytes through the cut': ({ record }) => {
    const links = record.windows.flatMap(({ counters }) => counters.flatMap(counted => counted.links))
    const cut = links.filter(({ heldBytes }) => heldBytes > 0)
    for (const link of cut) link.leakedBytes = link.heldBytes
    return cut.length > 0 ? [I] : undefined
  },
  'counted nothing at its links': ({ record }) => {
    const windows = record.windows.filter(({ counters }) => counters.some(({ links }) => links.length > 0))
    for (const window of windows) window.counters = []
    return windows.length > 0 ? [I] : undefined
  },
  'hit a process that was not there': ({ record }) => {
    const hits = record.windows.flatMap(window => window.hits ?? [])
    for (const hit of hits) hit.pid = null
    return hits.length > 0 ? [I] : undefined
  },
} satisfies Record<string, Damage>
export type DamageKind = keyof typeof damages
export const damageKinds = Object.keys(damages) as DamageKind[]

function changeEvents({ record, names }: Scene, change: (event: NodeEvent) => NodeEvent): void {
  record.events = record.events.map(({ node, event }) => ({ node, event: names.has(node) ? change(event) : event }))
}

/** Keeps the recent blocks only in samples with a new head, as the recorder does. */
function listRecent({ samples }: RunRecord): void {
  const recents = new Map<string, string[]>()
  for (const { status } of samples) if (status?.recent) recents.set(status.recent[0]!, status.recent)
  const heads = new Map<string, string>()
  for (const sample of samples) {
    if (sample.status === null) continue
    const { recent: _, ...status } = sample.status
    const { hash } = status.head
    const recent = recents.get(hash)
    sample.status = heads.get(sample.node) !== hash && recent ? { ...status, recent } : status
    heads.set(sample.node, hash)
  }
}

/** Damages the record in place. Returns the results that are now correct; undefined when the record was not changed. */
export function damage(record: RunRecord, kind: DamageKind, chance: Chance): readonly Result[] | undefined {
  const all = record.testnet.nodes.map(({ name }) => name)
  const names = new Set(chance.is(0.25) ? all : [chance.pick(all)])
  const healedAt = Math.max(...record.windows.map(({ endedAt }) => endedAt ?? 0))
  const endedAt = record.samples.at(-1)!.at
  const results = damages[kind]({ record, chance, healedAt, endedAt, names })
  listRecent(record)
  return results
}
