// The version of a result as JSON: a verdict, the result of a suite or a shard, or the report of a search. Other
// programs read these too, so a later release only adds fields (docs/reference/stored-formats.md).

import { type StoredData, StoredFormat } from '../../foundation/stored-format.ts'

/** The result of a suite may lack its `options`. Its runs show whether they were simulated, and with which seed. */
function toVersion2(result: StoredData): StoredData {
  const [first] = Array.isArray(result.runs) && !result.options ? result.runs : []
  const simulation = first?.verdict?.simulation
  if (!simulation) return result
  // `--seeds` numbers the seed, whose default is the name of the testnet.
  const seed = first.values?.seed === undefined ? simulation.seed : simulation.seed.replace(/-\d+$/, '')
  return { ...result, options: ['--simulated', ...(seed === result.testnet ? [] : ['--seed', seed])] }
}

export const resultFormat = new StoredFormat({ name: 'result', steps: { 2: toVersion2 } })
