import { expect, test } from 'vitest'
import { type Coverage, mergeCoverage, NEVER_RAN, summarizeCoverage } from '../../api/observing/coverage.ts'
import { coverageTexts, hardlyReached } from './coverage-text.ts'
import { lcovOf } from './formats/lcov.ts'

/** Each package has one file and one function, which begins at its first line. */
const coverageWith = (packages: Record<string, number[]>): Coverage => ({
  unseen: [],
  programs: [
    {
      id: 'a',
      name: 'chaind',
      unit: 'line',
      files: Object.entries(packages).map(([name, ranAfterMs]) => ({
        path: `${name}/main.go`,
        package: `example.org/chain/${name}`,
        lines: ranAfterMs.map((_, index) => index + 1),
        ranAfterMs,
        functions: [{ name: `${name}.Run`, line: 1, ranAfterMs: ranAfterMs[0]!, during: [] }],
      })),
    },
  ],
})
const never = (count: number): number[] => Array(count).fill(NEVER_RAN)

test('code ran only under faults if no node ran it before them', () => {
  const merged = mergeCoverage(
    coverageWith({ store: [0, 900, 900, NEVER_RAN, NEVER_RAN] }),
    coverageWith({ store: [500, 0, 700, 300, NEVER_RAN] }),
  )
  expect(merged).toEqual(coverageWith({ store: [0, 0, 700, 300, NEVER_RAN] }))
  expect(coverageTexts(summarizeCoverage(merged))).toEqual([
    '80 % of chaind ran: 4 of 5 lines, 2 of them only under faults',
  ])
})

test('the two tests of the tracefile add up to all that ran', () => {
  const [before, only] = lcovOf(coverageWith({ store: [0, 40, NEVER_RAN] })).split('end_of_record\n')
  const head = 'SF:store/main.go\nFN:1,store.Run\n'
  expect(before).toBe(`TN:before_faults\n${head}FNDA:1,store.Run\nFNF:1\nFNH:1\nDA:1,1\nDA:2,0\nDA:3,0\nLF:3\nLH:1\n`)
  expect(only).toBe(`TN:only_under_faults\n${head}FNDA:0,store.Run\nFNF:1\nFNH:0\nDA:1,0\nDA:2,1\nDA:3,0\nLF:3\nLH:1\n`)
})

test('a search names the packages that hardly ran, and first those that an untried fault or a setting would reach', () => {
  const packages = { rpc: never(90), statesync: [0, ...never(24)], evidence: never(10), mempool: never(20), p2p: [0] }
  expect(hardlyReached(summarizeCoverage(coverageWith(packages)), ['transactions'])).toEqual([
    '4 % of statesync was reached; try a group with `joins` and `sync: snapshot`',
    '0 % of evidence was reached; try the fault `twins`',
    '0 % of rpc was reached',
    '0 % of mempool was reached',
  ])
})
