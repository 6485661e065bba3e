// A power loss covers a node's whole life only if its testnet was started for that.

import type { Testnet } from '../../api/testnet.ts'
import { writtenTraits } from './table.ts'

type Experiments = readonly { readonly spec: { readonly faults?: readonly object[] | undefined } }[]

/** Returns the testnet with `chaos.watchWrites` if one of the experiments has a power loss, unless it sets that. */
export function withWriteWatch<
  Document extends { readonly spec: Pick<Testnet['spec'], 'chaos'>; readonly others?: readonly Document[] },
>(testnet: Document, experiments: Experiments): Document {
  const faults = experiments.flatMap(({ spec }) => spec.faults ?? [])
  if (!faults.some(fault => writtenTraits(fault).loses === 'unsynced-writes')) return testnet
  const others = testnet.others?.map(other => withWriteWatch(other, experiments))
  return {
    ...testnet,
    ...(others && { others }),
    spec: { ...testnet.spec, chaos: { watchWrites: true, ...testnet.spec.chaos } },
  }
}
