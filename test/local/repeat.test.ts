// --watch, and readers that close the pipe. The testnet is only a record, so that it changes when the test changes it.
// @module-tag full
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { testnetSchema } from '../../api/testnet/testnet.ts'
import { type TestnetRecord, writeRecord } from '../../local/state/record.ts'
import { type CommandLine, commandLine } from './command-line.ts'
import { eventually, makeTestnet } from './testnet-folder.ts'

let cli: CommandLine
let record: TestnetRecord
beforeAll(async () => {
  cli = commandLine()
  const spec = { groups: [{ name: 'good', role: 'validator', count: 2 }] }
  const testnet = testnetSchema.parse({
    apiVersion: 'trellis.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'one' },
    spec,
  })
  record = { ...(await makeTestnet(cli.home, 'one', ['good-0', 'good-1'])), testnet }
  writeRecord(join(cli.home, 'one'), record)
})
afterAll(() => cli.remove())

test('--watch prints only what changed', async () => {
  const watch = cli.start(['nodes', 'one', '--watch'])
  const lines = (): string[] => watch.output().stdout.split('\n').filter(Boolean)
  await eventually(() => lines().length === 3, watch.output)
  const [, second] = record.nodes
  const failed = { ...second!, state: 'failed' as const, reason: 'boiler burst' }
  writeRecord(join(cli.home, 'one'), { ...record, nodes: [record.nodes[0]!, failed] })
  await eventually(() => lines().length > 3, watch.output)
  watch.child.kill('SIGTERM')
  const { code, stdout, stderr } = await watch.ended
  expect(stdout).toMatch(/^NAME .*\ngood-0 .*\ngood-1 .*\n(NAME .*REASON\n)?good-1 .*✗ failed.*boiler burst\n$/)
  // The warning is printed once.
  expect({ code, stderr }).toEqual({
    code: 0,
    stderr:
      'the supervisor of one is gone; `trellis up test.yaml --name one` starts it again with its data, `trellis down one` deletes it with its data\n',
  })
})

test('-o json --watch prints one line per update', async () => {
  const watch = cli.start(['status', '-w', '-o', 'json'])
  await eventually(() => watch.output().stdout.includes('\n'), watch.output)
  watch.child.kill('SIGTERM')
  const { code, stdout } = await watch.ended
  expect(code).toBe(0)
  for (const line of stdout.trim().split('\n')) expect(JSON.parse(line)).toMatchObject([{ name: 'one', state: 'dead' }])
})

test.for([
  ['nodes one -o name', 'good-0\ngood-1\n'],
  ['status -o name', 'one\n'],
  ['chaos list -o name', ''],
])('%s', async ([line, expected]) => {
  expect((await cli.run(...line!.split(' '))).stdout).toBe(expected)
})

test.for(['nodes one | head -1', 'nodes one | true', 'completion bash | true'])(
  'a closed pipe is no error: %s',
  line => {
    const launcher = join(import.meta.dirname, '../../bin')
    const { status, stderr } = spawnSync('bash', ['-c', `set -o pipefail; trellis ${line}`], {
      env: { ...process.env, PATH: `${launcher}:${process.env.PATH}`, TRELLIS_HOME: cli.home },
      encoding: 'utf8',
      timeout: 60_000,
    })
    expect(status).toBe(0)
    // A note about the testnet may come before the reader left, and nothing else.
    expect(stderr.replace(/^the supervisor of one is gone.*\n/, '')).toBe('')
  },
)
