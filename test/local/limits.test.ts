// `resources.limits` on one machine, with real nodes.
// @module-tag full
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { memoryBytes } from '../../api/values/quantity.ts'
import { readCpuTime } from '../../foundation/process/process-usage.ts'
import { checkResourceLimits } from '../../local/start/limits.ts'
import { readRecord } from '../../local/state/record.ts'
import { limitedMemoryBytes } from '../../runtime/supervisor/memory.ts'
import { until } from '../support/network.ts'
import { type CommandLine, commandLine, realNodes } from './command-line.ts'

let cli: CommandLine
beforeEach(() => {
  cli = commandLine(realNodes)
})
afterEach(() => cli.remove())

const yamlWith = (limits: string): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: net }
spec:
  chain: { blockInterval: 500ms }
  network: { stack: websocket }
  groups:
    - { name: miner, role: miner, resources: { limits: ${limits} } }
`
const record = () => readRecord(join(cli.home, 'net'))!

test('a node that is asked without a pause gets only the CPU time of its limit', async () => {
  await cli.up(yamlWith('{ cpu: 100m, memory: 512Mi }'))
  const { address, process } = record().nodes[0]!
  const cpuMs = (): number => readCpuTime(process!.pid)!.ownMs
  const before = cpuMs()
  const began = performance.now()
  const ask = async (): Promise<void> => {
    while (cpuMs() < before + 800) await (await fetch(`http://${address.host}:${address.http}/metrics`)).text()
  }
  await Promise.all([ask(), ask(), ask(), ask()])
  expect((cpuMs() - before) / (performance.now() - began)).toBeLessThan(0.13)

  for (const platform of ['linux', 'darwin'] as const) {
    const bytes = await limitedMemoryBytes(process!.pid, platform)
    expect(bytes > memoryBytes('10Mi') && bytes < memoryBytes('512Mi'), `${bytes} bytes`).toBe(true)
  }
  expect(record().nodes[0]!.exits).toBeUndefined()
  expect(() => checkResourceLimits(record().testnet as Testnet, 'darwin')).toThrow(
    'group miner has `resources.limits.cpu`',
  )
})

test('a node with more memory than its limit is killed, and its record says why', async () => {
  // The node may be killed before or after it is ready.
  const up = cli.start(['up', cli.file('testnet.yaml', yamlWith('{ memory: 8Mi }'))])
  const exits = () => readRecord(join(cli.home, 'net'))?.nodes[0]?.exits
  await until('the node is killed', 60_000, () => exits() !== undefined)
  expect(exits()![0]!.reason).toBe('ran out of memory under its limit of 8Mi')
  up.child.kill()
  await up.ended
})
