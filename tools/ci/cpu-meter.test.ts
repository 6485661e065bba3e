import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { startCpuMeter } from './cpu-meter.ts'

const BURNED_SECONDS = 0.5
const burn = `while (process.cpuUsage().user < ${BURNED_SECONDS * 1e6}) for (let i = 0; i < 1e6; i++);`

/** Starts a process whose parent ends immediately. Resolves when it has used its CPU time; it lives until the test ends. */
async function burnAsOrphan(env: NodeJS.ProcessEnv): Promise<void> {
  const script = `${burn} console.log(process.pid); setTimeout(() => {}, 120_000)`
  const shell = spawn('sh', ['-c', '"$0" -e "$1" &', process.execPath, script], { env })
  const [pid] = await once(shell.stdout, 'data')
  onTestFinished(() => void process.kill(Number(pid)))
}

/** Resolves when the child has used its CPU time; it lives until the test ends. */
async function burnAsChild(): Promise<void> {
  const child = spawn(process.execPath, ['-e', `${burn} console.log('done'); setTimeout(() => {}, 120_000)`])
  onTestFinished(async () => {
    child.kill()
    await once(child, 'close')
  })
  await once(child.stdout, 'data')
}

test.runIf(process.platform === 'linux').each<[string, number, (envBefore: NodeJS.ProcessEnv) => Promise<unknown>]>([
  ['a child that has ended', 1, () => once(spawn(process.execPath, ['-e', burn]), 'close')],
  ['a child that still runs', 1, burnAsChild],
  ['a process that has outlived its parent', 1, () => burnAsOrphan(process.env)],
  ['a process of another file', 0, burnAsOrphan],
])('%s is counted %i times', async (_, count, run) => {
  const envBefore = { ...process.env }
  const { user, system } = process.cpuUsage()
  const stop = startCpuMeter()
  await run(envBefore)
  const seconds = stop()
  const own = process.cpuUsage({ user, system })
  // The kernel rounds each time down to a tick.
  expect(Math.floor((seconds - (own.user + own.system) / 1e6 + 0.05) / BURNED_SECONDS)).toBe(count)
})
