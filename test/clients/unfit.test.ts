// Clients that do not work: the command names the cause.
// @module-tag full
import { once } from 'node:events'
import { chmodSync, existsSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test as base, describe, expect } from 'vitest'
import { limits } from '../../clients/cometbft/rpc.ts'
import { commandRunner } from '../../clients/generic/exec-commands.ts'
import { callRpc } from '../../clients/observer/json-rpc.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { callCommand } from '../local/call-command.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { clientYaml, hasClient, processesOf } from './testnet.ts'

/** A client that runs and does nothing, and is asked by a script. */
const exec = (settings: object): string =>
  JSON.stringify({ exec: { command: ['sleep', '1000'], status: ['true'], ...settings } })

const hasCometbft = await hasClient('cometbft')

const test = base.extend<{ cli: CommandLine }>({
  cli: async ({ task: _ }, use) => {
    const cli = commandLine()
    await use(cli)
    await cli.remove()
  },
})

// `up` quotes these errors as it does that of the client below that never answers.
describe.concurrent('the error of a request says what is wrong with a client that', () => {
  test.for<[string, (response: ServerResponse) => unknown, string]>([
    [
      'answers something else',
      response => response.end('<html>hello</html>'),
      'it answered HTTP 200 without JSON: "<html>hello</html>"',
    ],
    ['begins an answer and never ends it', response => response.write('{'), 'no answer within 3 s'],
  ])('%s', async ([, answer, says], { expect, onTestFinished }) => {
    const server = createServer((_, response) => answer(response))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => server.close().closeAllConnections())
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    await expect(callRpc({ url }, { method: 'status', params: {} }, limits)).rejects.toThrow(says)
  })

  test('is asked by a script that does not end', async ({ expect }) => {
    const run = commandRunner({ node: thisProcess, config: { client: { env: {} }, dataDir: tmpdir() } })
    await expect(run(['sleep', '10'])).rejects.toThrow('sleep 10 did not end within 3 s')
  })
})

// Most of them wait until the command gives up.
describe.concurrent('status or `up` says what is wrong with a client that', () => {
  const refusals: readonly { does: string; client: string; script?: string; says: string }[] = [
    {
      does: 'is not in PATH',
      client: '{ command: no-such-chaind }',
      says: 'no-such-chaind is not in PATH; install it',
    },
    { does: 'is no program', client: '{ command: ./nowhere }', says: '/nowhere does not exist' },
    {
      does: 'has a folder among its files',
      client: '{ files: { config: text } }',
      says: 'client.files: config is a folder',
    },
    {
      does: 'ends at once',
      client: '{ command: ./client }',
      script: '#!/bin/sh\necho "cannot open the database: disk is full" >&2\nexit 4\n',
      says: 'crashed twice at its start: it ended with exit code 4: cannot open the database: disk is full',
    },
    {
      does: 'becomes a daemon, which is not left behind',
      client: '{ command: ./client }',
      script: `#!${process.execPath}
const args = ['-c', 'sleep 600; true', process.cwd()]
require('node:child_process').spawn('sh', args, { detached: process.platform === 'linux', stdio: 'ignore' }).unref()`,
      says: 'it ended with exit code 0 (it must stay in the foreground)',
    },
    {
      does: 'never answers',
      client: '{ command: ./client }',
      script: '#!/bin/sh\nexec sleep 1000\n',
      says: 'cometbft does not answer on port 26657: connect ECONNREFUSED',
    },
    {
      does: 'is asked by a script that prints something else',
      client: exec({ status: ['echo', 'height 5'] }),
      says: 'the command `status` printed no JSON: "height 5\\n"',
    },
    {
      does: 'does not accept its genesis',
      client: '{ files: { config/genesis.json: { initial_height: x } } }',
      says: 'error reading GenesisDoc',
    },
  ]
  test.for(refusals.filter(({ client }) => hasCometbft || client.includes('"exec"')))(
    '$does',
    async ({ client, script, says }, { cli }) => {
      if (script) chmodSync(join(cli.folder, cli.file('client', script)), 0o755)
      const file = cli.file(
        'bad.yaml',
        clientYaml(
          client.includes('"exec"') ? 'exec' : 'cometbft',
          'bad',
          `    - { name: validator, role: miner, client: ${client} }`,
        ),
      )
      const { code, stderr } = await cli.run('up', file, '--detach')
      expect(stderr).toContain(says)
      expect(code).toBe(3)
      expect(processesOf(cli.home)).toEqual([])
    },
  )

  const tutorial = (port: string): string => {
    const script = join(import.meta.dirname, '../../examples/tutorial/client.mjs')
    const command = [process.execPath, script, '{name}', '{genesis}', '{host}', port, '{peers}']
    return exec({ command, status: ['cat', 'status.json'] })
  }

  test('crashes after it has written its status, beside one that never gets ready', async ({ cli }) => {
    const groups = `    - { name: a, role: miner, client: ${tutorial('none')} }\n    - { name: b, role: miner, client: ${exec({ startTimeout: '10m' })} }`
    const { code, stderr } = await cli.run('up', cli.file('bad.yaml', clientYaml('exec', 'bad', groups)), '--detach')
    expect(stderr).toMatch(/a-0 crashed twice at its start.*\n +at .*client\.mjs/s)
    expect(stderr.match(/RangeError/g)).toHaveLength(1)
    expect([code, processesOf(cli.home), existsSync(join(cli.home, 'bad'))]).toEqual([3, [], false])
  })

  test('ignores the port that it is given', async ({ cli }) => {
    const yaml = clientYaml('exec', 'deaf', `    - { name: a, role: miner, count: 2, client: ${tutorial('0')} }`)
    const says = /deaf is not connected yet: .* does not listen for peers on .*; make it listen at/
    const { stderr } = await cli.run('up', cli.file('deaf.yaml', yaml), '--detach')
    expect(stderr).toMatch(says)
    expect(stderr).not.toContain('the port `api`')
    const pause = experimentYaml('deaf', '{ name: pause, duration: 5s, select: { names: [a-0] }, pause: {} }')
    const run = await cli.run('chaos', 'run', cli.file('pause.yaml', `${pause}  steadyState: { within: 5s }\n`))
    expect(run.stderr).toMatch(says)
  })

  test.skipIf(!hasCometbft)('answers but produces no blocks, and no run on it passes', async ({ cli }) => {
    const client = '{ files: { config/config.toml: { priv_validator_key_file: config/another-key.json } } }'
    await cli.up(clientYaml('cometbft', 'still', `    - { name: a, role: miner, client: ${client} }`))
    expect((await callCommand(cli, 'status', 'still')).stdout).toContain(
      'one head at height 0, waiting for it to advance',
    )
    const pause = experimentYaml('still', '{ name: pause, duration: 5s, select: { names: [a-0] }, pause: {} }')
    const run = await cli.run(
      'chaos',
      'run',
      cli.file('pause.yaml', `${pause}  steadyState: { within: 5s }\n`),
      '-o',
      'json',
    )
    expect(run.stdout, run.stderr).toMatch(/"result": ?"inconclusive"/)
  })

  test.skipIf(!hasCometbft)('is a seed behind a relay', async ({ cli }) => {
    const yaml = clientYaml('cometbft', 'bad', '    - { name: a, role: miner }\n    - { name: seed, role: bootstrap }')
    const { code, stderr } = await cli.run('up', cli.file('bad.yaml', yaml), '--detach')
    expect(stderr).toMatch(/seeds need direct connections.*`chaos: { kernel: false }`; remove that line/s)
    expect(code).toBe(3)
  })

  test.skipIf(!hasCometbft).for([
    {
      does: 'knows none of its peers',
      second: '{ files: { config/config.toml: { p2p: { persistent_peers: "" } } } }',
      says: 'b-0 cannot connect: its client has not dialled any of its peers',
    },
    {
      does: 'listens for peers on another port',
      first: '{ args: [--p2p.laddr, "tcp://127.0.0.1:0"] }',
      says: 'a-0 cannot connect: its client does not listen for peers on',
    },
    {
      does: 'has another genesis',
      second: '{ files: { config/genesis.json: { chain_id: other } } }',
      says: 'the genesis of b-0 differs from that of a-0',
    },
  ])('$does', async ({ first = 'cometbft', second = 'cometbft', says }, { cli, expect }) => {
    const groups = `    - { name: a, role: miner, client: ${first} }\n    - { name: b, role: miner, client: ${second} }`
    await cli.up(clientYaml('cometbft', 'lonely', groups))
    const status = async (): Promise<string> => (await callCommand(cli, 'status', 'lonely')).stdout
    await expect.poll(status, { interval: 2_000, timeout: 120_000 }).toContain(`without peers: a-0, b-0; ${says}`)
  })
})
