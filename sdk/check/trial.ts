// Builds what `trellis check FILE` runs: the smallest form of a testnet, and the experiments on it.

import { testnetKind } from '../../api/check/testnet.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { checkPlain } from '../../api/parsing/parse.ts'
import { mayForgetBlocks } from '../../api/testnet/promises.ts'
import { isProducer } from '../../api/testnet/roles.ts'
import {
  joinTestnets,
  neededTestnets,
  orderTestnets,
  sharingProject,
  testnetsIn,
} from '../../api/testnet/several-testnets.ts'
import { runsClients, type Testnet, type TestnetGroup } from '../../api/testnet/testnet.ts'
import { type ChaosExperiment, experimentSchema } from '../../chaos/experiment/schema.ts'
import { canAt } from '../../testnet/experiments/abilities.ts'
import { experimentOn } from '../../testnet/experiments/heal-time.ts'
import { whyUnfit } from '../../testnet/experiments/portable.ts'
import { chainPromises } from '../../testnet/experiments/promises.ts'

/** The check tries these numbers of validators. With four, every quorum can spare one. */
const VALIDATOR_COUNTS = [2, 3, 4]

const isThereFromTheStart = ({ role, joins }: TestnetGroup): boolean => role !== 'twin' && role !== 'attacker' && !joins

/**
 * Returns the experiment of the check. It has no faults if the nodes are attached, or if a stopped node may lose its
 * blocks and the chain cannot spare that node.
 */
export function trialExperiment(testnet: Testnet): ChaosExperiment {
  const mayStop =
    canAt(testnet, 'supervisor') && (!mayForgetBlocks(chainPromises(testnet)) || mustSurviveStops(testnet))
  return mayStop ? stoppingExperiment(testnet) : experimentWith(testnet, [])
}

/** Tells whether the chain promises to survive the restart and the kill of `stoppingExperiment`. */
const mustSurviveStops = (testnet: Testnet): boolean =>
  !whyUnfit(experimentOn(stoppingExperiment(testnet), testnet), testnet)

/**
 * Returns an experiment that restarts nodes and then kills them. It stops all nodes together, so that no peer can hide
 * what a node has lost. If a node is allowed to lose all its blocks, it stops only one validator.
 */
function stoppingExperiment(testnet: Testnet): ChaosExperiment {
  const isForgetful = mayForgetBlocks(chainPromises(testnet))
  const groups = testnet.spec.groups.filter(isThereFromTheStart).map(({ name }) => name)
  const select = { groups, ...(isForgetful && { roles: ['validator'], count: 1, seed: 'one' }) }
  const common = { duration: '2s', select }
  const faults = [
    { name: 'restart', ...common, restart: {} },
    { name: 'kill', when: { after: 'restart', event: 'restarted', delay: '5s' }, ...common, kill: {} },
  ]
  return experimentWith(testnet, faults)
}

/**
 * Returns an experiment with a power loss, which shows whether Trellis sees the client's writes. Returns undefined if
 * no run on this testnet needs that.
 */
export function trialPowerLoss(testnet: Testnet): ChaosExperiment | undefined {
  if (!canAt(testnet, 'powerLoss') || !runsClients(testnet.spec)) return undefined
  const groups = testnet.spec.groups.filter(isThereFromTheStart).map(({ name }) => name)
  const experiment = experimentWith(testnet, [{ name: 'power', duration: '1s', select: { groups }, powerLoss: {} }])
  return whyUnfit(experimentOn(experiment, testnet), testnet) ? undefined : experiment
}

export function experimentWith(testnet: Testnet, faults: readonly object[]): ChaosExperiment {
  return experimentSchema.parse({
    apiVersion: API_VERSION,
    kind: 'ChaosExperiment',
    metadata: { name: 'check' },
    spec: { testnet: testnet.metadata.name, portable: true, faults },
  })
}

/**
 * Returns the form in which each Testnet of a file is checked, in the order of their start. The `others` of a form are
 * the testnets that it needs, with all their nodes and services. The forms have no bridges, because those get a trial
 * of their own.
 */
export function checkedForms(file: Testnet, keepsAllNodes: boolean): Testnet[] {
  const all = testnetsIn(file).map(({ spec: { bridges: _, ...spec }, ...header }): Testnet => ({ ...header, spec }))
  const named = (names: readonly string[]): Testnet[] =>
    names.flatMap(name => all.filter(({ metadata }) => metadata.name === name))
  return named(orderTestnets(all).order).map(checked => {
    const needed = new Set([keepsAllNodes ? checked : smallestForm(checked)])
    for (const each of needed)
      for (const other of [...named(neededTestnets(each)), ...sharingProject({ ...each, others: all })])
        if (other !== checked) needed.add(other)
    return joinTestnets([...needed])
  })
}

/**
 * Shrinks the testnet to the fewest validators, at least two, with which it is valid and must survive the experiment.
 * Every other group keeps one node, because it may have its own adapter or be the sentries of another group. If there
 * is no such form, it returns the testnet unchanged.
 */
export function smallestForm(testnet: Testnet): Testnet {
  if (!canAt(testnet, 'members')) return testnet
  const forms = VALIDATOR_COUNTS.flatMap(size => {
    const checked = checkPlain(testnetKind, withValidators(testnet, size))
    return 'value' in checked ? checked.value : []
  })
  return forms.find(mustSurviveStops) ?? testnet
}

/** Returns the testnet with about `size` validators, and one node in every other group that runs from the start. */
function withValidators(testnet: Testnet, size: number): Testnet {
  const kept = testnet.spec.groups.filter(isThereFromTheStart)
  let spare = size - kept.filter(isProducer).length
  const groups = kept.map(group => {
    const wanted = isProducer(group) ? 1 + Math.max(0, spare) : 1
    const count = Math.min(group.count, wanted)
    if (isProducer(group)) spare -= count - 1
    return { ...group, count, overrides: group.overrides.filter(({ index }) => index < count) }
  })
  // Services are dropped, because the check is about the client, and the nodes that they use may be gone.
  const { services: _, ...spec } = testnet.spec
  return { ...testnet, spec: { ...spec, groups } }
}
