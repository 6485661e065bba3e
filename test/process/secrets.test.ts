// A real client prints made-up secrets of every origin. No command shows them, and nothing that is shared has them.
import { once } from 'node:events'
import { globSync, readFileSync, statSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { nodeLogFile } from '../../local/state/state-folder.ts'
import { type CommandLine, commandLine, experimentYaml, realNodes } from '../local/command-line.ts'

const client = join(import.meta.dirname, '../../examples/tutorial/client.mjs')
const secrets = {
  named: '11aa22bb33cc44dd55ee66ff7700881929a8b7c6d5e4f30211aa22bb33cc44d9',
  field: 'legal winner thank year wave sausage worth useful legal winner thank yellow',
  listed: 'Made-Up-Passw0rd-4711',
  referenced: 'MadeUpDsnPw99',
  dotEnv: 'Zk4Tq9Lm2Xw7Rb5N',
  generated: 'generated-7c2a8f3d5b60',
  prepared: 'prepared-52f74a389e41',
}
const NOT_LISTED = 'MadeUpCloudKey0123456789'
const SETTING = '9f2c4e7a1b3d5f60718293a4b5c6d7e8'

let cli: CommandLine
beforeEach(() => {
  const shell = { DB: `user:${secrets.referenced}@tcp(db:3306)/chain`, CLOUD: NOT_LISTED, TRELLIS_RUNS: 'runs' }
  cli = commandLine({ ...realNodes, ...shell })
  cli.file('signer', `${secrets.named}\n`)
  cli.file('.env', `COLOUR=${secrets.dotEnv}\n`)
})
afterEach(() => cli.remove())

/** Prints each secret on a line of its own, and only the password of the DSN. */
const PRINT = `cat "$1"; cut -d'"' -f4 wallet.json; cat notes; echo; echo "$DB" | cut -d: -f2 | cut -d@ -f1
cut -d= -f2 "$(dirname "$1")/.env"; cat generated prepared; echo "cloud=$CLOUD setup=$(cat seen) rules=$(cat rules)"`

function testnetWith(script: string, setup = 'true'): string {
  const shell = (name: string, text: string) => ['sh', `./${cli.file(`${name}.sh`, text)}`]
  const exec = {
    setup: [shell('setup', `echo ${secrets.generated} > generated; echo "$CLOUD" > seen; ${setup}`)],
    prepare: [shell('prepare', `echo ${secrets.prepared} > prepared`)],
    command: [...shell('start', script), './signer', '{name}', '{genesis}', '{host}', '{port.p2p}', '{peers}'],
    status: ['cat', 'status.json'],
  }
  const files = { notes: secrets.listed, 'wallet.json': JSON.stringify({ words: secrets.field }), rules: SETTING }
  const group = { name: 'node', role: 'validator', count: 2 }
  const spec = {
    chain: { protocol: 'exec', blockInterval: '1s', promises: { blocks: 'slots', finality: 'none' } },
    groups: [{ ...group, client: { env: { DB: { fromEnv: 'DB' } }, files, settingsFiles: ['rules'], exec } }],
  }
  return JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'leaky' }, spec })
}

const leakedIn = (text: string): string[] => Object.values(secrets).filter(secret => text.includes(secret.slice(0, 16)))

test('logs, the folder of a run and a dump have the settings, and no secret', async () => {
  await cli.up(testnetWith(`${PRINT}\nshift; exec node ${client} "$@"`))
  const written = readFileSync(nodeLogFile(join(cli.home, 'leaky'), 'node-0'), 'utf8')
  expect(leakedIn(written)).toEqual(Object.values(secrets))
  // The log still has the old key.
  cli.file('signer', 'replaced\n')

  const { stdout: logs } = await cli.start(['logs', 'leaky'], { DB: undefined }).ended
  expect(leakedIn(logs)).toEqual([])
  expect(logs).toContain(`cloud= setup= rules=${SETTING}`)

  const cut = experimentYaml('leaky', '{ name: cut, duration: 5m, partition: { shape: halves } }')
  const run = cli.start(['chaos', 'run', cli.file('cut.yaml', cut), '-v', '--junit', 'junit.xml'])
  await expect.poll(() => run.output().stderr, { timeout: 120_000 }).toContain('fault cut')
  run.child.kill('SIGINT')
  const { stdout, stderr } = await run.ended
  expect(leakedIn(stdout + stderr)).toEqual([])
  expect((await cli.run('dump', 'leaky', '-o', 'runs/dump')).code).toBe(0)
  const shared = globSync(join(cli.folder, '{runs/**,junit.xml}')).filter(path => statSync(path).isFile())
  expect(shared.filter(path => path.endsWith('node-0.log'))).toHaveLength(2)
  for (const path of shared) expect(leakedIn(readFileSync(path, 'utf8')), path).toEqual([])

  const [stored = ''] = globSync(join(cli.folder, 'runs/*-cut/testnet.yaml'))
  expect(readFileSync(stored, 'utf8')).toMatch(new RegExp(`fromEnv: DB.*rules: ${SETTING}`, 's'))
  const refusal = await cli.run('plan', stored)
  expect(refusal.code).toBe(3)
  expect(refusal.stderr).toMatch(/client\.files\.notes: has \(redacted\).*fromFile/)
})

test('`nodes` and `status` quote the last words of a client without secrets', async () => {
  const lastWords = 'test -e status.json && { echo "FATAL $(cat "$1")"; exit 1; }'
  await cli.up(testnetWith(`${lastWords}\nshift; exec node ${client} "$@"`))
  expect((await cli.run('restart', 'leaky', 'node-0')).code).toBe(3)
  for (const command of [['nodes'], ['nodes', '-o', 'json'], ['status']]) {
    const { stdout, stderr } = await cli.run(...command, 'leaky')
    expect(stdout + stderr).toContain('FATAL (redacted)')
    expect(leakedIn(stdout + stderr)).toEqual([])
  }
})

test('no command shows the key that an attached node repeats in its refusal', async () => {
  let isRefusing = false
  let height = 0
  await using server = createServer(({ url, headers }, response) => {
    if (isRefusing) return void response.writeHead(401).end(`refused ${url} of ${headers['x-team']}`)
    const at = Number(/block\/(\d+)/.exec(url ?? '')?.[1] ?? ++height)
    response.end(JSON.stringify({ height: at, hash: `${at + 1}`.padStart(64, 'a'), parent: `${at}`.padStart(64, 'a') }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v2/${secrets.dotEnv}`
  const api = { headers: { 'X-Team': secrets.listed }, head: { get: '/head' }, block: { get: '/block/{height}' } }
  const spec = {
    chain: { protocol: 'exec', promises: { finality: 'none' } },
    groups: [{ name: 'node', role: 'miner', nodes: [{ name: 'far', url }], client: { exec: { api } } }],
  }
  await cli.up(JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'far' }, spec }))
  isRefusing = true
  const shown = async (...command: string[]) => {
    const { stdout, stderr } = await cli.run(...command)
    return stdout + stderr
  }
  await expect.poll(() => shown('status', 'far'), { timeout: 60_000 }).toContain('HTTP 401')
  const experiment = { kind: 'ChaosExperiment', metadata: { name: 'watch' }, spec: { testnet: 'far', faults: [] } }
  const watch = cli.file('watch.yaml', JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', ...experiment }))
  for (const command of [
    ['status', 'far'],
    ['nodes', 'far'],
    ['chaos', 'run', watch],
  ]) {
    const text = await shown(...command)
    expect(text).toContain('HTTP 401')
    expect(leakedIn(text)).toEqual([])
  }
})

test.each([
  ['a client', () => testnetWith(`${PRINT}; exit 1`), 'The node printed'],
  [
    'the setup',
    () => testnetWith('true', 'cat generated "$(dirname "$0")/signer" | xargs; exit 1'),
    '(redacted) (redacted)',
  ],
])('a start that fails quotes %s without secrets', async (_, testnet, quotation) => {
  const { code, stderr } = await cli.run('up', cli.file('testnet.yaml', testnet()), '--detach')
  expect(code).toBe(3)
  expect(stderr).toContain(quotation)
  expect(leakedIn(stderr)).toEqual([])
})

test('`plan --resolved` refuses to print the files with secrets', async () => {
  const testnet = testnetWith('true').replace('{"fromEnv":"DB"}', '"db"')
  const { stdout, stderr } = await cli.run('plan', cli.file('testnet.yaml', testnet), '--resolved')
  expect(stdout).toBe('')
  expect(stderr).toContain('would contain notes, wallet.json, ./signer, which')
})
