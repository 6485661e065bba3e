// The team's own workload, on a chain to which Trellis itself cannot send.
// @module-tag full
// @module-tag judging
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { type RunningTestnet, start, type WorkloadFunction } from '../../sdk/library/index.ts'
import { commandLine } from '../local/command-line.ts'
import { findingIn } from '../support/findings.ts'
import { expectResult } from '../support/overload.ts'

const cli = commandLine()
let net: RunningTestnet

beforeAll(async () => {
  vi.stubEnv('TRELLIS_HOME', cli.home)
  const source = readFileSync(join(import.meta.dirname, '../../examples/clients/exec/chain.mjs'), 'utf8')
    .replace('-Math.log(Math.random())', '1')
    .replace('transactions.set(id,', "if (content !== 'doomed') $&")
  const chain = join(cli.folder, cli.file('chain.mjs', source))
  const exec = {
    command: ['{node}', chain, '{name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}'],
    api: {
      head: { get: '/?from=1000000', height: 'head.height', hash: 'head.hash' },
      blocks: { get: '/?from={from}', each: 'blocks', transactions: 'transactions.id' },
    },
  }
  net = await start({
    metadata: { name: 'own' },
    spec: {
      chain: { protocol: 'exec', blockInterval: '250ms', promises: { finality: 'none' } },
      groups: [{ name: 'miner', role: 'miner', client: { exec } }],
    },
  })
})
afterAll(async () => {
  await net?.stop()
  await cli.remove()
})

const spec = { faults: [], heal: { within: '10s', observe: '3s' } }
const runProgram = (code: string, timeout = '60s') =>
  net.experiment({ spec: { ...spec, workload: { command: [process.execPath, '--eval', code], timeout } } })

test('passes a program whose transactions are all executed', async () => {
  const verdict = await runProgram(`console.log('starting')
    setInterval(async () => {
      const node = process.env.TRELLIS_RPC_URL
      const answer = await fetch(node, { method: 'POST', body: crypto.randomUUID() })
      console.log(JSON.stringify({ kind: 'send', node, id: await answer.text() }))
    }, 100)`)
  expectResult(verdict, 'passed')
  expect(findingIn(verdict, 'transactions').checked?.count).toBe(verdict.record.ownWorkload!.operations)
  const { operations, phases } = verdict.record
  expect(operations![0]!.end).toBeLessThanOrEqual(phases.find(({ phase }) => phase === 'steady-state')!.at)
  expect(verdict.record.ownWorkload!.endedAt).toBeLessThan(phases.at(-1)!.at)
})

test("fails on the one transaction of a script's function that the node drops", async () => {
  const ids: string[] = []
  const workload: WorkloadFunction = async ({ report, signal }) => {
    for (const node = net.node('miner-0').endpoints.rpc; !signal.aborted; await delay(50)) {
      const start = Date.now()
      const body = ids.length === 3 ? 'doomed' : randomUUID()
      ids.push(await (await fetch(node, { method: 'POST', body })).text())
      report({ kind: 'send', node, start, id: ids.at(-1) })
    }
  }
  const verdict = await net.experiment(chaos => chaos.inject({ run: { command: ['true'] } }), {
    heal: spec.heal,
    workload,
  })
  expectResult(verdict, 'failed')
  expect(findingIn(verdict, 'transactions').operations).toMatchObject([{ id: ids[3] }])
})

const refusal = `console.log('{"kind":"send","outcome":"failed"}')`
test.each([
  ['ends early', refusal, 'ended with exit code 0, but must run', '60s'],
  ['reports nothing', 'setInterval(() => {}, 1000)', 'reported no operation within 1.0 s', '1s'],
  ['prints a wrong line', `console.log('hello\\n{"kind":"send"}')`, 'line 2: `id` is missing; add it', '60s'],
])('does not pass with a program that %s', async (_, code, problem, timeout) => {
  const verdict = await runProgram(code, timeout)
  expect(verdict.result).toBe('inconclusive')
  expect(findingIn(verdict, 'workload').value).toContain(problem)
  if (verdict.record.aborted) expect(verdict.cause).toEqual({ finding: 'workload', kind: 'failed-command' })
})
