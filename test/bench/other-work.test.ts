import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { CpuLedger } from './cpu-ledger.ts'
import { summarizeReadings, whyNotQuiet } from './other-work.ts'

/** Returns the readings of an hour in which other work takes this share of each second. */
function anHour(shareAt: (second: number) => number) {
  let used = 0
  return Array.from({ length: 3_600 }, (_, at) => {
    used += shareAt(at)
    return { at, used }
  })
}

test.each([
  ['a few idle daemons', () => 0.02, true],
  ['one busy second', (second: number) => Number(second === 100), true],
  ['steady work on a fifth of the cores', () => 0.2, false],
  ['a build of half a minute', (second: number) => Number(second > 100 && second < 130), false],
])('decides whether a machine with %s is quiet', (_, shareAt, isQuiet) => {
  expect(whyNotQuiet(summarizeReadings(anHour(shareAt))) === undefined).toBe(isQuiet)
})

test('does not call a machine quiet that it could not measure', () => {
  expect(whyNotQuiet(undefined)).toContain('only on Linux')
})

const burn = 'while (process.cpuUsage().user < 300_000) for (let i = 0; i < 1e6; i++);'
const onLinux = test.runIf(process.platform === 'linux')

onLinux('counts a process from before the benchmark as other work', async () => {
  const other = spawn(process.execPath, ['-e', `process.stdin.on('data', () => { ${burn} console.log() })`])
  onTestFinished(() => void other.kill())
  using ledger = new CpuLedger()
  other.stdin.write('\n')
  await once(other.stdout, 'data')
  expect(ledger.update()).toEqual([])
  expect(ledger.otherSeconds).toBeGreaterThan(0.15)
})

onLinux('counts a daemon of the benchmark, and a program that has ended between two updates', () => {
  using ledger = new CpuLedger()
  const daemon = Number(spawnSync('sh', ['-c', 'setsid sleep 600 >/dev/null 2>&1 & echo $!']).stdout)
  onTestFinished(() => void process.kill(daemon))
  spawnSync(process.execPath, ['-e', burn])
  expect(ledger.update().map(({ pid }) => pid)).toEqual([daemon])
  expect(ledger.shortLivedSeconds).toBeGreaterThan(0.25)
})
