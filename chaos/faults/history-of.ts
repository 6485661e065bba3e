// Builds the history of a run from its record. It compiles the faults for chaos/history/, which knows only their
// traits.

import type { RunHistory } from '../history/history.ts'
import { historyUnder } from '../history/history.ts'
import { withServicesAsNodes } from '../history/nodes/services.ts'
import type { Observations, ObservedPart } from '../history/observations.ts'
import { oncePerHistory } from '../history/once.ts'
import type { RunRound } from '../history/rounds.ts'
import type { RunRecord, Sample, StatusDigest } from '../journal/record.ts'
import { withoutAction } from '../model/network/link-rules.ts'
import { compile } from './compile.ts'

/**
 * Returns the history of a run. With `side`, it is the history of only those nodes: all others count as stopped, and
 * their samples are left out. `known` saves work on a record that is still growing. It has what an earlier call has
 * read, and this call extends it in place, so the histories of earlier calls are then out of date.
 */
export function historyOf(recorded: RunRecord, side?: ReadonlySet<string>, known?: ObservedPart): RunHistory {
  const faults = compile(recorded.experiment, recorded.testnet.nodes, recorded.starts)
  return historyUnder(
    faults.map(fault => (fault.isOnServices ? withoutAction(fault) : fault)),
    recorded,
    side,
    known,
  )
}

/**
 * Returns the history of a run as if it had begun with this round, by which the network had healed from all faults that
 * were over. The result lacks earlier causes and excuses, so no verdict may rest on it.
 */
export function historySince(record: RunRecord, known: Observations, { round, at: from }: RunRound): RunHistory {
  const windows = record.windows.filter(({ endedAt }) => (endedAt ?? from) >= from)
  const faults = record.experiment.faults.filter(({ name }) => windows.some(({ fault }) => fault === name))
  const recent: RunRecord = {
    ...record,
    experiment: { ...record.experiment, faults },
    phases: record.phases.map(({ phase, at }) => ({ phase, at: Math.max(at, from) })),
    windows,
    samples: samplesSince(record, round),
    exits: record.exits?.filter(({ at }) => at >= from),
    gaps: record.gaps.filter(({ to }) => to >= from),
  }
  return historyOf(recent, undefined, known.since(from))
}

/**
 * Returns the samples from this round on. A sample leaves out an unchanged validator set, so those of the first round
 * get it back.
 */
function samplesSince({ samples }: RunRecord, round: number): Sample[] {
  const first = samples.findLastIndex(sample => sample.round < round) + 1
  const sets = new Map<string, StatusDigest['validators']>()
  for (const { node, status } of samples.slice(0, first)) if (status?.validators) sets.set(node, status.validators)
  return samples.slice(first).map(sample => {
    const validators = sample.round === round && sets.get(sample.node)
    return validators && sample.status ? { ...sample, status: { validators, ...sample.status } } : sample
  })
}

/**
 * Returns the history of the same run with its services in place of the nodes, so that all code that reads processes
 * works for services too.
 */
export const serviceHistoryOf = oncePerHistory(({ record }): RunHistory => {
  const faults = compile(record.experiment, record.testnet.nodes, record.starts)
  const nothing = { samples: [], events: [], exits: [], statusErrors: [], gaps: [], usage: [] }
  return historyUnder(
    faults.map(fault => (fault.isOnServices ? fault : withoutAction(fault))),
    { ...record, ...nothing, ...record.services, testnet: withServicesAsNodes(record.testnet) },
  )
})
