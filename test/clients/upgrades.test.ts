// The verdict of any program: an upgrade, and the words with which a verdict explains a client that ended.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { commandLine } from '../local/command-line.ts'
import { getJson, sidecarUrl } from './application.ts'
import { expectVerdict, faultOn } from './experiment.ts'
import { clientYaml, processesOf, settingsOf } from './testnet.ts'

/** From the start of the run to the halt. It must find its steady state in this time. */
const BLOCKS_TO_HALT = 40
const example = join(import.meta.dirname, '../../examples/clients/exec/chain.mjs')
const chain = readFileSync(example, 'utf8')
const args = ['./new.mjs', '{name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}']

test('an upgrade at a halt height passes and stays, and a release that does not start fails with its error', async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  // It ends immediately after the block, mostly before a sample shows that. The delay lets its peer get the block.
  const halt = `const haltHeight = () => Number(process.getBuiltinModule('fs').readFileSync('${join(cli.folder, 'halt')}')) || Infinity
if (chain.length > haltHeight()) { console.error('start the new release'); process.exit(1) }
const next = mine
mine = () => chain.length > haltHeight() || next()
setInterval(() => chain.length > haltHeight() && setTimeout(() => process.exit(0), 500), 20)`
  cli.file('halt', '')
  // A lottery may reach the halt while the run still compares its pace with the declared one.
  const even = chain.replace('-Math.log(Math.random())', '(0.5 + Math.random())')
  expect(even).not.toBe(chain)
  cli.file('old.mjs', `${even}\n${halt}`)
  cli.file('new.mjs', chain)
  cli.file('broken.mjs', "throw new Error('the database has schema 1')")
  const { exec } = JSON.parse(settingsOf('exec'))
  const client = JSON.stringify({ exec: { ...exec, command: ['node'] }, args: args.with(0, './old.mjs') })
  await cli.up(clientYaml('exec', 'net', `    - { name: miner, role: miner, count: 2, client: ${client} }`))

  const height = (await getJson(`${sidecarUrl(cli, 'miner-0')}/status`)).head.height + BLOCKS_TO_HALT
  cli.file('halt', `${height}`)
  const heal = { within: '60s' }
  const upgrade = { name: 'upgrade', upgrade: { height, args } }
  const { finding, passed } = await expectVerdict(cli, 'passed', {
    steadyState: { samples: 2 },
    faults: [upgrade],
    heal,
  })
  expect(finding('effect').value).toMatch(/^miner-\d, miner-\d halted at height \d+, and went on with the arguments/)
  // The example reports no final blocks.
  expect([passed.transactions, passed.history, passed.fork]).toEqual([true, true, undefined])
  expect(processesOf(join(cli.folder, 'new.mjs'))).toHaveLength(2)

  const broken = faultOn('miner-1', 'broken', { duration: '5s', replace: { args: ['./broken.mjs'] } })
  const { cause, reason } = await expectVerdict(cli, 'failed', { faults: [broken], heal })
  expect(cause).toEqual({ finding: 'crash', kind: 'proof' })
  expect(reason).toMatch(/^miner-1 crashed .*ended with exit code 1: Error: the database has schema 1/)
  // The crash ends the run before the node is back.
  await expect.poll(() => processesOf(join(cli.folder, 'new.mjs'))).toHaveLength(2)
})
