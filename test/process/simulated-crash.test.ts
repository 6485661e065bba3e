// A node that crashes or hangs in a simulation fails the run, wherever the run was started.
// @module-tag untimed
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { identityOf } from '../../local/state/process-identity.ts'
import { readExperiment, readTestnet } from '../../sdk/documents.ts'
import { pastRuns } from '../../sdk/run-folder/store.ts'
import { Simulator } from '../../sdk/simulated/simulator.ts'
import { commandLine, experimentYaml, testnetYaml } from '../local/command-line.ts'
import { eventually } from '../local/testnet-folder.ts'

const cli = commandLine()
afterAll(() => cli.remove())
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllEnvs()
})

const testnet = cli.file('small.yaml', testnetYaml('small', { miner: 4 }, '{ blockInterval: 500ms }'))
const experiment = cli.file(
  'cut.yaml',
  experimentYaml('small', '{ name: cut, duration: 4s, partition: { shape: halves } }'),
)
const WAIT_MS = 120_000

/**
 * Returns options for Node with which the first node that logs runs this code, in a timer of its own. The code gets the id of the
 * simulator as `realPid`, because each simulated node has a `process.pid` of its own.
 */
function planted(name: string, code: string): string {
  const source = `const stringify = JSON.stringify
    const realPid = process.pid
    if (process.argv[1].endsWith('sim.js')) JSON.stringify = (value, ...rest) => {
      const text = stringify(value, ...rest)
      if (!text?.includes('"level":') || !text.includes('"node":')) return text
      JSON.stringify = stringify
      setTimeout(() => { ${code} })
      return text
    }`
  return `--require ${join(cli.folder, cli.file(`${name}.cjs`, source))}`
}
const crashing = { NODE_OPTIONS: planted('crash', `throw new Error('planted bug')`) }
const looping = (pidFile: string): string =>
  planted(
    pidFile,
    `require('node:fs').writeFileSync(${JSON.stringify(join(cli.folder, pidFile))}, String(realPid)); for (;;);`,
  )
const loopingPid = (pidFile: string): Promise<number> =>
  eventually(
    // The file is empty for a moment after it has been created.
    () => existsSync(join(cli.folder, pidFile)) && (Number(cli.read(pidFile)) || undefined),
    () => pidFile,
    WAIT_MS,
  )
const failure = { result: 'failed', reason: 'the simulation crashed: planted bug' }

test.each([
  [[], failure],
  [['--seeds', '1'], { result: 'failed', runs: [{ verdict: failure }] }],
])('a crash fails `chaos run %s`', async (flags, result) => {
  const { code, stdout, stderr } = await cli.start(
    ['chaos', 'run', experiment, '--simulated', ...flags, '-o', 'json'],
    crashing,
  ).ended
  expect(code, stdout + stderr).toBe(1)
  expect(JSON.parse(stdout)).toMatchObject(result)
})

test('a crash is a failure of the search', async () => {
  const search = cli.start(['explore', testnet, '--simulated', '--runs', '1', '--faults', 'pause'], crashing)
  await eventually(
    () => /^failed: /m.test(search.output().stderr) || search.child.exitCode !== null,
    search.output,
    WAIT_MS,
  )
  search.child.kill('SIGTERM')
  expect((await search.ended).stderr).toContain(`failed: ${failure.reason}`)
})

test('a simulation in which virtual time stands still ends as a defect', async () => {
  vi.stubEnv('NODE_OPTIONS', looping('hung'))
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  const ended = new Simulator(join(import.meta.dirname, '../../dist/sim.js')).run({
    testnet: readTestnet(join(cli.folder, testnet), undefined),
    experiment: readExperiment(join(cli.folder, experiment)).value,
    seed: 'small',
  })
  await loopingPid('hung')
  vi.advanceTimersByTime(300_000)
  await expect(ended).rejects.toMatchObject({ isDefect: true, message: expect.stringContaining('the simulation hung') })
})

test('a simulator that hangs ends with a command that is killed', async () => {
  const { child } = cli.start(['chaos', 'run', experiment, '--simulated'], { NODE_OPTIONS: looping('orphan') })
  const pid = await loopingPid('orphan')
  const identity = identityOf(pid)
  expect(identity).toBeDefined()
  child.kill('SIGKILL')
  await eventually(
    () => identityOf(pid) !== identity,
    () => pid,
  )
})

test.each(['command', 'simulator'])('a %s that is killed in a fault leaves a journal that is judged', async killed => {
  const long = cli.file(
    'long.yaml',
    experimentYaml('small', '{ name: cut, duration: 20m, partition: { shape: halves } }'),
  )
  const pidFile = JSON.stringify(join(cli.folder, `${killed}.pid`))
  const env = {
    TRELLIS_RUNS: join(cli.folder, killed),
    NODE_OPTIONS: planted(killed, `require('node:fs').writeFileSync(${pidFile}, String(realPid))`),
  }
  const { child, ended, output } = cli.start(['chaos', 'run', long, '--simulated', '-o', 'json'], env)
  const journal = () => join(pastRuns(env.TRELLIS_RUNS)[0]?.folder ?? cli.folder, 'journal.jsonl')
  await eventually(
    () => existsSync(journal()) && /"injectedAt":\d/.test(readFileSync(journal(), 'utf8')),
    output,
    WAIT_MS,
  )
  process.kill(killed === 'command' ? child.pid! : Number(cli.read(`${killed}.pid`)), 'SIGKILL')
  const { stdout } = await ended
  const verdict = { result: 'inconclusive', fidelity: 'simulated', targets: [{ fault: 'cut' }] }
  if (killed === 'simulator')
    expect(JSON.parse(stdout)).toMatchObject({ ...verdict, reason: 'aborted: the simulator ended with SIGKILL' })
  expect(JSON.parse((await cli.run('chaos', 'judge', journal(), '-o', 'json')).stdout)).toMatchObject(verdict)
})
