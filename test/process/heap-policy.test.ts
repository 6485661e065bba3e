import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { nextWorkload } from '../../node/heap-policy.ts'
import { nodeFlags } from '../../operator/local/program.ts'

const times = (count: number, workMs: number): number[] => Array(count).fill(workMs)

test.each([
  ['while it starts', [1_200, 700, 50], 'calm'],
  ['after two seconds of sync', [1_800, 1_800], 'busy'],
  ['under a steady load', times(15, 350), 'busy'],
  ['in a pause of a sync', [1_800, 1_800, 0, 0], 'busy'],
  ['soon after a long sync', [...times(600, 1_800), ...times(15, 40)], 'calm'],
])('the state of a node %s', (_, ticks, state) => {
  expect(ticks.reduce(nextWorkload, { state: 'calm', excessMs: 0 }).state).toBe(state)
})

test('V8 obeys: the young generation grows only after the process has become busy', () => {
  const program = `
    require(${JSON.stringify(join(import.meta.dirname, '../../node/heap-policy.ts'))}).adaptHeapToWorkload()
    const youngBytes = () => v8.getHeapSpaceStatistics().find(space => space.space_name === 'new_space').space_size
    const allocate = () => Array.from({ length: 500_000 }, () => ({}))
    allocate()
    console.log(String(youngBytes()))
    while (process.cpuUsage().user < 3e6);
    setTimeout(() => allocate() && console.log(String(youngBytes())))`
  const output = execFileSync(process.execPath, [...nodeFlags, '-e', program], { encoding: 'utf8' })
  const [calm, busy] = output.split('\n').map(Number)
  expect(busy).toBeGreaterThan(2 * calm!)
}, 120_000)
