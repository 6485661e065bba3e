// `trellis check FILE` on the chain of examples/clients/exec, with right and wrong descriptions of it.
// @module-tag full

import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, type TestContext, test } from 'vitest'
import { judge } from '../../chaos/verdict/judge.ts'
import type { CheckRow } from '../../sdk/check/row.ts'
import { commandLine } from '../local/command-line.ts'
import { throwIfOverloaded } from '../support/overload.ts'
import { processesOf } from './testnet.ts'

const script = (name: string): string[] => [
  process.execPath,
  join(import.meta.dirname, '../../examples/clients/exec', name),
]
const chain = (host = '{host}', port = '{port.api}'): string[] => [
  ...script('chain.mjs'),
  '{name}',
  '{genesis}',
  host,
  '{port.p2p}',
  port,
  '{peers}',
]
const API = 'http://{host}:{port.api}'
const watch = [...script('watch.mjs'), API]
const blocks = { get: '/blocks?from={from}', each: 'blocks', producer: 'miner', transactions: 'transactions.id' }
const api = { head: { get: '/blocks?from=1000000', height: 'head.height', hash: 'head.hash' }, blocks }

/** Checks six miners, of which two run, and expects that nothing stays behind. */
async function check({ onTestFinished }: TestContext, exec: object, promises: object = {}) {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const spec = {
    chain: {
      protocol: 'exec',
      blockInterval: '500ms',
      promises: { blocks: 'lottery', finality: 'none', survivesCrash: 'blocks', ...promises },
    },
    groups: [{ name: 'miner', role: 'miner', count: 6, client: { exec: { command: chain(), ...exec } } }],
  }
  const testnet = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'checked' }, spec }
  const TMPDIR = join(cli.folder, 'tmp')
  mkdirSync(TMPDIR)
  const args = ['check', cli.file('testnet.yaml', JSON.stringify(testnet)), '-o', 'json', '--record', 'run.json']
  const { code, stdout, stderr } = await cli.start(args, { TMPDIR }).ended
  if (code === 2) throwIfOverloaded(judge(JSON.parse(readFileSync(join(cli.folder, 'run.json'), 'utf8'))))
  expect([readdirSync(TMPDIR), processesOf(TMPDIR)]).toEqual([[], []])
  expect(stderr).toContain('checking checked with miner-0, miner-1\n')
  const rows: CheckRow[] = JSON.parse(stdout)
  const having = (state: CheckRow['state']): Record<string, string> =>
    Object.fromEntries(rows.flatMap(row => (row.state === state ? [[row.name, `${row.found}; ${row.fix}`]] : [])))
  return { code, stderr, ok: having('ok'), failed: having('missing'), limited: having('without') }
}

describe.concurrent('trellis check', () => {
  test('passes a sound client, and says what will not be tested', async context => {
    const submit = { post: '/transactions', body: '{transaction}' }
    const command = ['sh', '-c', 'mkdir -p "$0" && cd "$0" && exec "$@"', '{home}-data', ...chain()]
    const { code, ok, failed, limited } = await check(context, { command, api, submit })
    expect(failed).toEqual({})
    expect(limited).toEqual({
      lookups: expect.stringContaining('`exec.lookup`'),
      reads: expect.stringContaining('`exec.read`'),
      state: expect.stringContaining('`stateRoot`'),
      'power loss': expect.stringMatching(/-data.*acceptGaps: \[durability\]/),
    })
    expect(Object.keys(ok)).toEqual(expect.arrayContaining(['old blocks', 'transactions', 'stop', 'loading', 'crash']))
    expect(code).toBe(0)
  })

  test('finds a height of 0 while a client loads, and a shutdown that fails', async context => {
    const { code, failed } = await check(context, {
      command: ['sh', '-c', 'trap "exit 7" TERM; "$@" & wait', 'sh', ...chain()],
      watch: ['sh', '-c', `read from; echo '{ "height": 0, "blocks": [] }'; exec "$@"`, 'sh', ...watch],
    })
    expect(failed).toEqual({
      stop: expect.stringContaining('exit code 7'),
      loading: expect.stringMatching(/reports height 0 after a start.*let `exec.watch` print nothing/),
      // A run takes that answer at its word too.
      crash: expect.stringContaining('came back from a shutdown with the height 0'),
    })
    expect(code).toBe(1)
  })

  test('stops at a mistake in a mapping that shows only with the first blocks', async context => {
    const { code, failed } = await check(context, { api: { ...api, blocks: { ...blocks, parent: 'hash' } } })
    expect(failed).toEqual({ answers: expect.stringContaining('`parent`') })
    expect(code).toBe(1)
  })

  test('stops at a lookup that does not find the first transaction', async context => {
    const submit = { post: '/transactions', body: '{transaction}' }
    const { failed } = await check(context, { api, submit, lookup: { get: '/?id={id}', height: 'block ?? null' } })
    expect(failed).toEqual({ transactions: expect.stringMatching(/lists .* is pending; correct `exec.lookup`/) })
  })

  test('stops at a promise that the first blocks contradict', async context => {
    const { failed } = await check(context, { api }, { finality: 'instant' })
    // An early fork of the two miners contradicts it too, in another line.
    expect(Object.values(failed)).toEqual([expect.stringContaining('`promises.finality` is `instant`')])
  })

  test('names the address of a client that listens elsewhere, before its time to start is over', async context => {
    const { failed, stderr } = await check(context, { command: chain('127.0.0.2'), api, startTimeout: '12s' })
    const text = /listens on .*127\.0\.0\.2:\d+, but Trellis asks at .*: pass `\{host\}`/
    expect(stderr.split('\n').find(line => line.includes('is not ready yet'))).toMatch(text)
    expect(failed).toEqual({ answers: expect.stringMatching(text) })
  })
})
