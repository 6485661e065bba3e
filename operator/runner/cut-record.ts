// Cuts the middle out of a recorded run that is too large to be stored, because its beginning and the heal matter most.
// Pure, except for the given `pack`.
import type { RunRecord, Sample, StatusDigest } from '../../chaos/record.ts'

/** Share of the remaining samples that each attempt keeps. */
const KEEP = 0.7
/** After so many attempts a millionth is left. */
const MAX_ATTEMPTS = 40
const CUT = 'cut to fit into its ConfigMap'

/** Returns the note that says what was cut out of the record; undefined when it is whole. */
export const cutNote = ({ notes }: RunRecord): string | undefined => notes.find(note => note.startsWith(CUT))

/** The packed record, cut to at most `maxBytes`. @throws RangeError when it is larger even without samples */
export async function cutRecord(
  record: RunRecord,
  maxBytes: number,
  pack: (record: RunRecord) => Promise<Buffer>,
): Promise<Buffer> {
  let packed = await pack(record)
  for (let attempt = 1, share = KEEP; packed.length > maxBytes && attempt <= MAX_ATTEMPTS; attempt++, share *= KEEP)
    packed = await pack(withoutMiddle(record, share))
  if (packed.length > maxBytes)
    throw new RangeError(`the record has ${packed.length} bytes, more than the limit of ${maxBytes}`)
  return packed
}

/**
 * Keeps `share` of the samples and events, half from the beginning and half from the end. Alarms stay. A note says how many are missing.
 */
export function withoutMiddle(record: RunRecord, share: number): RunRecord {
  const samples = atRounds(record.samples, cut(record.samples, share))
  const events = cut(record.events, share)
  const { services } = record
  const [from, to] = [events.headEnd - 1, events.tailStart].map(index => record.events[index]?.event.at)
  const note =
    `${CUT}: ${record.samples.length - samples.kept.length} of ${record.samples.length} samples ` +
    `and ${record.events.length - events.kept.length} of ${record.events.length} events are left out of the middle`
  return {
    ...record,
    samples: carryChains(record.samples, samples),
    ...(services && {
      services: { ...services, samples: atRounds(services.samples, cut(services.samples, share)).kept },
    }),
    events: record.events.filter(
      ({ event }, index) => index < events.headEnd || index >= events.tailStart || event.kind === 'alarm',
    ),
    gaps: [
      ...record.gaps,
      ...(from !== undefined && to !== undefined && events.tailStart > events.headEnd
        ? record.testnet.nodes.map(({ name }) => ({ node: name, from: Math.min(from, to), to: Math.max(from, to) }))
        : []),
    ],
    notes: [...record.notes, note],
  }
}

interface Cut<T> {
  readonly kept: T[]
  /** Indexes in the whole list; the items between them are removed. */
  readonly headEnd: number
  readonly tailStart: number
}

function cut<T>(list: readonly T[], share: number): Cut<T> {
  const half = Math.ceil((list.length * share) / 2)
  const headEnd = Math.min(half, list.length)
  const tailStart = Math.max(headEnd, list.length - half)
  return { kept: [...list.slice(0, headEnd), ...list.slice(tailStart)], headEnd, tailStart }
}

/** Cuts at whole rounds, because a node that is missing in a round would count as silent. */
function atRounds(all: readonly Sample[], { headEnd, tailStart }: Cut<Sample>): Cut<Sample> {
  let [head, tail] = [headEnd, tailStart]
  if (tail > head) {
    while (head > 0 && all[head - 1]!.round === all[head]!.round) head--
    while (tail < all.length && all[tail]!.round === all[tail - 1]!.round) tail++
  }
  return { kept: [...all.slice(0, head), ...all.slice(tail)], headEnd: head, tailStart: tail }
}

/** A sample omits its node's chain and validators when they have not changed. The first one of each node after the gap must have them. */
function carryChains(all: readonly Sample[], { kept, headEnd, tailStart }: Cut<Sample>): Sample[] {
  if (tailStart === headEnd) return kept
  const omitted = new Map<string, Pick<StatusDigest, 'recent' | 'validators'>>()
  for (const { node, status } of all.slice(0, tailStart)) {
    const { recent, validators } = status ?? {}
    omitted.set(node, { ...omitted.get(node), ...(recent && { recent }), ...(validators && { validators }) })
  }
  return kept.map((sample, index) => {
    if (index < headEnd || !sample.status) return sample
    const status = { ...omitted.get(sample.node), ...sample.status }
    omitted.delete(sample.node)
    return { ...sample, status }
  })
}
