// What Trellis does for a program whose app.toml has the section of an EVM. The example has no EVM, so a script adds that section and its ports.
// @module-tag full
import { expect, onTestFinished, test, vi } from 'vitest'
import { commandLine } from '../local/command-line.ts'
import { envOf, getJson, patiently } from './application.ts'
import { exampled, testnetYaml } from './cosmos.ts'

const program = await exampled()

const SERVERS = `const section = require('fs').readFileSync('config/app.toml', 'utf8').split('[json-rpc]')[1].split('[')[0]
if (section.includes('enable = true'))
  for (const [, name, host, port] of section.matchAll(/([\\w-]+) = "(.+):(\\d+)"/g))
    require('http').createServer((_, response) => response.end(JSON.stringify(name))).listen(port, host)`

test.skipIf(!program)("turns on JSON-RPC, prints its URLs, and funds Hardhat's accounts", async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const script = `#!/bin/sh
[ "$1" = start ] && { ${process.execPath} "$(dirname "$0")/servers.cjs" & }
[ "$1" = init ] || exec ${program} "$@"
${program} "$@" && printf '[json-rpc]\\nenable = false\\n' >> config/app.toml`
  cli.file('servers.cjs', SERVERS)
  await cli.shell(`chmod +x ${cli.file('chaind', script)}`).ended
  const groups = [{ name: 'validator', role: 'validator', weight: 1, client: { command: './chaind' } }]
  await cli.up(testnetYaml('net', { chain: { blockInterval: '300ms' }, groups }))
  const { endpoints, accounts } = await vi.waitFor(async () => {
    const env = await envOf(cli)
    expect(await getJson(env.endpoints['evm-websocket']!.replace('ws', 'http'))).toBe('ws-address')
    return env
  }, patiently)
  expect(await getJson(endpoints['evm-rpc']!)).toBe('address')
  expect(accounts[0]!.address).toBe('0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266')
  await expect
    .poll(() => getJson(`${endpoints.rest}/cosmos/bank/v1beta1/balances/${accounts[0]!.cosmosAddress}`), patiently)
    .toMatchObject({ balances: [{ denom: 'stake', amount: String(10n ** 27n) }] })
})
