// A BFT chain with the API of Ethereum, whose file says too little. Its quorum is broken, so both halves of it commit blocks.
// @module-tag full
// @module-tag judging

import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import { commandLine } from '../local/command-line.ts'

const program = join(import.meta.dirname, '../fixtures/quorum-chain.mjs')
const BROKEN_QUORUM = '2'

async function runHalves(promises: object) {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const command = ['{node}', program, '{name}', '{host}', '{port.p2p}', '{port.api}', '{peers}', BROKEN_QUORUM]
  const spec = {
    chain: { protocol: 'exec', blockInterval: '1s', promises },
    groups: [{ name: 'validator', role: 'validator', count: 4, client: { exec: { command, api: 'ethereum' } } }],
  }
  const testnet = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' }, spec }
  return await cli.run('chaos', 'run', 'halves', '--on', cli.file('net.yaml', JSON.stringify(testnet)), '-o', 'json')
}

test('a run ends before its first fault, with the lines for all that the first blocks do not show', async () => {
  const { code, stderr } = await runHalves({ blocks: 'turns' })
  expect(stderr).toMatch(/`fork` is not tested: .* write `chain.promises.finality: instant`/)
  expect(stderr).toMatch(/`validators` is not tested: no block names its producer.*`api.block.producer`/)
  expect(code).toBe(3)
})

test('with the advised line, the run finds the fork', async () => {
  const { stdout, stderr } = await runHalves({ finality: 'instant' })
  expect(stdout, stderr).toContain('"result"')
  const { result, cause }: Verdict = JSON.parse(stdout)
  expect([result, cause?.finding]).toEqual(['failed', 'fork'])
})
