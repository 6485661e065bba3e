// Computes how long the *heal* of an experiment may take, which is the time from the end of the last fault until all
// nodes follow one chain again. A fault of *open length* ends when its work is done, so only a run shows how long it
// lasts.

import { firstSnapshotHeight } from '../../api/client/state-sync.ts'
import { isFinalByVotes } from '../../api/testnet/promises.ts'
import { blockIntervalOf, type Testnet } from '../../api/testnet/testnet.ts'
import { milliseconds } from '../../api/values/units.ts'
import { resolveExperiment } from '../../chaos/experiment/resolve.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { hasOpenLength, traitsOf } from '../../chaos/faults/table.ts'
import type { FaultTraits } from '../../chaos/model/traits.ts'
import { stopsNodes } from '../../chaos/model/traits.ts'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import { clientOf } from '../expand.ts'
import { serviceClient } from '../services.ts'
import { withImpliedUpgrades } from './implied-upgrades.ts'
import { fitToChain } from './portable.ts'
import { blockIntervalSource, chainPromises } from './promises.ts'

/** Linux waits at most so long before it retransmits (TCP_RTO_MAX). */
const MAX_RETRANSMIT_MS = 120_000
/**
 * The epochs that a chain may need to decide between two equal branches. Each validator votes once in an epoch, so the
 * branches can take turns as the head. With Lodestar that has lasted up to three epochs.
 */
const UNDECIDED_EPOCHS = 4
/**
 * The heal gets at least this many block intervals. Only a new block ends a tie or shows a node that it is behind, and
 * chance or timeouts may delay that block for so long.
 */
const HEAL_BLOCKS = 20
/** Each length in `possibleLengths` is about this many times the one before, so that a day has some fifty steps. */
const LENGTH_STEP = 1.2

/**
 * Resolves an experiment for this testnet. On a chain whose blocks do not become final by votes, the run waits for
 * finality only if the experiment asks for that. If the experiment is portable or has no fixed `heal.within`, the time
 * for the heal is raised to what the clients need by their own timers.
 */
export function experimentOn(document: ChaosExperiment, testnet: Testnet): Experiment {
  const resolved = resolveExperiment(document, isFinalByVotes(chainPromises(testnet).finality))
  const written = withImpliedUpgrades(resolved, testnet)
  const { portable, heal } = document.spec
  if (heal.within !== undefined && !portable && !heal.mayGrow) return written
  const values = portable ? fitToChain(written, testnet) : written
  const limitAfter = (lastsMs: number): number =>
    Math.max(values.heal.withinMs, neededMs(endingAfter(values, lastsMs), testnet))
  const steps = possibleLengths(values).map(lastsMs => ({ lastsMs, withinMs: limitAfter(lastsMs) }))
  const withinMs = limitAfter(0)
  return {
    ...values,
    heal: {
      ...(blockIntervalSource(testnet) === 'measurement' && { withinBlocks: HEAL_BLOCKS }),
      ...values.heal,
      withinMs,
      askedMs: written.heal.withinMs,
      ...(steps.some(step => step.withinMs > withinMs) && { steps }),
    },
  }
}

/** Returns the experiment as it would be if each fault of open length took this long, or its `duration` if less. */
const endingAfter = (values: Experiment, lastsMs: number): Experiment => ({
  ...values,
  faults: values.faults.map(fault =>
    hasOpenLength(fault) ? { ...fault, durationMs: Math.min(fault.durationMs ?? lastsMs, lastsMs) } : fault,
  ),
})

/** Returns the longest time that a fault of open length may take; 0 without one. */
export const longestOpenMs = ({ faults }: Experiment): number =>
  Math.max(0, ...faults.filter(hasOpenLength).map(({ durationMs }) => durationMs ?? 0))

/**
 * Returns a series of lengths in milliseconds, up to the longest that a fault of open length can take. The time for the
 * heal is computed in advance for each, because the runner, which measures the real length, knows nothing
 * about clients.
 */
function possibleLengths(values: Experiment): number[] {
  const mostMs = longestOpenMs(values)
  const lengths: number[] = []
  for (let ms = 1_000; ms < mostMs; ms = Math.ceil((ms * LENGTH_STEP) / 1_000) * 1_000) lengths.push(ms)
  return mostMs > 0 ? [...lengths, mostMs] : []
}

/** Returns the time that the slowest client or service may need after the faults. */
function neededMs(values: Experiment, testnet: Testnet): number {
  const { blocks, finality, healsWithin = '0s', blockWithin = '0s' } = chainPromises(testnet)
  const clients = testnet.spec.groups.flatMap(group => clientOf(testnet, group)?.client ?? [])
  const mayDropPackets = values.injector !== 'userspace' && testnet.spec.chaos?.kernel !== false
  // TCP doubles its wait after each retransmission, so after a fault the next one may be as far away as the fault
  // was long.
  const retransmitMs = mayDropPackets
    ? Math.min(
        longestMs(
          values.faults,
          ({ link, oneProcess }) => link?.drop || link?.loss || link?.corruption || oneProcess?.does === 'cut',
        ),
        MAX_RETRANSMIT_MS,
      )
    : 0
  const silentMs = longestMs(values.faults, traits => traits.splitsNetwork || stopsNodes(traits) || traits.oneProcess)
  const network = {
    hasSeeds: testnet.spec.groups.some(({ role }) => role === 'bootstrap'),
    votesInRounds: finality === 'instant' && blocks !== 'leader',
  }
  const { checkpointInterval } = testnet.spec.chain.finality
  const votingMs = blocks === 'duties' ? UNDECIDED_EPOCHS * checkpointInterval * blockIntervalOf(testnet.spec) : 0
  // A node without data may have to wait for the next snapshot.
  const snapshotMs = (firstSnapshotHeight(testnet.spec) ?? 0) * blockIntervalOf(testnet.spec)
  const leastMs = Math.max(
    milliseconds(healsWithin),
    milliseconds(blockWithin),
    HEAL_BLOCKS * blockIntervalOf(testnet.spec),
  )
  const needs = clients.map(
    client => Math.max(client.healMs(silentMs, network), leastMs) + retransmitMs + votingMs + snapshotMs,
  )
  // A service may have to start again, and its connections wait for TCP like those of a client.
  for (const service of testnet.spec.services ?? [])
    needs.push(serviceClient(service).client.healMs(silentMs) + retransmitMs)
  return Math.max(0, ...needs)
}

/**
 * Returns the longest time for which the faults that `counts` accepts follow each other without a gap. Faults that
 * never end need no heal.
 */
function longestMs(faults: readonly ExperimentFault[], counts: (traits: FaultTraits) => unknown): number {
  let longest = 0
  let from = 0
  let to = 0
  for (const { action, atMs, durationMs } of faults.toSorted((a, b) => a.atMs - b.atMs)) {
    if (durationMs === null || !counts(traitsOf(action))) continue
    if (atMs > to) from = atMs
    to = Math.max(to, atMs + durationMs)
    longest = Math.max(longest, to - from)
  }
  return longest
}
