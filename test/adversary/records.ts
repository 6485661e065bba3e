// Runs that were recorded on real testnets, one for each network stack and kind of fault. All of them healed.
import { readdirSync, readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'

const folder = new URL('../fixtures/records/', import.meta.url)

/** Each entry has the name of a run, and a function that returns a copy of its record to change. */
export const recordedRuns: readonly (readonly [name: string, copy: () => RunRecord])[] = readdirSync(folder)
  .sort()
  .map(file => {
    const record = parseRunRecord(gunzipSync(readFileSync(new URL(file, folder))).toString('utf8'))
    // The runner of these records did not read old blocks yet.
    record.testnet.acceptGaps = ['history']
    return [file.replace('.json.gz', ''), () => structuredClone(record)]
  })
