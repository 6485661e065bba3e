import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import express from 'express'
import { expect, onTestFinished, test } from 'vitest'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { listen } from '../../foundation/net/http-listener.ts'
import { Log } from '../../runtime/observe/log.ts'
import { readSetupArchive } from '../setup/archive.ts'
import { compressSetup, SETUP_ROUTE } from '../setup/stored.ts'
import { obtainSetup, setupRoutes } from './setup-exchange.ts'

const first = [{ path: 'genesis', content: btoa('the first'), isProgram: false }]

/** Starts the node of a setup, in a pod that may have the Secret. */
function start(stored?: Buffer) {
  const dataDir = mkdtempSync(join(tmpdir(), 'trellis-setup-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const mounted = join(dataDir, 'mounted')
  const ran = join(dataDir, 'ran')
  if (stored) writeFileSync(mounted, stored)
  const steps = { commands: [['sh', '-c', `echo another >genesis; touch ${ran}`]], inputs: {} }
  const client = { env: {}, setup: { node: 'a', steps, changes: {} } } as unknown as SidecarConfig['client']
  const done = obtainSetup(
    { client, dataDir, nodes: [] },
    new Log({ write: () => {} }),
    AbortSignal.timeout(10_000),
    mounted,
  )
  return { dataDir, done, hasRun: () => existsSync(ran) }
}

test('a new pod takes the stored files, and does not run the setup again', async () => {
  const { dataDir, done, hasRun } = start(compressSetup(first))
  await done
  expect([readSetupArchive(dataDir), hasRun()]).toEqual([first, false])
})

test('a node offers what it has made, but uses what the operator has stored', async () => {
  const { dataDir, done } = start()
  const server = await listen(express().use(setupRoutes(dataDir)), { host: '127.0.0.1', port: 0 })
  onTestFinished(() => server.close())
  const url = `http://127.0.0.1:${server.port}${SETUP_ROUTE}`
  await expect.poll(async () => (await fetch(url)).status, { timeout: 10_000 }).toBe(200)
  expect(readSetupArchive(dataDir)).toBeUndefined()
  await fetch(url, { method: 'PUT', body: compressSetup(first).toString('base64') })
  await done
  expect(readSetupArchive(dataDir)).toEqual(first)
})

test('files that do not fit into a Secret are refused with the fix', () => {
  const large = [{ path: 'state', content: randomBytes(1_100_000).toString('base64'), isProgram: false }]
  expect(() => compressSetup(large)).toThrow(/a cluster keeps at most 1000000/)
  expect(() => compressSetup(large)).toThrow(expect.objectContaining({ fix: expect.stringMatching(/into the image/) }))
})
