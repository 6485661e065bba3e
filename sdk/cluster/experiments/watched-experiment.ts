// Derives the dashboard's view of an experiment in a cluster from its status.

import { type ExperimentStatus, endPhases } from '../../../api/cluster/status.ts'
import { readTimetable, readTraffic } from '../../../api/cluster/status-texts.ts'
import { milliseconds } from '../../../api/values/units.ts'
import type { ChaosExperiment } from '../../../chaos/experiment/schema.ts'
import type { SelectableNode } from '../../../chaos/model/select.ts'
import {
  checkStoredExperiment,
  documentOf,
  type StoredExperiment,
  testnetOf,
} from '../../../operator/chaos/stored-experiment.ts'
import { type TimelineEntry, type WatchedExperiment, watchedFault } from '../../watch/picture.ts'
import { progressOf, type TargetsByFault, targetsOf } from './progress.ts'

/**
 * Returns the experiment as the dashboard shows it. `nodes` are the nodes of `testnet`, from which the sides of
 * partitions are computed.
 */
export function clusterExperiment(
  stored: StoredExperiment,
  nodes: readonly SelectableNode[],
  testnet = testnetOf(stored) ?? '',
): WatchedExperiment {
  const { metadata, status = {} } = stored
  const { valid } = checkStoredExperiment(stored)
  const experiment = valid && asSeenFrom(testnet, documentOf(valid), status)
  const progress = progressOf(status, faultTargets(experiment, status, nodes), undefined)
  const over = endPhases.some(end => end === status.phase)
  return {
    name: metadata.name,
    testnet,
    phase: status.phase ?? 'Pending',
    message: status.message ?? status.reason ?? '',
    startedAt: time(status.startedAt),
    over,
    faults: progress
      ? progress.faults.map(fault => ({
          ...watchedFault(fault),
          targets: fault.targets.length || plannedTargetCount(status, fault.name),
        }))
      : readTimetable(status.plan).map(({ name, targets }) => ({
          name,
          state: over ? 'over' : 'waiting',
          until: null,
          targets,
          sides: [],
        })),
    traffic: testnet === testnetOf(stored) ? readTraffic(status) : undefined,
    routes: status.routes,
    verdict: status.verdict ?? [],
    timeline: timeline(metadata.creationTimestamp, status),
  }
}

/**
 * Returns the experiment from the view of one of its testnets, so that faults on other testnets select none of its
 * nodes.
 */
function asSeenFrom(testnet: string, { spec, ...rest }: ChaosExperiment, status: ExperimentStatus): ChaosExperiment {
  const faults = spec.faults.map(fault => {
    const owner = status.faults?.find(({ name }) => name === fault.name)?.testnet
    return owner ? { ...fault, select: { ...fault.select, testnet: owner } } : fault
  })
  return { ...rest, spec: { ...spec, testnet, faults } }
}

const plannedTargetCount = ({ plan, faults = [] }: ExperimentStatus, fault: string): number =>
  [...readTimetable(plan), ...faults].find(({ name, targets }) => name === fault && targets > 0)?.targets ?? 0

/**
 * Computes the targets of the faults. If that is not possible, the map is empty, and the faults are shown without their
 * nodes.
 */
function faultTargets(
  experiment: ChaosExperiment | undefined,
  { plan, faults }: ExperimentStatus,
  nodes: readonly SelectableNode[],
): TargetsByFault {
  if (!experiment || !plan || nodes.length === 0) return new Map()
  try {
    return targetsOf(experiment, plan.seed, nodes, faults)
  } catch {
    // The testnet has changed since the experiment began.
    return new Map()
  }
}

function timeline(created: unknown, status: ExperimentStatus): TimelineEntry[] {
  const startedAt = time(status.startedAt)
  const endedAt = time(status.endedAt)
  const entries: TimelineEntry[] = []
  const add = (at: number | null, text: string): void => void (at !== null && entries.push({ at, text }))
  add(time(created), 'created')
  add(time(status.waitingSince), 'waits for its testnet')
  add(startedAt, 'the faults begin')
  if (startedAt !== null)
    for (const { name, at, until } of readTimetable(status.plan)) {
      const from = startedAt + milliseconds(at)
      const to = startedAt + milliseconds(until)
      // After an abort the remaining faults did not happen.
      if (endedAt === null || from <= endedAt) add(from, `${name} begins`)
      if (endedAt === null || to <= endedAt) add(to, `${name} ends`)
    }
  add(
    endedAt,
    [status.phase ?? 'over', status.healTime && `one head after ${status.healTime}`].filter(Boolean).join(', '),
  )
  return entries.sort((a, b) => a.at - b.at)
}

function time(stamp: unknown): number | null {
  const at = Date.parse(String(stamp))
  return Number.isFinite(at) ? at : null
}
