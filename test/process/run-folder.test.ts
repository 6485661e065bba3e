// The folder that a run leaves, and the commands that find it.
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { SuiteResult, Verdict } from '../../api/results/verdict.ts'
import { controlFile, nodeConfigFile, readJson } from '../../local/state/state-folder.ts'
import type { ExperimentRow } from '../../sdk/model/experiment-rows.ts'
import { callCommand } from '../local/call-command.ts'
import { type CommandLine, commandLine, experimentYaml, realNodes, testnetYaml } from '../local/command-line.ts'

const client = join(import.meta.dirname, '../../examples/tutorial/client.mjs')
const WRITTEN = 'written-in-the-file-7f3a'
const INHERITED = 'inherited-from-the-shell-91c2'
const SEED = 'a-seed-nobody-can-guess'
/** The keys of a provider. Trellis reads the first in a URL of the file, and sees the second only in a log. */
const URL_KEY = '4be1c07d9a2f46e38b5d71c0f9a3e62d'
const UNKNOWN_KEY = 'Vq7Lx2Pn9Tb4Kd6Rw1Zs8'

let cli: CommandLine
beforeEach(() => {
  cli = commandLine({ ...realNodes, CI_TOKEN: INHERITED })
})
afterEach(() => cli.remove())

const call = async <T>(...args: string[]): Promise<T> =>
  JSON.parse((await callCommand(cli, 'chaos', ...args, '-o', 'json')).stdout)

test('an interrupted run leaves the logs of its nodes, without the secrets that they have printed', async () => {
  const state = join(cli.home, 'leaky')
  const leaks = `echo leak {key} {validator.key} {key.secp256k1} {password} $(cat account) $API_TOKEN $CI_TOKEN; grep -ioh 'token":"[0-9a-f]*' ${controlFile(state)} ${nodeConfigFile(state, '{name}')}`
  const start = `exec ${process.execPath} ${client} {name} {genesis} {host} {port.p2p} '{peers}'`
  const mounted = join(cli.folder, cli.file('upstream', `wss://rpc.example/v2/${UNKNOWN_KEY}\n`))
  const urls = `echo $UPSTREAM; basename $UPSTREAM; cat ${mounted}`
  const script = `(while sleep 1; do ${urls}; ${leaks}; done) & ${start}`
  const identities = `'{"accounts": [{"address": "a", "privateKey": "%s"} ] }'`
  const generate = `mktemp -u ${'X'.repeat(32)} > account; printf ${identities} $(cat account) > trellis-identities.json`
  const spec = {
    seed: SEED,
    chain: { protocol: 'exec', blockInterval: '1s', promises: { blocks: 'slots', finality: 'none' } },
    groups: [
      {
        name: 'node',
        role: 'validator',
        count: 2,
        client: {
          env: { API_TOKEN: WRITTEN, CI_TOKEN: { fromEnv: 'CI_TOKEN' }, UPSTREAM: `https://rpc.example/v3/${URL_KEY}` },
          exec: { setup: [['sh', '-c', generate]], command: ['sh', '-c', script], status: ['cat', 'status.json'] },
        },
      },
    ],
  }
  await cli.up(
    JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'leaky' }, spec }),
  )
  const file = cli.file(
    'cut.yaml',
    experimentYaml('leaky', '{ name: cut, duration: 5m, partition: { shape: halves } }'),
  )
  const run = cli.start(['chaos', 'run', file, '--report', 'copy.html', '--record', 'copy.json'])
  await expect.poll(() => run.output().stderr, { timeout: 120_000 }).toContain('fault cut')
  run.child.kill('SIGINT')
  const { code, stdout, stderr } = await run.ended
  expect(code, stdout + stderr).toBe(2)

  const [{ folder, name, message }] = await call<[ExperimentRow]>('list')
  expect(stdout + stderr).toContain(folder)
  expect((await call<Verdict>('judge', name)).reason).toBe(message)
  expect(readdirSync(join(folder!, 'logs'))).toEqual(['node-0.log', 'node-1.log'])
  expect(readFileSync(join(folder!, 'logs/node-0.log'), 'utf8')).toMatch(/^\d{4}-\S+Z client leak( \(redacted\)){7}$/m)

  const log = readFileSync(join(state, 'nodes/node-0/node.log'), 'utf8')
  const printed = /client leak(( \S+){7})/.exec(log)![1]!.trim().split(' ')
  const { token } = readJson(controlFile(state)) as { token: string }
  const { adminToken } = readJson(nodeConfigFile(state, 'node-0')) as SidecarConfig
  for (const each of [token, adminToken, URL_KEY, UNKNOWN_KEY]) expect(log).toContain(each)
  expect(printed.slice(-2)).toEqual([WRITTEN, INHERITED])
  for (const path of globSync([join(folder!, '**/*.*'), join(cli.folder, 'copy.*')])) {
    // The rows of a report's timeline are packed with gzip, whose base64 begins with these letters.
    const text = readFileSync(path, 'utf8').replace(
      /\bH4sI[\w+/=]+/g,
      rows => `${gunzipSync(Buffer.from(rows, 'base64'))}`,
    )
    if (path.endsWith('.html')) expect(text).toContain('leak (redacted)')
    for (const secret of [...printed, token, adminToken, SEED, URL_KEY, UNKNOWN_KEY])
      expect(text, path).not.toContain(secret)
  }
})

test('of many seeds only failures leave a folder, whose files repeat the run', async () => {
  const testnet = cli.file('net.yaml', testnetYaml('net', { miner: 2 }, '{ blockInterval: 500ms }'))
  const cut = experimentYaml('net', '{ name: cut, duration: 5s, partition: { shape: halves } }')
  const simulate = (text: string, ...more: string[]) =>
    cli.run('chaos', 'run', cli.file('cut.yaml', text), '--on', testnet, '--simulated', '--seeds', '1', ...more)
  expect(await simulate(cut)).toMatchObject({ code: 0 })
  expect(readdirSync(join(cli.home, '.runs'))).toEqual(['suites'])

  const { stdout, stderr } = await simulate(
    `${cut}  limits: [{ figure: reorgDepth, during: recovery, atMost: 0 }]\n`,
    '-o',
    'json',
  )
  const { verdict } = (JSON.parse(stdout) as SuiteResult).runs[0]!
  const [{ folder, phase }] = await call<[ExperimentRow]>('list', 'cut')
  expect(phase).toBe('Failed')
  expect(stderr).toContain(folder)
  expect(readdirSync(join(folder!, 'logs'))).toEqual(['miner-0.log', 'miner-1.log'])
  expect(await callCommand(cli, 'chaos', 'report')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`${folder}/report.html`),
  })

  const files = [join(folder!, 'experiment.yaml'), '--on', join(folder!, 'testnet.yaml')]
  const again = await cli.start(['chaos', 'run', ...files, '--simulated', '-o', 'json'], { TRELLIS_RUNS: 'artifacts' })
    .ended
  expect(JSON.parse(again.stdout).simulation).toEqual(verdict.simulation)
  expect(globSync('artifacts/*-cut/report.html', { cwd: cli.folder })).toHaveLength(1)
})
