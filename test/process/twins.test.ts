// Twins of our own node as processes: they run only during their fault, also when the runner dies.
// @module-tag full
import { afterAll, beforeAll, expect, test } from 'vitest'
import { commandLine, experimentYaml, realNodes } from '../local/command-line.ts'

const cli = commandLine(realNodes)
let twinUrl: string
beforeAll(async () => {
  await cli.up(`apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: twins }
spec:
  network: { stack: websocket, topology: { shape: full } }
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  groups: [{ name: miner, role: miner, count: 4 }, { name: twin, role: twin, twinOf: miner }]
`)
  const { stdout } = await cli.run('nodes', 'twins', '-o', 'json')
  twinUrl = (JSON.parse(stdout) as { url: string }[]).at(-1)!.url
})
afterAll(() => cli.remove())

const twinState = (): Promise<string> =>
  fetch(`${twinUrl}/status`).then(
    async answer =>
      answer.ok ? 'running' : (await answer.text()).includes('only during a fault') ? 'dormant' : 'busy',
    () => 'down',
  )
const experiment = (fields: string): string =>
  cli.file('experiment.yaml', experimentYaml('twins', `{ name: twins, ${fields} }`))

test('a twin whose runner was killed ends by itself', { timeout: 120_000 }, async () => {
  expect(await twinState()).toBe('dormant')
  const { child } = cli.start(['chaos', 'run', experiment('duration: 2s, twins: { together: 0s, catchUpWithin: 15s }')])
  await expect.poll(twinState, { timeout: 60_000 }).toBe('running')
  child.kill('SIGKILL')
  await expect.poll(twinState, { timeout: 50_000 }).toBe('dormant')
})
