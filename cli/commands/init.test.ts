import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text as textOf } from 'node:stream/consumers'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { z } from 'zod'
import { presetNames } from '../../api/testnet/protocols.ts'
import { plain } from '../../foundation/text/theme.ts'
import { readTestnet } from '../../sdk/documents.ts'
import { main } from '../program.ts'

let home: string
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'trellis-init-'))
})
afterEach(() => rmSync(home, { recursive: true }))

async function trellis(...args: string[]): Promise<{ code: number; text: string }> {
  let text = ''
  const add = (more: string): void => {
    text += `${more}\n`
  }
  const screen = { columns: 120, rows: undefined, live: false, paint: plain, errorPaint: plain }
  const code = await main(args, { ...screen, env: { HOME: home }, program: 'trellis', out: add, write: add, err: add })
  return { code, text }
}

/** The comment marks of the lines that hold YAML, which the files offer as options. */
const OPTIONAL_LINE =
  /^( +)# (?=(- | {2}[a-z -]|(network|promises|finality|command|submit|prepare|lostTransactions):))/gm

test.each(['trellis', ...presetNames, 'exec'])(
  'writes files for %s that plan and their schemas accept',
  async client => {
    const folder = join(home, 'new')
    const testnet = join(folder, 'testnet.yaml')
    const experiment = join(folder, 'experiment.yaml')
    const written = await trellis('init', folder, ...(client === 'trellis' ? [] : ['--client', client]))
    expect(written).toMatchObject({ code: 0, text: expect.stringContaining(`trellis chaos run ${experiment}`) })

    for (const variant of ['as written', 'with every option']) {
      for (const args of [[testnet], [experiment, '--on', testnet]]) {
        const { code, text } = await trellis('plan', ...args)
        expect(code, `${variant}: ${text}`).toBe(0)
        expect(text).toContain('validator-3')
      }
      for (const file of [testnet, experiment]) {
        const text = readFileSync(file, 'utf8')
        const schemaPath = /^# yaml-language-server: \$schema=(.+)\n/.exec(text)![1]!
        const schema = z.fromJSONSchema(JSON.parse(readFileSync(join(folder, schemaPath), 'utf8')))
        expect(schema.safeParse(parse(text)).error).toBeUndefined()
        expect(schema.safeParse({ ...parse(text), spec: {} }).success).toBe(false)
        writeFileSync(file, text.replace(OPTIONAL_LINE, '$1'))
      }
    }
    expect(parse(readFileSync(experiment, 'utf8')).spec.faults).toHaveLength(2)
    // Presets bring their own promises.
    expect(parse(readFileSync(testnet, 'utf8')).spec.chain?.promises).toEqual(
      client === 'exec' ? { blocks: 'turns', finality: 'instant', survivesCrash: 'blocks' } : undefined,
    )
  },
)

test('writes nothing if one of the files exists', async () => {
  const mine = join(home, 'experiment.yaml')
  writeFileSync(mine, 'mine')
  expect(await trellis('init', home)).toMatchObject({
    code: 3,
    text: expect.stringContaining(`would overwrite ${mine};`),
  })
  expect(readdirSync(home)).toEqual(['experiment.yaml'])
  expect(readFileSync(mine, 'utf8')).toBe('mine')
})

test.each([
  [
    'apiVersion: apps/v1\nkind: StatefulSet\n',
    /is a Kubernetes manifest of kind StatefulSet, not a Compose file.*--pods/,
  ],
  ['participants: []\n', /is the arguments of a Kurtosis package.*--containers/],
])('names a file that is no Compose file: %j', async (content, message) => {
  writeFileSync(join(home, 'mine.yaml'), content)
  expect(await trellis('init', home, '--from', join(home, 'mine.yaml'))).toMatchObject({
    code: 3,
    text: expect.stringMatching(message),
  })
})

test('does not print the credentials of a URL that it refuses', async () => {
  const { code, text } = await trellis('init', home, '--from', 'wss://me:made-up-password@127.0.0.1:1')
  expect([code, text]).toEqual([3, expect.not.stringContaining('made-up-password')])
})

const KEY = '11'.repeat(32)
const WORDS = `${'abandon '.repeat(11)}about`
const FUNDED = ['0x19e7e376e7c213b7e7e7e46cc70a5dd086daff2a', '0x9858effd232b4033e47d90003d41ec34ecaeda94']

/** Serves a chain of Ethereum that has funded the accounts of `KEY` and `WORDS`. Returns its host and port. */
async function serveChain(): Promise<string> {
  const hash = (number: number) => `0x${number.toString(16).padStart(64, '0')}`
  const block = { number: '0x1', hash: hash(2), parentHash: hash(1), timestamp: '0x1', transactions: [] }
  const server = createServer(async (request, response) => {
    const { id, method, params } = JSON.parse((await textOf(request)) || '{}')
    const result = {
      eth_chainId: '0x7',
      eth_syncing: false,
      eth_gasPrice: '0x1',
      eth_blockNumber: '0x1',
      eth_getBlockByNumber: block,
      eth_getBlockByHash: block,
      eth_getBalance: FUNDED.includes(String(params?.[0]).toLowerCase()) ? '0xffffffffffffffffff' : '0x0',
    }[String(method)]
    response.end(
      JSON.stringify({
        jsonrpc: '2.0',
        id,
        result,
        ...(result === undefined && { error: { code: -32_601, message: 'no' } }),
      }),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

test.each([
  ['a typed key', () => `0x${KEY}`, '{ fromEnv: ATTACHED_PAYER, envFile: .env.trellis }', KEY],
  ['a variable', () => 'fromEnv:MADE_UP_WORDS', "{ fromEnv: MADE_UP_WORDS, hdPath: m/44'/60'/0'/0/0 }", '1ab42cc4'],
  ['a file', () => `fromFile:${join(home, 'key')}`, '{ fromFile: key }', KEY],
])(
  'refers to %s and to a URL with credentials, prints neither, and the file works',
  async (_, answer, reference, key) => {
    writeFileSync(join(home, '.env'), `MADE_UP_WORDS=${WORDS} # the deployer\n`)
    writeFileSync(join(home, 'key'), `${KEY}\n`)
    const url = `http://me:made-up'password@${await serveChain()}/?token=made-up#1`
    const { code, text } = await trellis('init', home, '--from', url, '--account-key', answer(), '--wait', '1s')
    expect(code, text).toBe(0)
    const file = join(home, 'testnet.yaml')
    expect(readFileSync(file, 'utf8')).toContain(`privateKey: ${reference}`)
    const planned = await trellis('plan', file, '-o', 'json')
    expect(planned.code, planned.text).toBe(0)
    expect(text + readFileSync(file, 'utf8') + planned.text).not.toMatch(/111111|abandon|1ab42cc4|made-up/)
    expect(statSync(join(home, '.env.trellis')).mode & 0o777).toBe(0o600)
    const [group] = readTestnet(file, undefined).spec.groups
    expect(group?.client?.exec?.accounts?.[0]?.privateKey).toContain(key)
    expect(decodeURIComponent(group?.nodes?.[0]?.url ?? '')).toBe(url)
  },
)

test('refuses a missing variable of --account-key before it asks any node', async () => {
  const { text } = await trellis('init', home, '--from', 'http://127.0.0.1:1', '--account-key', 'fromEnv:MADE_UP_NONE')
  expect(text).toContain('the variable MADE_UP_NONE is not set')
})
