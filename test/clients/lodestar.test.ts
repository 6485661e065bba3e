// The example with real Lodestar and geth. Its slots follow the clock, so it finalizes only on a machine that is fairly quiet.
// @module-tag full
// @module-tag alone
import { dirname } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Endpoints } from '../../api/access.ts'
import { clients } from '../../clients/families/presets.ts'
import { callRpc } from '../../clients/observer/json-rpc.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { exampleOf } from '../guide-examples.ts'
import { callCommand } from '../local/call-command.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { expectVerdict } from './experiment.ts'
import { lodestarProgram } from './lodestar.ts'
import { processesOf, skipped } from './testnet.ts'

const guide = exampleOf('docs/guides/presets/ethereum.md')
const found = [await lodestarProgram(console.log), await goProgram('geth', clients.geth.module, console.log)]
const folders = found.map(each => ('program' in each ? dirname(each.program) : skipped(each.missing)))
const patiently = { interval: 1_000, timeout: 330_000 }

describe.skipIf(folders.includes(false))('two nodes with Lodestar and geth', { timeout: 900_000 }, () => {
  let cli: CommandLine
  let endpoints: Endpoints
  beforeAll(async () => {
    cli = commandLine({ PATH: [...folders, process.env.PATH].join(':') })
    const { code, stderr } = await cli.run('up', guide.fileOf('Testnet'), '--detach')
    expect(code, stderr).toBe(0)
    endpoints = JSON.parse((await cli.run('env', '-o', 'json')).stdout).endpoints
  }, 600_000)
  afterAll(() => cli.remove())

  const callGeth = (method: string, ...params: unknown[]) =>
    callRpc(
      { url: endpoints.rpc! },
      { jsonrpc: '2.0', method, params },
      { withinMs: 60_000, maxBytes: 1_000_000 },
    ) as Promise<{
      number: string
    } | null>

  test('heal after a partition, and finality returns in both layers', async () => {
    const { finding, phases } = await expectVerdict(cli, 'passed', guide.fileOf('ChaosExperiment'))
    expect(finding('finalizing').passed).toBe(true)
    expect(finding('answers')).toMatchObject({ passed: true, evidence: [] })
    expect(finding('validators')).toMatchObject({ passed: true, value: expect.stringContaining('of the stake voted') })
    expect(phases.find(({ name }) => name === 'during')!.producers).toHaveLength(2)

    // Each beacon block carries one block of geth, so their heights are the same.
    const finalizedByGeth = async () => Number((await callGeth('eth_getBlockByNumber', 'finalized', false))?.number)
    await expect.poll(finalizedByGeth, patiently).toBeGreaterThanOrEqual(finding('fork').figures.highestFinalized!)
    expect(Object.keys(endpoints).sort()).toEqual(['beacon', 'rpc', 'trellis'])
  })

  test('a node whose geth has lost its chain is optimistic, and status says so', async () => {
    const says = async (...command: string[]): Promise<string> => {
      const { stdout, stderr } = await callCommand(cli, ...command)
      return stdout + stderr
    }
    await expect.poll(() => says('status', 'lodestar'), patiently).toMatch(/one head, height \d\d/)
    // It has no peers from which it could sync.
    await callGeth('debug_setHead', '0x1')
    await expect
      .poll(() => says('status', 'lodestar'), patiently)
      .toContain('not working: validator-0; its head is optimistic')
  })

  test('no process is left after `down`', async () => {
    expect(await cli.run('down', 'lodestar')).toMatchObject({ code: 0 })
    expect(processesOf(cli.home)).toEqual([])
  })
})
