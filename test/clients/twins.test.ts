// Two nodes of CometBFT with the key of one validator.
// @module-tag full
// @module-tag judging
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { commandLine } from '../local/command-line.ts'
import { expectVerdict, injectFaults } from './experiment.ts'
import { clientYaml, hasClient } from './testnet.ts'

// The sample application kvstore is not made for validators that misbehave, and has halted in this test.
const client = 'client: { args: [--proxy_app, e2e] }'
const groups = `    - { name: validator, role: validator, count: 4, ${client} }
    - { name: twin, role: twin, twinOf: validator, ${client} }
    - { name: copy, role: full, ${client} }`

describe.skipIf(!(await hasClient('cometbft')))('four validators of CometBFT', () => {
  const cli = commandLine()
  beforeAll(() => cli.up(clientYaml('cometbft', 'net', groups)))
  afterAll(() => cli.remove())

  test('have a twin, whose signature its side needs for every block', async () => {
    const { effect } = await injectFaults(cli, { name: 'one', duration: '12s', twins: {} })
    expect(effect.value).toMatch(/twin-0 signed [1-9].*the side of validator-0 made no block/)
    const logs = globSync(join(cli.home, '**/node.log*'))
    expect(logs).not.toEqual([])
    const crash = /Z client (panic:|Fatal:|.*CONSENSUS FAILURE).*/gm
    expect(logs.flatMap(log => readFileSync(log, 'utf8').match(crash) ?? [])).toEqual([])
  })

  test('fail a run in which another node signs with the key of one of them', async () => {
    const { stdout } = await cli.run('fetch', 'cometbft')
    const copy = `cp "$(find ../.. -path '*validator-1*' -name priv_validator_key.json)" config/`
    writeFileSync(join(cli.folder, 'copy.sh'), `#!/bin/sh\n${copy}\nexec ${stdout.trim()} "$@"\n`, { mode: 0o755 })
    const faults = [{ name: 'copy', select: { groups: ['copy'] }, replace: { command: './copy.sh' } }]
    const { finding } = await expectVerdict(cli, 'failed', { faults, heal: { observe: '30s' } })
    expect(finding('signing')).toMatchObject({ passed: false, cause: 'proof', nodes: ['validator-1'] })
    expect(finding('signing').value).toMatch(/^validator-1 signed twice at height \d+/)
  })
})
