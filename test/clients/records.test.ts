// Runs of examples/clients/*-halves.yaml, recorded with the real clients in network namespaces.
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { parseRunRecord } from '../../api/run.ts'
import { judge } from '../../chaos/verdict/judge.ts'

test.each([
  ['cometbft-halves', 'one head on all nodes after 18.4 s'],
  ['btcd-halves', 'one head on all nodes after 3.9 s'],
])('the recorded run %s passes', (name, reason) => {
  const text = gunzipSync(readFileSync(new URL(`records/${name}.json.gz`, import.meta.url))).toString('utf8')
  expect(judge(parseRunRecord(text))).toMatchObject({ result: 'passed', fidelity: 'kernel', reason })
})
