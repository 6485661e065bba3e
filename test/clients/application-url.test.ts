// On one machine, the URL that applications get refuses the methods that write files (docs/guides/applications.md).
// @module-tag full
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { clients } from '../../clients/families/presets.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { enginePrograms, startEngine } from '../containers/engines.ts'
import { makeImage, requireFound } from '../containers/images.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { envOf, patiently } from './application.ts'
import { clientYaml, hasClient, hasNamespaces, settingsOf, skipped } from './testnet.ts'

const CLOSED = 'is closed to applications'
const hasGeth = await hasClient('geth')
const hasBitcoind = await hasClient('bitcoind')
const canBeDirect = await hasNamespaces()
const programs = await enginePrograms()
const hasEngine = !('missing' in programs) || skipped(programs.missing)

const call = (method: string, ...params: unknown[]) => ({ jsonrpc: '2.0', id: 1, method, params })
const JSON_TYPE = { 'content-type': 'application/json' }
const post = async (url: string, body: object, headers = {}): Promise<string> =>
  (
    await requestText(url, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { ...JSON_TYPE, ...headers },
      withinMs: 20_000,
      maxBytes: 1e6,
    })
  ).text

/** A service that sends these calls to its node, and leaves the answers as its output `answers`. */
const serviceThatCalls = (calls: object[], image?: string) => {
  const script = `const url = new URL(process.env.TRELLIS_RPC_URL), headers = ${JSON.stringify(JSON_TYPE)}
    headers.authorization = 'Basic ' + btoa(url.username + ':' + url.password)
    const send = body => fetch(url.origin, { method: 'POST', headers, body: JSON.stringify(body) }).then(it => it.text())
    Promise.all(${JSON.stringify(calls)}.map(send))
      .then(all => fs.writeFileSync('outputs.json', JSON.stringify({ answers: all.map(it => it.slice(0, 125)).join() })))`
  return `\n  services: [${JSON.stringify({ name: 'app', uses: 'a-0', image, prepare: [['{node}', '-e', script]] })}]\n`
}
const answersOfService = async (cli: CommandLine) => /TRELLIS_APP_ANSWERS=.*/.exec((await cli.run('env')).stdout)?.[0]

function forThisTest(env = {}): CommandLine {
  const cli = commandLine(env)
  onTestFinished(() => cli.remove())
  return cli
}

async function expectFilteredGeth(cli: CommandLine, kernel: boolean, image?: string) {
  const victim = join(cli.folder, cli.file('victim.txt', 'mine'))
  const writing = call('debug_writeMemProfile', victim)
  const tracing = call('debug_traceCall', { to: `0x${'11'.repeat(20)}` }, 'latest')
  const client = { args: ['--ws.api', 'eth,debug'], exec: { closedMethods: ['net_version'] } }
  const group = `    - ${JSON.stringify({ name: 'a', role: 'miner', client, image })}`
  await cli.up(clientYaml('geth', 'net', group, { kernel }) + serviceThatCalls([writing, tracing], image))
  const { rpc, websocket } = (await envOf(cli)).endpoints

  for (const body of [writing, [tracing, writing], call('debug_getBadBlocks', `${victim}.new`), call('net_version')])
    expect(await post(rpc!, body)).toContain(CLOSED)
  expect(await post(rpc!, tracing)).toContain('structLogs')
  expect(await post(rpc!, call('debug_getBadBlocks'))).toContain('"result":[]')
  expect(await post(rpc!, tracing, { host: 'page.example' })).toContain('invalid host')

  const socket = new WebSocket(websocket!)
  onTestFinished(() => socket.terminate())
  await once(socket, 'open')
  const ask = async (body: object) => {
    socket.send(JSON.stringify(body))
    return String(await once(socket, 'message'))
  }
  expect(await ask(writing)).toContain(CLOSED)
  expect(await ask(tracing)).toContain('structLogs')

  expect(await answersOfService(cli)).toMatch(/is closed to applications.*structLogs/)
  expect([cli.read('victim.txt'), existsSync(`${victim}.new`)]).toEqual(['mine', false])
  // The node builds its blocks with a method that is closed to applications.
  await expect.poll(() => post(rpc!, call('eth_blockNumber')), patiently).not.toContain('"0x0"')
}

for (const [kernel, place] of [
  [true, 'in namespaces'],
  [false, 'with relays'],
] as const) {
  const canRun = canBeDirect || !kernel

  test.skipIf(!hasGeth || !canRun)(`geth ${place} traces, and writes no file`, () =>
    expectFilteredGeth(forThisTest(), kernel),
  )

  test.skipIf(!hasBitcoind || !canRun)(
    `bitcoind ${place} mines, and writes no file, also after a restart`,
    async () => {
      const cli = forThisTest()
      const dump = join(cli.folder, 'dump')
      const writing = call('dumptxoutset', dump)
      const group = `    - { name: a, role: miner, client: ${settingsOf('bitcoind')} }`
      await cli.up(
        clientYaml('bitcoind', 'net', group, { kernel }) + serviceThatCalls([writing, call('getblockchaininfo')]),
      )
      expect(await answersOfService(cli)).toMatch(/is closed to applications.*regtest/)
      expect((await cli.run('restart', 'net', 'a-0')).code).toBe(0)
      const { rpc } = (await envOf(cli)).endpoints
      expect(await post(rpc!, writing)).toContain(CLOSED)
      expect(await post(rpc!, call('createwallet', dump))).toContain(CLOSED)
      expect(await post(rpc!, call('generatetodescriptor', 1, 'raw(51)'))).toMatch(/"result":\["[0-9a-f]{64}"\]/)
      expect(existsSync(dump)).toBe(false)
    },
  )
}

test.skipIf(!hasGeth || !hasEngine)(
  'geth in a container traces, and writes no file',
  { timeout: 600_000 },
  async () => {
    const own = await startEngine()
    onTestFinished(() => own.stop())
    const { program } = requireFound(await goProgram('geth', clients.geth.module, console.error))
    const image = await makeImage(own.engine, 'localhost/geth:1', { base: 'debian', programs: { geth: program } })
    await expectFilteredGeth(forThisTest(own.env), true, image)
  },
)
