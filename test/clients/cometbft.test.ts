// One testnet of CometBFT in network namespaces: its verdict, and what an application gets from it.
// @module-tag judging
import { once } from 'node:events'
import { mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { nodeDataFolder, targetsFile } from '../../local/state/state-folder.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { prometheusPrograms } from '../observability/debian-prometheus.ts'
import { Prometheus } from '../observability/prometheus.ts'
import { envOf, expectLoad, patiently, sidecarUrl } from './application.ts'
import { expectVerdict } from './experiment.ts'
import { copyProgram, hasClient, hasNamespaces, processesOf } from './testnet.ts'

const canRun = (await hasClient('cometbft')) && (await hasNamespaces())
const programs = await prometheusPrograms()
const guide = exampleOf('docs/guides/presets/cometbft.md')
const chainId = `it's $(exit) "ours"`
const curl = "curl -sSf --noproxy '*'"

describe.skipIf(!canRun)('two validators of CometBFT', () => {
  const cli = commandLine()
  const folder = join(cli.home, 'net')
  let printedByUp: string
  beforeAll(async () => {
    const [{ client }] = exampleOf('docs/guides/presets/README.md').yaml().spec.groups
    client.files['config/genesis.json'] = { chain_id: chainId }
    mkdirSync(join(cli.folder, 'build'))
    renameSync(join(cli.folder, copyProgram(cli, 'cometbft')), join(cli.folder, client.command))
    const file = cli.file('net.yaml', guide.smallTestnet([{ name: 'a', count: 2, client }], { load: { rate: 10 } }))
    const { code, stderr } = await cli.run('up', file, '--detach')
    expect(code, stderr).toBe(0)
    printedByUp = stderr
  })
  afterAll(() => cli.remove())

  test('give their endpoints', async () => {
    const { endpoints } = await envOf(cli)
    for (const text of [chainId, ...Object.values(endpoints)]) expect(printedByUp).toContain(text)
    expect(JSON.parse((await cli.run('nodes', '-o', 'json')).stdout)[0]).toMatchObject({ chainId, endpoints })
    expect((await cli.run('nodes', '-o', 'wide')).stdout).toContain(endpoints.websocket)
    const example = exampleOf('docs/guides/applications.md').text
    const more = 'echo; echo "$TRELLIS_CHAIN_ID"; curl -s "$TRELLIS_A_0_RPC_URL/health"'
    const { stdout } = await cli.shell(`${example}\n${more}`).ended
    const [status, ...rest] = stdout.split('\n')
    expect(JSON.parse(status!).result.node_info.network).toBe(chainId)
    expect(rest).toEqual([chainId, '{"jsonrpc":"2.0","id":-1,"result":{}}'])
    const socket = new WebSocket(endpoints.websocket!)
    await once(socket, 'open')
    socket.terminate()
  })

  test('heal after a partition by the kernel, and keep the transaction that a step sent meanwhile', async () => {
    const value = `v${Date.now()}`
    const send = `echo $TRELLIS_NODE; ${curl} "$TRELLIS_RPC_URL/broadcast_tx_sync?tx=%22name=${value}%22"`
    const find = `${curl} "$TRELLIS_A_0_RPC_URL/abci_query?data=%22name%22" | grep $(printf ${value} | base64)`
    const halves = guide.shortExperiment('5s')
    const { fidelity, passed, record } = await expectVerdict(cli, 'passed', {
      ...halves,
      faults: [
        ...halves.faults,
        { name: 'send', at: '1s', select: { names: ['a-1'] }, run: { command: ['sh', '-c', send] } },
      ],
      checks: [{ name: 'arrived', command: ['sh', '-c', find] }],
    })
    expect(fidelity).toBe('kernel')
    expect(passed).toMatchObject({ transactions: true, history: true, fork: true, answers: true })
    expect([...record.commands!, ...record.checks!]).toMatchObject([
      { name: 'send', exitCode: 0, output: expect.stringMatching(/^a-1\n.*"code":0/s) },
      { name: 'arrived', tries: 1, misses: [] },
    ])

    // After a round without a decision, another validator than the announced one proposes.
    const blocks = record.events.flatMap(({ event }) => (event.kind === 'block' ? [event] : []))
    const announced = new Map(blocks.map(({ hash, nextProposer }) => [hash, nextProposer]))
    const foretold = blocks.filter(({ parent }) => announced.get(parent) !== undefined)
    const right = foretold.filter(({ parent, producer }) => announced.get(parent) === producer)
    expect(right.length).toBeGreaterThan(foretold.length / 2)
  })

  test.skipIf('missing' in programs)('take load, and show Prometheus their metrics', { tags: 'full' }, async () => {
    if ('missing' in programs) return
    await expectLoad(sidecarUrl(cli, 'a-0'), 40)
    const prometheus = await Prometheus.start({ program: programs.prometheus, targets: [targetsFile(folder)] })
    onTestFinished(() => prometheus.stop())
    const query = 'cometbft_consensus_total_txs{testnet="net", node="a-0", component="client"} >= 40'
    await expect.poll(() => prometheus.query(query), patiently).toHaveLength(1)
  })

  test('say when one stops working', { tags: 'full' }, async () => {
    // A validator that cannot record what it has signed stops its consensus, and its process lives on.
    const signed = join(nodeDataFolder(folder, 'a-0'), 'data/priv_validator_state.json')
    await expect
      .poll(() => {
        rmSync(signed, { force: true })
        return mkdirSync(signed, { recursive: true })
      })
      .toBe(signed)
    const status = async (): Promise<string> => (await cli.run('status', 'net')).stdout
    await expect.poll(status, patiently).toMatch(/not working: a-0; consensus failure: .*priv_validator_state/)
    expect(JSON.parse((await cli.run('nodes', '-o', 'json')).stdout)).toContainEqual(
      expect.objectContaining({ state: 'unable' }),
    )
    const answers = ['readyz', 'healthz', 'status'].map(
      async path => (await fetch(`${sidecarUrl(cli, 'a-0')}/${path}`)).status,
    )
    expect(await Promise.all(answers)).toEqual([503, 200, 200])
    const events = await fetch(`${sidecarUrl(cli, 'a-0')}/v1/events?kinds=alarm`)
    let sent = ''
    for await (const chunk of events.body!) {
      sent += Buffer.from(chunk)
      if (sent.includes('"lines"')) break
    }
    expect(sent).toMatch(/"name":"panic","text":"consensus failure: /)
  })

  test('leave no process after `down`', async () => {
    // The supervisor, the process of the sidecars with the shell that stands for it, and two clients.
    expect(processesOf(cli.home).length).toBeGreaterThanOrEqual(5)
    expect(await cli.run('down', 'net')).toMatchObject({ code: 0 })
    expect(processesOf(cli.home)).toEqual([])
  })
})
