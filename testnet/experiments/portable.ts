// Fits an experiment with `portable: true` to the chain on which it runs, or says why it does not fit (ADR 33).
// A portable experiment is written for any chain. Its times are stretched to the chain's block interval, and limits
// that the chain does not promise are dropped.

import { apiSettingsOf } from '../../api/client/client-api.ts'
import { blockKeepers, hasStateSync, prunesBlocks } from '../../api/client/state-sync.ts'
import { expectedPeers, MISSING_PEERS_MS } from '../../api/control/wipe.ts'
import { isFinalByVotes } from '../../api/testnet/promises.ts'
import { runsClients, type Testnet } from '../../api/testnet/testnet.ts'
import { whyBeyondFaultModel } from '../../chaos/explore/fault-model.ts'
import type { StoragePromises } from '../../chaos/faults/choices.ts'
import { compile } from '../../chaos/faults/compile.ts'
import { listedDrafts } from '../../chaos/faults/transactions/action.ts'
import { longestIntervalMs } from '../../chaos/history/chain/block-interval.ts'
import { entryMs, nearPeriods } from '../../chaos/model/calendar/near-entries.ts'
import { downtimeRuleOf } from '../../chaos/model/calendar/windows.ts'
import { blocksToFinalize, checkpointBlocks } from '../../chaos/model/chain/convergence.ts'
import { votingPower } from '../../chaos/model/chain/quorum.ts'
import type { Limit } from '../../chaos/model/limits.ts'
import type { Reachability } from '../../chaos/model/network/connectivity.ts'
import { type CompiledFault, endOf, isLasting } from '../../chaos/model/network/link-rules.ts'
import { usualObserveMs, usualSteadyMs, WRITTEN_INTERVAL_MS } from '../../chaos/model/run-length.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { plannedConnectivity, plannedSpan } from '../../chaos/model/timeline.ts'
import { type Experiment, type ExperimentFault, writtenName } from '../../chaos/model/values.ts'
import { describeApi, describeProtocol } from '../../clients/families/specs.ts'
import { required } from '../../foundation/required.ts'
import { expand } from '../expand.ts'
import type { ExpandedTestnet } from '../spec.ts'
import { lacksOf } from './abilities.ts'
import { plannedFacts, testnetFacts } from './facts.ts'

/**
 * Returns what the nodes promise about their data. Only the built-in node promises to recover from failed writes and
 * damaged files (ADR 4).
 */
export function storagePromises({ spec }: Testnet, { nodes, genesis }: ExpandedTestnet): StoragePromises {
  if (runsClients(spec))
    return {
      recoversFromFailedWrites: false,
      // The clients with a built-in protocol have checksums in their logs, so they detect a half-written entry. For a
      // program that the user describes, that is unknown.
      repairsTornLogs:
        spec.chain.protocol !== 'exec' &&
        !spec.groups.some(({ client }) => client?.exec?.command ?? client?.exec?.processes),
      repairs: [],
      signsSafelyAfterWipe: false,
      boundsClockLag:
        describeProtocol(spec.chain.protocol).boundsClockLag ??
        spec.groups.some(({ client }) => describeApi(apiSettingsOf(client?.exec?.api).standard).boundsClockLag),
      keepsAbsentValidators: nodes.every(({ client }) => client?.client.keepsAbsentValidators?.(client.settings)),
      startsAlone: describeProtocol(spec.chain.protocol).startsAlone,
      needsPower: hasStateSync(spec),
      keepers: blockKeepers(spec),
      prunesBlocks: prunesBlocks(spec),
      joinsBySnapshot: hasStateSync(spec) && spec.groups.some(({ joins, sync }) => joins && sync === 'snapshot'),
    }
  const fewest = Math.min(
    ...nodes.flatMap(({ network, weight }) => (weight > 0 ? expectedPeers(network, genesis) : [])),
  )
  return {
    recoversFromFailedWrites: true,
    repairs: ['*.log', '*.*'],
    signsSafelyAfterWipe: true,
    waitTogether: { nodes: fewest, ms: MISSING_PEERS_MS },
  }
}

/**
 * Returns the experiment with its times stretched to the pace of the chain, and without the limits that it does
 * not promise.
 */
export function fitToChain(experiment: Experiment, testnet: Testnet): Experiment {
  const facts = plannedFacts(testnet)
  const factor = Math.max(1, facts.blockIntervalMs / WRITTEN_INTERVAL_MS)
  const stretch = (ms: number): number => Math.round(ms * factor)
  const { seed, steadyState, limits } = experiment
  const { lostTransactions, observeMs, ...heal } = experiment.heal
  const isOwnChain = !runsClients(testnet.spec)
  // Limits that count blocks or producers were written for the built-in node, with blocks that are no faster than
  // `WRITTEN_INTERVAL_MS`. They are dropped on any other chain.
  const isAsWritten = isOwnChain && facts.blockIntervalMs >= WRITTEN_INTERVAL_MS
  const steadyMs = Math.max(steadyState.withinMs, usualSteadyMs(facts))
  // The faults are planned before a run measures the interval, so their limits must hold for the slowest chain that it
  // can measure.
  const slowest = { ...facts, blockIntervalMs: longestIntervalMs(facts, steadyMs) }
  const holds = (limit: Limit): boolean => (dependsOnPace(limit) ? isAsWritten : isPromised(limit, compiled, slowest))
  const faults = experiment.faults.map(fault => atOwnPeriod(stretched(fault, stretch), facts))
  const compiled = compile({ seed, faults }, facts.nodes)
  return {
    ...experiment,
    faults,
    ...(limits && { limits: limits.filter(holds) }),
    steadyState: { ...steadyState, withinMs: steadyMs },
    heal: {
      ...allowedLeaves(facts, compiled),
      ...heal,
      withinMs: stretch(heal.withinMs),
      ...(facts.blockIntervalFrom === 'measurement' && { withinBlocks: heal.withinMs / WRITTEN_INTERVAL_MS }),
      ...(observeMs !== undefined && {
        observeMs: Math.max(stretch(observeMs), usualObserveMs(steadyState.finalizing, facts)),
      }),
      // No other client promises to keep its pool when it stops, and Trellis cannot send transactions to every one.
      ...(lostTransactions !== undefined && isOwnChain && { lostTransactions }),
    },
  }
}

/**
 * Returns why even a sound chain of this testnet might fail the experiment, or undefined if it must pass. The
 * experiment must already be fitted to the testnet.
 */
export function whyUnfit(experiment: Experiment, testnet: Testnet): string | undefined {
  const expanded = expand(testnet)
  const facts = testnetFacts(expanded, lacksOf(testnet, 'local'), () => '', 0)
  const faults = compile(experiment, facts.nodes)
  // An experiment that expects the chain to stay split fits only if two sides can each finalize blocks.
  if (experiment.expect === 'apart')
    return networksDuring(faults, faults, facts).some(network => sidesWithQuorum(network, facts) > 1)
      ? undefined
      : 'its quorum does not let two sides finalize different blocks'
  if (facts.uses && faults.some(isLasting)) return 'a node that stays down may be one that connects the testnets'
  const own = faults.filter(({ fault }) => !fault.elsewhere)
  // A changing set is no obstacle, because `fitToChain` lets validators leave it.
  return whyBeyondFaultModel(
    { testnet: { ...facts, validators: 'fixed' }, faults: own },
    storagePromises(testnet, expanded),
  )
}

/**
 * Returns which changes of the validator set the heal accepts. If a chain has a changing set and does not say for how
 * long a validator may be away, any fault may get a validator removed.
 */
function allowedLeaves(facts: TestnetFacts, faults: readonly CompiledFault[]): Partial<Experiment['heal']> {
  if (facts.validators !== 'changing' || downtimeRuleOf(facts)) return {}
  // An experiment about changes must notice one that takes out the wrong validator.
  if (faults.some(({ traits }) => traits.changesValidators)) return { mayJailAbsent: true }
  return { validators: { leave: 'allowed', join: 'allowed', loseWeight: 'allowed' } }
}

/**
 * If a fault waits for a period that this chain does not have, this makes it wait for the chain's longest period that
 * fits into a run.
 */
function atOwnPeriod(fault: ExperimentFault, facts: TestnetFacts): ExperimentFault {
  const { when } = fault
  if (when?.boundary === undefined || facts.calendar?.some(({ name }) => name === when.boundary)) return fault
  const [longest] = nearPeriods(facts).sort((a, b) => entryMs(b, facts) - entryMs(a, facts))
  return longest ? { ...fault, when: { ...when, boundary: longest.name } } : fault
}

/** Returns the fault with `stretch` applied to its times and durations. */
function stretched(fault: ExperimentFault, stretch: (ms: number) => number): ExperimentFault {
  const { atMs, stage, durationMs, when, action } = fault
  const { after, withinMs, delayMs = 0 } = when ?? {}
  const drafts = listedDrafts({ fault })
  return {
    ...fault,
    atMs: stretch(atMs),
    ...(stage && { stage: { ...stage, atMs: stretch(stage.atMs) } }),
    durationMs: durationMs && stretch(durationMs),
    action: {
      ...action,
      ...(action.staggerMs && { staggerMs: stretch(action.staggerMs) }),
      ...(drafts.length > 0 && { drafts: drafts.map(({ atMs, draft }) => ({ atMs: stretch(atMs), draft })) }),
    },
    ...(when && {
      when: {
        ...when,
        delayMs: stretch(delayMs),
        ...(withinMs && { withinMs: stretch(withinMs) }),
        ...(after?.periodMs && { after: { ...after, periodMs: stretch(after.periodMs) } }),
      },
    }),
  }
}

/**
 * Tells whether a limit depends on the pace of the chain: on how many blocks fit into a fault, who makes them, and how
 * soon nodes reconnect. A limit that demands an exact depth does not.
 */
const dependsOnPace = ({ figure, atLeast }: Limit): boolean =>
  figure === 'producers' || ((figure === 'lag' || figure === 'reorgDepth') && atLeast === undefined)

/** Whether the chain promises what a limit on finality expects under these faults. Other limits always stay. */
function isPromised({ figure, during, is }: Limit, all: readonly CompiledFault[], facts: TestnetFacts): boolean {
  if (figure !== 'finality') return true
  if (!isFinalByVotes(facts.finality)) return false
  const own = all.filter(({ fault }) => (during === 'faults' && !fault.isImplied) || during === writtenName(fault))
  // A limit that names no fault is checked against the network as it is after all faults.
  const networks =
    own.length > 0
      ? networksDuring(own, all, facts)
      : [plannedConnectivity(facts.nodes, all).at(Number.MAX_SAFE_INTEGER)]
  if (is === 'stalls') return networks.every(network => sidesWithQuorum(network, facts) === 0)
  // Finality is promised if the faults last long enough to finalize a block, and some side always has a quorum. A slow
  // node, or one with a wrong clock, may not vote, so it is not counted.
  const doubtful = new Set(own.flatMap(({ traits, targets }) => (traits.impairs ? targets : [])))
  const lengthMs = own.length > 0 ? endOf(own) - Math.min(...own.map(({ fault }) => fault.atMs)) : Infinity
  return (
    lengthMs >= blocksToFinalize(checkpointBlocks(facts)) * facts.blockIntervalMs &&
    networks.every(network => sidesWithQuorum(network, facts, doubtful) > 0)
  )
}

/** Returns each state of the network while one of the faults `some` is in force. */
function networksDuring(some: readonly CompiledFault[], all: readonly CompiledFault[], { nodes }: TestnetFacts) {
  const connectivity = plannedConnectivity(nodes, all)
  return some.flatMap(fault => connectivity.between(plannedSpan(fault))).map(({ network }) => network)
}

/** Counts the sides of a partition that hear a quorum of the validators, leaving out the nodes in `without`. */
const sidesWithQuorum = (network: Reachability, facts: TestnetFacts, without = new Set<string>()): number =>
  network.sides().filter(([first]) => {
    const voters = network.heardBy(required(first, 'the first node of a side')).difference(without)
    return votingPower(voters, facts).hasQuorum
  }).length
