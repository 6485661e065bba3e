// Groups that join later, with real nodes: they start when their time has come, synchronise, follow, and stay joined.
// @module-tag full
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { LocalNodes } from './local-nodes.ts'

const testnet = (name: string, late: string): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${name} }
spec:
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  network: { topology: { shape: full } }
  groups:
    - { name: miner, role: miner }
    ${late}
`

let cli: CommandLine
beforeEach(() => {
  cli = commandLine(realNodes)
})
afterEach(() => cli.remove())

const signal = new AbortController().signal
const within = { timeout: 180_000, interval: 200 }

test('nodes join at a height or after a time, and start at once when the testnet is started again', async () => {
  const file = cli.file(
    'testnet.yaml',
    testnet(
      'growing',
      `- { name: late, role: full, joins: { height: 70 } }
    - { name: later, role: light, joins: { after: 25s } }`,
    ),
  )
  const up = await cli.run('up', file, '--detach')
  expect(up.code, up.stderr).toBe(0)
  expect(up.stdout).toMatch(/late-0 .* joins at height 70 /)
  expect(up.stdout).toMatch(/later-0 .* joins at \d\d:\d\d:\d\d UTC /)
  const before = (await cli.run('status', 'growing')).stdout
  expect(before).toMatch(/growing +running +1\/1 /)
  expect(before).toMatch(/1 nodes? (is|are) ready; late joins at height 70, later joins at /)

  const nodes = new LocalNodes(cli.home, 'growing')
  const states = () => nodes.records().map(({ name, state }) => `${name} ${state}`)
  await expect.poll(states, within).toContain('late-0 ready')
  const miner = await nodes.client('miner-0').status({ signal })
  expect(miner.head.height).toBeGreaterThanOrEqual(70)
  await expect.poll(states, within).toContain('later-0 ready')
  const { createdAt } = nodes.record()
  expect((await nodes.client('later-0').status({ signal })).startedAt).toBeGreaterThanOrEqual(createdAt + 25_000)
  await expect.poll(async () => (await nodes.heads()).length, within).toBe(1)
  expect((await cli.run('status', 'growing')).stdout).toMatch(/3 nodes are ready$/m)

  await cli.run('down', 'growing', '--keep-data')
  expect((await cli.run('up', file, '--detach')).stdout).not.toContain('joins at')
  expect(states().every(state => state.endsWith(' ready'))).toBe(true)
})
