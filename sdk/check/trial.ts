// What `trellis check FILE` runs: the smallest form of a testnet, and the experiments on it. Pure.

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

/** With four validators every quorum can spare one. */
const SIZES = [2, 3, 4]

const isThereFromTheStart = ({ role, joins }: TestnetGroup): boolean => role !== 'twin' && role !== 'attacker' && !joins

/** Returns the experiment of the check. It only watches attached nodes, and a chain that cannot spare a node without its blocks. */
export function trialExperiment(testnet: Testnet): ChaosExperiment {
  const mayStop =
    canAt(testnet, 'supervisor') && (!mayForgetBlocks(chainPromises(testnet)) || mustSurviveStops(testnet))
  return mayStop ? stoppingExperiment(testnet) : experimentWith(testnet, [])
}

const mustSurviveStops = (testnet: Testnet): boolean =>
  !whyUnfit(experimentOn(stoppingExperiment(testnet), testnet), testnet)

/**
 * Returns an experiment that restarts nodes and then kills them. It stops all of them together, so that no peer can hide what one
 * has lost. Where a node may lose everything, it stops only one validator.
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

/** Returns a power loss that shows whether Trellis sees the client's writes; undefined where no run needs that. */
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
 * Returns a form for each Testnet of a file, in the order of their start. Its others are those that it needs, with all their nodes and
 * services. None has bridges, which get a trial of their own.
 */
export function checkedForms(file: Testnet, keepsAllNodes: boolean): Testnet[] {
  const all = testnetsIn(file).map(({ spec: { bridges: _, ...spec }, ...header }): Testnet => ({ ...header, spec }))
  const named = (names: readonly string[]): Testnet[] =>
    names.flatMap(name => all.filter(({ metadata }) => metadata.name === name))
  return named(orderTestnets(all).order).map(own => {
    const needed = new Set([keepsAllNodes ? own : smallestForm(own)])
    for (const each of needed)
      for (const other of [...named(neededTestnets(each)), ...sharingProject({ ...each, others: all })])
        if (other !== own) needed.add(other)
    return joinTestnets([...needed])
  })
}

/**
 * Returns the testnet with the fewest validators, from two on, that is valid and must survive the experiment. Each other group keeps a
 * node, because it may have an adapter of its own or be the sentries of another. Without such a form it returns the testnet itself.
 */
export function smallestForm(testnet: Testnet): Testnet {
  if (!canAt(testnet, 'members')) return testnet
  const forms = SIZES.flatMap(size => {
    const checked = checkPlain(testnetKind, withValidators(testnet, size))
    return 'value' in checked ? checked.value : []
  })
  return forms.find(mustSurviveStops) ?? testnet
}

function withValidators(testnet: Testnet, size: number): Testnet {
  const kept = testnet.spec.groups.filter(isThereFromTheStart)
  let spare = size - kept.filter(isProducer).length
  const groups = kept.map(group => {
    const wanted = isProducer(group) ? 1 + Math.max(0, spare) : 1
    const count = Math.min(group.count, wanted)
    if (isProducer(group)) spare -= count - 1
    return { ...group, count, overrides: group.overrides.filter(({ index }) => index < count) }
  })
  // The check is one of the client, and the nodes that services use may be gone.
  const { services: _, ...spec } = testnet.spec
  return { ...testnet, spec: { ...spec, groups } }
}
