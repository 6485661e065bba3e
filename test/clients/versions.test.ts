// `trellis fetch`, and two versions of a client in one testnet.
// @module-tag full
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { NodeStatus } from '../../api/observing/observation.ts'
import { builtProgram } from '../../foundation/programs/cache-folder.ts'
import { readRecord } from '../../local/state/record.ts'
import { commandLine } from '../local/command-line.ts'
import { clientYaml, hasClient, NEWEST_COMETBFT, skipped } from './testnet.ts'

const hasCometbft = await hasClient('cometbft')
// test/install-programs.ts builds it, because that takes minutes.
const newest =
  builtProgram('cometbft', NEWEST_COMETBFT) ??
  skipped(`mixed versions need \`trellis fetch cometbft ${NEWEST_COMETBFT}\``)

const cli = commandLine()
afterAll(() => cli.remove())

test.skipIf(!hasCometbft)('`fetch` prints the path of the pinned version', async () => {
  const { stdout } = await cli.run('fetch', 'cometbft')
  expect(execFileSync(stdout.trim(), ['version'], { encoding: 'utf8' })).toMatch(/^0\.38\./)
})

test('`fetch` says what to do when the build fails, and leaves no program', async () => {
  const { code, stderr } = await cli.start(['fetch', 'cometbft', 'v0.0.1'], { GOPROXY: 'off' }).ended
  expect(stderr).toMatch(/cometbft v0\.0\.1.*GOPROXY=off.*check the version/s)
  expect(code).toBe(3)
  expect(builtProgram('cometbft', 'v0.0.1')).toBeUndefined()
})

test.skipIf(!hasCometbft || !newest)('two lines of CometBFT commit blocks that need the votes of both', async () => {
  const groups = `    - { name: old, role: miner }\n    - { name: new, role: miner, client: { version: ${NEWEST_COMETBFT} } }`
  await cli.up(clientYaml('cometbft', 'mixed', groups))
  const { nodes } = readRecord(join(cli.home, 'mixed'))!
  // v0.40.1 calls itself 0.39.0.
  for (const [index, line] of ['0.38.', '0.39.'].entries()) {
    const { host, http } = nodes[index]!.address
    const status = async () => (await (await fetch(`http://${host}:${http}/status`)).json()) as Partial<NodeStatus>
    await expect.poll(status, { interval: 500, timeout: 120_000 }).toMatchObject({
      version: expect.stringContaining(line),
      finalized: { height: expect.toSatisfy(height => height > 5) },
    })
  }
})
