// Twins of the clients of other projects.
// @module-tag full
// @module-tag judging
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { clientYaml, hasClient } from './testnet.ts'

const groups = (twins: number) => `    - { name: validator, role: validator, count: 4 }
    - { name: twin, role: twin, twinOf: validator, count: ${twins} }`

const conflict = readFileSync(new URL('../../examples/clients/cometbft-conflict.yaml', import.meta.url), 'utf8')

function expectNoCrash({ home }: CommandLine): void {
  const logs = globSync(join(home, '**/node.log*'))
  expect(logs).not.toEqual([])
  const crash = /^(panic:|Fatal:|.*CONSENSUS FAILURE).*/gm
  expect(logs.flatMap(log => readFileSync(log, 'utf8').match(crash) ?? [])).toEqual([])
}

async function run(cli: CommandLine, experiment: string): Promise<Verdict> {
  const file = cli.file('experiment.yaml', experiment)
  const { stdout, stderr } = await cli.run('chaos', 'run', file, '-o', 'json')
  expect(stdout, stderr).not.toBe('')
  expectNoCrash(cli)
  return JSON.parse(stdout)
}

describe.skipIf(!(await hasClient('cometbft')))('four validators of CometBFT', { timeout: 240_000 }, () => {
  const cli = commandLine()
  beforeAll(() => cli.up(clientYaml('cometbft', 'cometbft-twins', groups(2))))
  afterAll(() => cli.remove())

  test('stay safe beside one twin, whose signature its side needs for every block', async () => {
    const fault = '{ name: one, duration: 12s, select: { count: 1 }, twins: {} }'
    const { result, reason, findings } = await run(cli, experimentYaml('cometbft-twins', fault))
    expect(result, reason).toBe('passed')
    expect(findings[0]!.value).toMatch(/twin-\d signed [1-9].*the side of validator-\d made no block/)
  })

  test('commit conflicting blocks beside two twins', async () => {
    const { result, reason, findings } = await run(cli, conflict)
    expect([result, reason]).toEqual(['failed', expect.stringMatching(/^Finality safe: .*[1-9]\d* conflict/)])
    expect(findings.find(({ id }) => id === 'signing')?.passed).toBe(true)
  })
})

describe.skipIf(!(await hasClient('geth')))('four nodes with geth', { timeout: 300_000 }, () => {
  const cli = commandLine()
  beforeAll(() => cli.up(clientYaml('geth', 'twins', groups(1))))
  afterAll(() => cli.remove())

  test('return to one chain after a twin', async () => {
    const { result, reason } = await run(cli, experimentYaml('twins', '{ name: one, duration: 35s, twins: {} }'))
    expect(result, reason).toBe('passed')
  })
})
