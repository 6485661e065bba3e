// A soak on real processes: its verdict so far, a crash between two rounds, and Ctrl-C.
// @module-tag full

import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { eventually } from '../local/testnet-folder.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: soaked }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 2 } }
  network: { topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 2 }]`

const ROUND_WITHIN_MS = 180_000

/** Starts a soak, and resolves when its second round has been announced by the verdict so far. */
async function afterFirstRound({ isRunning = false } = {}) {
  const cli = commandLine(realNodes)
  onTestFinished(() => cli.remove())
  cli.file('testnet.yaml', testnet)
  if (isRunning) await cli.up(testnet)
  const listed = isRunning ? (await cli.run('nodes', '-o', 'json')).stdout : '[]'
  const nodes = JSON.parse(listed) as { name: string; pid: number }[]
  // The rounds of a shorter soak are shorter.
  const line = exampleOf('docs/guides/soak.md').text.replace('8h', '6m')
  const [, ...args] = (isRunning ? line.replace('testnet.yaml', 'soaked') : line).split(' ')
  const soak = cli.start([...args, '-o', 'json'], { TRELLIS_RUNS: 'runs' })
  const folder = await eventually(
    () =>
      globSync(join(cli.folder, 'runs/*-soak')).find(folder => {
        const file = join(folder, 'verdict.json')
        const { soak } = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Verdict) : {}
        return soak && soak.rounds.passed + soak.rounds.inconclusive > 0
      }),
    () => soak.output(),
    ROUND_WITHIN_MS,
  )
  return { cli, nodes, soak, folder }
}

test('shows its verdict so far, and ends with it on Ctrl-C', { timeout: 2 * ROUND_WITHIN_MS }, async () => {
  const { cli, soak, folder } = await afterFirstRound()
  const { stdout } = await cli.run('chaos', 'report', folder)
  expect(stdout).toMatch(/^○ Running: so far nothing has failed/)
  expect(stdout).toMatch(/^memory of miner-0 /m)
  soak.child.kill('SIGINT')
  const ended = await soak.ended
  expect(ended.code).toBe(2)
  expect(JSON.parse(ended.stdout)).toMatchObject({ cause: { kind: 'aborted' }, soak: { isRunning: false } })
  expect(readFileSync(join(folder, 'report.html'), 'utf8')).toContain('What drifts')
})

test('fails for a node that crashes just after a round', { timeout: 2 * ROUND_WITHIN_MS }, async () => {
  const { nodes, soak, folder } = await afterFirstRound({ isRunning: true })
  process.kill(nodes.find(({ name }) => name === 'miner-0')?.pid ?? Number.NaN, 'SIGKILL')
  const { code, stdout } = await soak.ended
  const verdict = JSON.parse(stdout) as Verdict
  expect(verdict).toMatchObject({ reason: expect.stringMatching(/in round 2: miner-0 /), cause: { finding: 'crash' } })
  expect(code).toBe(1)
  expect(existsSync(join(folder, verdict.soak?.decidingRound ?? '', 'logs/miner-0.log'))).toBe(true)
})
