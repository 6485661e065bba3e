// The numbers that a chain gives its blocks must not change a verdict, so recorded runs are judged again with gaps between their heights.

import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { judge } from '../../chaos/verdict/judge.ts'

/** The gaps are uneven, and wider than any lag that the judge allows. */
const spread = (height: number): number => 7 * height + (height % 3)

function withGaps(text: string): RunRecord {
  const isHeight = (key: string): boolean => key === 'height' || key === 'fromHeight'
  const current = JSON.stringify(parseRunRecord(text))
  const record: RunRecord = JSON.parse(current, (key, value) => (isHeight(key) ? spread(value) : value))
  for (const { status } of record.samples)
    if (status?.recent)
      status.heights = status.recent.map((_, depth) => spread(Math.floor(status.head.height / 7) - depth))
  return record
}

function outcomeOf(record: RunRecord) {
  const { result, findings, phases } = judge(record)
  return {
    result,
    findings: findings.map(({ id, passed, figures: { deepestBlocks, lostBlocks } }) => ({
      id,
      passed,
      deepestBlocks,
      lostBlocks,
    })),
    // The steady state begins at the genesis, whose height no block tells.
    phases: phases
      .slice(1)
      .map(({ blockRate, lag, finalized, finalityLag }) => ({ blockRate, lag, finalized, finalityLag })),
  }
}

test.each([
  'sound-lottery.halves',
  'sound-lottery-pruned.isolate-miner',
  'sound-slots.halves',
  'sound-turns.back-without-data',
  'commits-with-half.halves',
  'finality-halts.halves',
  'flushes-at-exit.kill-all',
  'mines-invalid-blocks.isolate-miner',
  'remakes-chain.isolate-miner',
  'reverts-final.isolate-miner',
  'stores-nothing.restart-all',
])('%s has the same findings and figures with gaps', name => {
  const text = gunzipSync(readFileSync(new URL(`../mutants/records/${name}.json.gz`, import.meta.url))).toString('utf8')
  expect(outcomeOf(withGaps(text))).toEqual(outcomeOf(parseRunRecord(text)))
})
