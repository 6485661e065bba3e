// @module-tag full
// @module-tag judging
// A Compose project in real Docker, with services and settings that must not hold up a run.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import { readRecord } from '../../local/state/record.ts'
import { nodeConfigFile } from '../../local/state/state-folder.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { enginePrograms, startEngine } from './engines.ts'
import { testImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

test.skipIf('missing' in programs)('a project passes whose other services only build, fail or restart', async () => {
  const own = await startEngine()
  const cli = commandLine(own.env)
  onTestFinished(() => cli.remove().finally(own.stop))
  await testImage(own.engine, 'cometbft-alpine')
  await testImage(own.engine, 'busybox')

  const up = await cli.run('up', '-d', join(import.meta.dirname, '../fixtures/compose-helpers/testnet.yaml'))
  expect(up.code, up.stderr).toBe(0)
  expect(up.stderr).toMatch(/drops `pid: host` .* from node/)
  expect(up.stderr).toMatch(/drops `network_mode: bridge` .* from monitor/)
  const folder = join(cli.home, 'net')
  const base = () => readRecord(folder)?.nodes.find(({ name }) => name === 'base')
  await expect.poll(base, { timeout: 60_000 }).toMatchObject({ state: 'finished', exits: [{ code: 1 }] })
  expect(JSON.parse(readFileSync(nodeConfigFile(folder, 'node'), 'utf8')).dataPaths).toContain('/data/a')

  const file = cli.file('nap.yaml', experimentYaml('net', '{ name: nap, duration: 3s, pause: {} }'))
  const { stdout, stderr } = await cli.run('chaos', 'run', file, '-o', 'json')
  expect(stdout, stderr).toContain('"result"')
  const { result, reason, gaps }: Verdict = JSON.parse(stdout)
  expect(result, reason).toBe('passed')
  expect(gaps).toContainEqual(expect.objectContaining({ id: 'service-monitor', status: 'not-promised' }))
})
