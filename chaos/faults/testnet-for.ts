// Adapts a Testnet to its experiments, because some faults need a testnet that was started for them. A power loss
// covers a node's whole life only if its writes were watched from the start, and generated transactions find more if
// the nodes differ.

import type { z } from 'zod'
import { canHaveCoverage, possibleDifferences, type testnetSpecSchema } from '../../api/testnet/testnet.ts'
import { writtenTraits } from './table.ts'

type Experiments = readonly { readonly spec: { readonly faults?: readonly object[] | undefined } }[]

interface StartedTestnet {
  readonly spec: Pick<z.input<typeof testnetSpecSchema>, 'chaos' | 'groups' | 'compose'>
}

/**
 * Returns the testnet with the defaults of `spec.chaos` that the experiments call for. Values that the testnet sets
 * itself are kept.
 */
export function testnetFor<Document extends StartedTestnet & { readonly others?: readonly Document[] }>(
  testnet: Document,
  experiments: Experiments,
): Document {
  const { spec } = testnet
  const faults = experiments.flatMap(experiment => experiment.spec.faults ?? [])
  const losesPower = faults.some(fault => writtenTraits(fault).loses === 'unsynced-writes')
  const differences = faults.some(fault => 'transactions' in fault) ? possibleDifferences(spec) : []
  const mayDiffer = differences.length > 0
  const defaults = {
    ...(losesPower && { watchWrites: true }),
    ...(mayDiffer && { differences }),
  }
  const others = testnet.others?.map(other => testnetFor(other, experiments))
  return {
    ...testnet,
    ...(others && { others }),
    ...((losesPower || mayDiffer) && { spec: { ...spec, chaos: { ...defaults, ...spec.chaos } } }),
  }
}

/**
 * Returns the testnet with coverage for all its clients. A testnet that turns coverage off keeps it off, unless
 * `isDemanded` is true.
 */
export function withCoverage<Document extends StartedTestnet & { readonly others?: readonly Document[] }>(
  testnet: Document,
  isDemanded = false,
): Document {
  const { spec } = testnet
  const coverage = isDemanded || (spec.chaos?.coverage ?? true)
  const others = testnet.others?.map(other => withCoverage(other, isDemanded))
  return {
    ...testnet,
    ...(others && { others }),
    ...(canHaveCoverage(spec) && { spec: { ...spec, chaos: { ...spec.chaos, coverage } } }),
  }
}
