// Judges the recorded runs of the planted bugs: as they are, and after each edit that must not hide a failure.

import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { parseRunRecord } from '../../../chaos/journal/record-file.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { bugs } from '../../mutants/bugs.ts'
import { withIdleFault, withLateMachine } from '../../mutants/edits.ts'
import type { Bench } from '../row.ts'
import { countsOf } from './counts.ts'

const edits: Readonly<Record<string, (record: RunRecord) => RunRecord>> = {
  'as recorded': record => record,
  'with a late machine early in the run': withLateMachine,
  'with an added fault that has no effect': withIdleFault,
}

export const plantedBugs: Bench = async ({ say }) => {
  const runs = Object.entries(bugs).map(([bug, { caught }]) => {
    const file = new URL(`../../mutants/records/${bug}.${caught[0]}.json.gz`, import.meta.url)
    return { bug, record: parseRunRecord(gunzipSync(readFileSync(file)).toString('utf8')) }
  })
  return Object.entries(edits).flatMap(([how, edit]) => {
    const results = runs.map(({ bug, record }) => {
      const { result, reason } = judge(edit(record))
      if (result !== 'failed') say(`${bug}, ${how}: ${result}: ${reason}`)
      return result
    })
    return countsOf(`planted bugs, ${how}`, results)
  })
}
