// @module-tag full
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { nextLoad } from '../../node/heap-policy.ts'
import { nodeFlags } from '../../testnet/program.ts'

const times = (count: number, workMs: number): number[] => Array(count).fill(workMs)

test.each([
  ['while it starts', [1_200, 700, 50], 'calm'],
  ['after two seconds of sync', [1_800, 1_800], 'busy'],
  ['under a steady load', times(15, 350), 'busy'],
  ['in a pause of a sync', [1_800, 1_800, 0, 0], 'busy'],
  ['soon after a long sync', [...times(600, 1_800), ...times(15, 40)], 'calm'],
])('the state of a node %s', (_, ticks, state) => {
  expect(ticks.reduce(nextLoad, { state: 'calm', excessMs: 0 }).state).toBe(state)
})

/** The lines that a program prints in a process with the policy and the flags of a node. */
function outputOf(program: string, ...flags: string[]): string[] {
  const policy = JSON.stringify(join(import.meta.dirname, '../../node/heap-policy.ts'))
  const args = [
    ...nodeFlags,
    ...flags,
    '-e',
    `const countTransactions = require(${policy}).adaptHeapToLoad()\n${program}`,
  ]
  return execFileSync(process.execPath, args, { encoding: 'utf8' }).trim().split('\n')
}

test('the young generation and the slabs of buffers grow only after the process has become busy', () => {
  const [calm, busy] = outputOf(`
    const youngBytes = () => v8.getHeapSpaceStatistics().find(space => space.space_name === 'new_space').space_size
    const slabBytes = () => Array.from({ length: 100 }, () => Buffer.allocUnsafe(1_000)).at(-1).buffer.byteLength
    const allocate = () => Array.from({ length: 500_000 }, () => ({}))
    const report = () => allocate() && console.log(JSON.stringify({ young: youngBytes(), slab: slabBytes() }))
    report()
    while (process.cpuUsage().user < 3e6);
    setTimeout(report)`).map(line => JSON.parse(line) as { young: number; slab: number })
  expect(busy!.young).toBeGreaterThan(2 * calm!.young)
  expect(busy!.slab).toBeGreaterThan(2 * calm!.slab)
}, 120_000)

test('the modules of Node that a node needs are not compiled again, as others are', () => {
  const compiled = outputOf(
    `for (const name of ['crypto', 'http', 'net', 'stream', 'zlib', 'http2']) require(name)
    const { compiledWithoutCache } = require('internal/test/binding').internalBinding('builtins').getCacheUsage()
    for (const name of compiledWithoutCache) console.log(name)`,
    '--expose-internals',
    '--no-warnings',
  )
  expect(compiled.filter(name => !name.startsWith('internal/'))).toEqual(['http2'])
})

test('many transactions make a node busy, however little CPU time they take', () => {
  const [before, after] = outputOf(`
    console.log(String(Buffer.poolSize))
    countTransactions(2_500)
    setTimeout(() => console.log(String(Buffer.poolSize)), 1_100)`).map(Number)
  expect(after).toBeGreaterThan(before!)
})
