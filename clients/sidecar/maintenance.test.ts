import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { MaintenanceOrder } from '../../api/control/maintenance.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { MaintenanceFile } from '../../runtime/supervisor/maintenance-file.ts'
import { ClientProcess } from './client-process.ts'
import { maintain } from './maintenance.ts'

const sh = (script: string): string[] => ['sh', '-c', script]
const KEY = 'k'.repeat(32)

function stoppedNode() {
  const dataDir = mkdtempSync(join(tmpdir(), 'trellis-client-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  writeFileSync(join(dataDir, 'chaind'), '#!/bin/sh\necho "own $1"', { mode: 0o700 })
  const files = { 'app.toml': 'a = 1\nb = 2\n', 'key.json': JSON.stringify({ value: KEY }) }
  const client = { command: [join(dataDir, 'chaind')], processes: [], env: {}, files, initial: {}, ports: { api: 9 } }
  const config = {
    name: 'a-0',
    dataDir,
    keys: { network: KEY },
    genesis: { chainId: 'c' },
    client,
  } as unknown as SidecarConfig
  const file = new MaintenanceFile(dataDir)
  const node = { ...thisProcess, writeOutput: () => {} }
  const newClient = () => new ClientProcess({ node, config, onEnd: () => expect.unreachable() })
  const start = () => maintain(config, newClient())
  const order = async (fields: Partial<MaintenanceOrder>) => {
    file.write({ order: { id: 'x', endsAt: Date.now() + 60_000, timeoutMs: 20_000, ...fields } })
    await start()
    return file.reportOn('x')
  }
  return { dataDir, file, newClient, start, order, read: (path: string) => readFileSync(join(dataDir, path), 'utf8') }
}

test("commands run once, in order, with the client's program, and no key is in their output", async () => {
  const { order, start, read } = stoppedNode()
  const report = await order({ run: [['chaind', '{name}:{port.api}'], sh('echo >> runs; cat key.json')] })
  expect(report).toMatchObject({ exitCode: 0, output: expect.stringMatching(/own a-0:9\n.*\(redacted\)/s) })
  expect(await start()).toEqual({})
  expect(read('runs')).toBe('\n')
})

test('a file that is written at every start stays changed, and one with state is changed only once', async () => {
  const { order, newClient, read, dataDir } = stoppedNode()
  await order({ files: { 'app.toml': { a: 5 }, 'state.json': '{}' } })
  await order({ files: { 'app.toml': { c: '{chain}' } } })
  writeFileSync(join(dataDir, 'state.json'), 'signed')
  await newClient().changeFiles({})
  expect([read('app.toml').trim(), read('state.json')]).toEqual(['a = 5\nb = 2\nc = "c"', 'signed'])
})

test.each<[Partial<MaintenanceOrder>, object]>([
  [{ run: [sh('echo no >&2; exit 3'), ['never']] }, { exitCode: 3, output: expect.stringMatching(/\nno\n$/) }],
  [{ run: [['no-such-program']] }, { problem: expect.stringContaining('cannot be started') }],
  [{ run: [sh('sleep 600; :')], timeoutMs: 200 }, { problem: 'was killed after its timeout of 200 ms' }],
  [{ run: [['echo', '{port.none}']] }, { problem: expect.stringContaining('no {port.none}') }],
  [{ files: { 'none.toml': { a: 1 } } }, { problem: expect.stringContaining('no such file') }],
])('%j is reported as failed', async (fields, report) => {
  expect(await stoppedNode().order(fields)).toMatchObject(report)
})

test('an order that has expired is not begun, and one that was cut off is not repeated', async () => {
  const { order, file, start } = stoppedNode()
  expect(await order({ run: [['false']], endsAt: 1 })).toBeUndefined()
  file.write({ order: { ...file.read()!.order, endsAt: 9e12 }, report: { startedAt: 1, endedAt: null, output: '' } })
  await start()
  expect(file.reportOn('x')).toMatchObject({ problem: 'was cut off, because its node ended' })
})
