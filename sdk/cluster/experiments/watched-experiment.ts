// An experiment in a cluster for the dashboard, derived from its status. Pure.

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

/** `nodes`: those of `testnet`, from which the sides of partitions follow. */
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
          targets: fault.targets.length || planned(status, fault.name),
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

/** Returns the experiment as one of its testnets runs it, so that the faults on the others select none of its nodes. */
function asSeenFrom(testnet: string, { spec, ...rest }: ChaosExperiment, status: ExperimentStatus): ChaosExperiment {
  const faults = spec.faults.map(fault => {
    const owner = status.faults?.find(({ name }) => name === fault.name)?.testnet
    return owner ? { ...fault, select: { ...fault.select, testnet: owner } } : fault
  })
  return { ...rest, spec: { ...spec, testnet, faults } }
}

const planned = ({ plan, faults = [] }: ExperimentStatus, fault: string): number =>
  [...readTimetable(plan), ...faults].find(({ name, targets }) => name === fault && targets > 0)?.targets ?? 0

/** Empty when they cannot be computed; faults are then shown without their nodes. */
function faultTargets(
  experiment: ChaosExperiment | undefined,
  { plan, faults }: ExperimentStatus,
  nodes: readonly SelectableNode[],
): TargetsByFault {
  if (!experiment || !plan || nodes.length === 0) return new Map()
  try {
    return targetsOf(experiment, plan.seed, nodes, faults)
  } catch {
    // Its testnet has changed since the start.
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
  for (const { name, at, until } of startedAt === null ? [] : readTimetable(status.plan)) {
    const from = startedAt! + milliseconds(at)
    const to = startedAt! + milliseconds(until)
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
