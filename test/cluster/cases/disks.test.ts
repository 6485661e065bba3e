// Power losses and faults of disks in pods without privileges: of our own node, and of a client in an image with nothing else.
// @module-tag full
import { expect, test } from 'vitest'
import { clients } from '../../../clients/presets/index.ts'
import { goProgram } from '../../../foundation/go-tool.ts'
import { installed } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import { Experiments, example } from '../experiments.ts'
import { boot, miners, type RunningTestnet, TestNamespace } from '../testnets.ts'
import { notOurMachines } from '../under-test.ts'

const { program, module } = clients.cometbft
const found = notOurMachines ? { missing: notOurMachines } : await goProgram(program, module, console.error)
if ('missing' in found) console.error(`disks of CometBFT in pods are skipped: ${found.missing}`)

const on = (node: string, name: string, at: string, action: object) => ({
  name,
  at,
  duration: '8s',
  select: { names: [node] },
  ...action,
})

/** Returns the windows of the faults, which must pass. */
async function passes(testnet: RunningTestnet, faults: readonly object[]) {
  await testnet.untilReady(120_000)
  const chaos = new Experiments(testnet)
  await chaos.apply('disks', { faults, heal: { within: '90s' } })
  const over = await chaos.untilOver('disks', 300_000)
  expect(over, JSON.stringify(over, null, 1)).toMatchObject({ phase: 'Passed' })
  const { windows } = await chaos.record('disks')
  return Object.fromEntries(windows.map(window => [window.fault, window]))
}

test.skipIf(notOurMachines)('our nodes heal after a power loss, a full disk and damage', async ({ onTestFinished }) => {
  await installed()
  const space = await TestNamespace.create('disks')
  onTestFinished(() => space.remove())
  const { power, full, damage } = await passes(await space.testnet('disks', [boot, miners(4)]), [
    on('miner-0', 'power', '0s', { powerLoss: {} }),
    on('miner-1', 'full', '0s', { disk: { full: true } }),
    on('miner-2', 'damage', '20s', { disk: { damage: { file: 'LOG', how: 'flip' } } }),
  ])
  expect(power!.hits![0]!.lost).toBeDefined()
  expect(full!.machines![0]!.failedCalls).toBeGreaterThan(0)
  expect(damage!.hits![0]!.lost).toEqual({ bytes: 1, files: ['LOG'] })
})

test.skipIf('missing' in found)('CometBFT heals after a power loss and a slow disk', async ({ onTestFinished }) => {
  const image = 'trellis.test/cometbft:built'
  await installed()
  await loadClient(found, program, image)
  const space = await TestNamespace.create('client-disks')
  onTestFinished(() => space.remove())
  const { spec } = await example('clients/cometbft')
  const { power, slow } = await passes(await space.testnet('cometbft', [], { ...spec, image }), [
    on('validator-0', 'power', '0s', { powerLoss: {} }),
    on('validator-1', 'slow', '0s', { disk: { delay: '20ms' } }),
  ])
  expect(power!.hits![0]!.lost).toBeDefined()
  expect(slow!.machines![0]!.delayedCalls).toBeGreaterThan(0)
})
