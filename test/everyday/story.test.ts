// The whole story through the command: a testnet comes up, is cut in two and loses a miner, heals, and is judged.
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: story
spec:
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
`
const experiment = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: cut-and-kill
spec:
  testnet: story
  steadyState: { samples: 3 }
  faults:
    - { name: cut, duration: 5s, partition: { shape: halves } }
    - { name: down, at: 1s, duration: 2s, select: { names: [miner-1] }, kill: {} }
  heal: { within: 20s, observe: 4s }
`

let cli: CommandLine
beforeEach(() => {
  cli = commandLine(realNodes)
})
afterEach(() => cli.remove())

test('a testnet is started, broken, judged and removed', async () => {
  const up = await cli.run('up', cli.file('testnet.yaml', testnet), '--detach')
  expect(up.code, up.stderr).toBe(0)

  const file = cli.file('experiment.yaml', experiment)
  const run = await cli.run('chaos', 'run', file, '--record', 'run.json', '-o', 'json')
  const verdict = JSON.parse(run.stdout || '{}') as Verdict
  expect([verdict.result, run.code], run.stdout + run.stderr).toEqual(['passed', 0])
  expect(verdict.targets.map(({ fault }) => fault).sort()).toEqual(['cut', 'down'])
  const again = await cli.run('chaos', 'judge', 'run.json', '-o', 'json')
  expect(again).toEqual({ code: 0, stdout: run.stdout, stderr: '' })

  // A runner that is killed during the cut leaves the last run.
  const killed = cli.start(['chaos', 'run', file])
  const journals = () => globSync(join(cli.home, '.runs/*/journal.jsonl')).map(path => readFileSync(path, 'utf8'))
  await expect.poll(() => journals().filter(text => text.includes('"hits"')).length, { timeout: 60_000 }).toBe(2)
  killed.child.kill('SIGKILL')
  await killed.ended
  const cut = await cli.run('chaos', 'judge')
  expect(cut).toMatchObject({ code: 2, stdout: expect.stringContaining('the journal ends before the run did') })
  expect(cut.stdout).not.toContain('report.html')

  const down = await cli.run('down', 'story')
  expect(down.code, down.stderr).toBe(0)
  expect(existsSync(join(cli.home, 'story'))).toBe(false)
})

test('the same story passes in virtual time', async () => {
  const files = [cli.file('experiment.yaml', experiment), '--on', cli.file('testnet.yaml', testnet)]
  const { code, stdout, stderr } = await cli.run('chaos', 'run', ...files, '--simulated')
  expect(code, stdout + stderr).toBe(0)
  expect(stdout).toMatch(/^✔ Passed: .*\nSimulated +seed/s)
  // A phase has one deadline, so its countdown does not jump.
  const [journal] = globSync(join(cli.home, '.runs/*/journal.jsonl'))
  const waits = readFileSync(journal!, 'utf8')
    .match(/^.*"kind":"wait".*$/gm)!
    .map(line => JSON.parse(line))
  const phases = new Map(waits.flatMap(({ phase, until }) => (until ? [[until, phase]] : [])))
  expect([...phases.values()].join()).toMatch(/^steady-state,inject,heal(,observe)?$/)
  // The long limit of the observation does not follow the short one of the heal.
  const observing = waits.filter(({ phase }) => phase === 'observe')
  expect(observing[0]).toMatchObject({ message: 'the nodes to stay on one chain', until: null })
  expect(observing.at(-1)).toMatchObject({ message: 'the last transactions and reads' })
})
