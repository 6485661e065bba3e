// A run that fails because one node damages its data and hangs, and what it must leave at any site.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { groupThreads } from '../../chaos/report/evidence/thread-groups.ts'
import { readRunFolder } from '../../sdk/run-folder/files.ts'
import { pastRuns } from '../../sdk/run-folder/store.ts'
import type { CommandLine } from '../local/command-line.ts'
import { expectResult } from '../support/overload.ts'
import { experimentFile } from './experiment.ts'

export const hangingChain = {
  script: join(import.meta.dirname, '../fixtures/scene/chain.mjs'),
  args: ['{name}', '{host}', '{port.api}', '{port.p2p}', '{peers}'],
  chain: { protocol: 'exec', blockInterval: '250ms', promises: { blocks: 'leader', finality: 'none' } },
  exec: { api: { head: { get: '/head' }, blocks: { get: '/blocks/{from}' } }, stopTimeout: '1s' },
  env: () => ({ DEADLOCKS: 'v-1', GENESIS_TIME: String(Date.now()) }),
}

/** Runs the experiment that makes `v-1` hang. Returns what the command printed, and what the run's folder has. */
export async function runIntoHang(cli: CommandLine, options: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const experiment = experimentFile(cli, {
    steadyState: { within: '2m', samples: 2 },
    faults: [{ name: 'nap', duration: '2s', select: { names: ['v-1'] }, pause: {} }],
    heal: { within: '5s', observe: '2s' },
  })
  const { stdout, stderr } = await cli.start(['chaos', 'run', experiment, ...options], env).ended
  const { folder } = pastRuns(join(cli.home, '.runs'))[0] ?? expect.unreachable(stderr)
  const evidence = readRunFolder(folder)
  expectResult(evidence.verdict ?? expect.unreachable(stderr), 'failed')
  return { ...evidence, ...groupThreads(evidence.threads ?? [], ['v-1']), folder, stdout, stderr }
}

/** Fails a run on the testnet of this file, and starts that again with the command that the run has printed. */
export async function expectSceneOfHang(cli: CommandLine, file: string): Promise<void> {
  const { stdout, stderr, folder, dataFile = '', groups, logs } = await runIntoHang(cli, ['--on', file])
  expect(stdout, stderr).toContain(` up --from ${dataFile}\n`)
  expect(stdout).toContain('the file has their keys')
  expect(dataFile.startsWith(join(cli.home, '.failures'))).toBe(true)
  expect(readdirSync(folder).filter(name => /\.tgz/.test(name))).toEqual([])

  expect(groups.map(({ state, counts }) => `${state} on ${[...counts.keys()]}`)).toContain('running on v-1')
  expect(groups[0]?.frames[1]).toContain('commitBlock')
  expect(readFileSync(join(folder, 'report.html'), 'utf8')).toMatch(/1 × running<\/b> in <code>process\.commitBlock/)
  // The logs end before anybody asks for the threads.
  expect(logs?.filter(({ text }) => /Debugger/.test(text))).toEqual([])
  expect(existsSync(join(cli.home, 'net'))).toBe(false)

  const restored = await cli.run('up', '--from', dataFile, '--detach')
  expect(restored.stderr).toContain('net continues from the failure in')
  await expect.poll(async () => (await cli.run('logs', 'net', 'v-1')).stdout).toContain('the store is damaged')
  const states = async () =>
    JSON.parse((await cli.run('nodes', 'net', '-o', 'json')).stdout).map(({ state }: { state: string }) => state)
  await expect.poll(states, { timeout: 60_000 }).toEqual(['ready', expect.stringMatching(/waiting|failed/), 'ready'])
}
