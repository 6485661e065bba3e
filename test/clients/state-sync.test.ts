// Cosmos nodes that start from a snapshot, through relays as in pods.
// @module-tag full
import { expect, onTestFinished, test } from 'vitest'
import { commandLine } from '../local/command-line.ts'
import { getJson, patiently, sidecarUrl } from './application.ts'
import { exampled, testnetYaml } from './cosmos.ts'

const program = await exampled()

test.skipIf(!program)('nodes restore a snapshot after a join and a wipe, or say why they gave up', async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const late = { role: 'full', sync: 'snapshot', joins: { height: 22 } }
  // Without time for discovery it knows no snapshot.
  const client = { files: { 'config/config.toml': { statesync: { discovery_time: '0s' } } } }
  const groups = [
    { name: 'validator', role: 'validator' },
    { ...late, name: 'late' },
    { ...late, name: 'hasty', client },
  ]
  await cli.up(testnetYaml('net', { chain: { blockInterval: '300ms' }, chaos: { kernel: false }, groups }))
  const statusOf = (node: string) => getJson(`${sidecarUrl(cli, node)}/status`)
  const expectSnapshot = async (): Promise<void> => {
    await expect.poll(async () => (await statusOf('late-0')).head.height, patiently).toBeGreaterThan(20)
    const blocks = await getJson(`${sidecarUrl(cli, 'late-0')}/v1/blocks?from=1&limit=20`)
    expect(blocks).toEqual({ blocks: [] })
  }
  await expect
    .poll(() => statusOf('hasty-0'), patiently)
    .toMatchObject({ problem: 'state sync failed: no suitable snapshots found' })
  await expectSnapshot()

  // The second restart usually interrupts the state sync, which then begins again.
  expect(await cli.run('restart', 'net', 'late-0', '--wipe')).toMatchObject({ code: 0 })
  expect(await cli.run('restart', 'net', 'late-0')).toMatchObject({ code: 0 })
  await expectSnapshot()
  const { stdout } = await cli.run('logs', 'net', 'late-0', '--source', 'trellis', '--since', '1h')
  expect(stdout).toMatch(/state sync .*trust_height=\d+.*snapshot state=installed height=\d+0\b/s)

  // A node without a state has no validators, and would log a request for its consensus round as an error.
  const printed = (await cli.run('logs', 'net', 'hasty-0', '--since', '1h')).stdout
  expect(printed).toContain('no suitable snapshots found')
  expect(printed).not.toMatch(/panic/i)
})
