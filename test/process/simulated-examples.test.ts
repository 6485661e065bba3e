// The experiments of examples/ and of its library, unchanged and in virtual time: each passes. `npm run bench -- attacks` runs
// all of examples/attacks, and simulated-attacks.test.ts the cheapest.
// @module-tag full
// @module-tag untimed
import { globSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'

const examplesOf = (kind: string): string[] =>
  globSync('examples/{,chaos/}*.yaml')
    .filter(file => readFileSync(file, 'utf8').includes(`\nkind: ${kind}\n`))
    .sort()

const cli = commandLine()
afterAll(() => cli.remove())

const simulate = (file: string, ...options: string[]) => cli.run('chaos', 'run', file, '--simulated', ...options)

test.each(examplesOf('ChaosExperiment'))('%s passes', async file => {
  const { code, stdout, stderr } = await simulate(resolve(file))
  expect(code, stdout + stderr).toBe(0)
})

test.each(examplesOf('Testnet'))('%s recovers from the restart of a miner', async file => {
  const fault = '{ name: restart, duration: 2s, select: { roles: [miner], count: 1 }, restart: {} }'
  const experiment = cli.file('restart.yaml', experimentYaml('any', fault))
  const { code, stdout, stderr } = await simulate(experiment, '--on', resolve(file))
  expect(code, stdout + stderr).toBe(0)
})

test('the command that repeats a seed of a matrix comes with the combination to look at', async () => {
  const fault = '{ name: restart, duration: 2s, select: { roles: [miner], count: 1 }, restart: {} }'
  const matrix = '  matrix: [{ field: faults.restart.duration, values: [2s, 3s] }]\n'
  const experiment = cli.file('matrix.yaml', experimentYaml('any', fault) + matrix)
  const { stderr } = await simulate(experiment, '--on', resolve('examples/static-ring.yaml'), '--seeds', '1')
  expect(stderr).toMatch(/the slowest to heal with duration [23]s: `trellis chaos run .* --seed \S+-1`/)
})

test('other seeds cut other random halves', async () => {
  const { stdout, stderr } = await simulate(resolve('examples/chaos/random-halves.yaml'), '--seeds', '3', '-o', 'json')
  const { runs } = JSON.parse(stdout || '{"runs":[]}') as { runs: { verdict: Verdict }[] }
  expect(new Set(runs.map(({ verdict }) => JSON.stringify(verdict.targets))).size, stderr).toBeGreaterThan(1)
})

test('the README of the library lists its experiments', () => {
  const listed = readFileSync('examples/chaos/README.md', 'utf8').matchAll(/^\| \[[\w-]+\]\((.+?)\)/gm)
  expect(Array.from(listed, ([, file]) => `examples/chaos/${file}`)).toEqual(globSync('examples/chaos/*.yaml').sort())
})
