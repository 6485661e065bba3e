// Two small chains with a bridge, of which `net` depends on `base`. `npm run bench -- bridges` has the real ones.
import { readFileSync } from 'node:fs'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { CommandLine } from '../local/command-line.ts'

/** Writes the file of both, and returns its name. */
export function twoChainsFile(cli: CommandLine, image?: string): string {
  const script = `./${cli.file('chain.mjs', readFileSync(new URL('../fixtures/deposit-chain.mjs', import.meta.url)))}`
  const testnet = (name: string, args: string[], more: object): string => {
    const exec = { command: ['{node}', script, '{host}', '{port.api}', ...args], status: ['cat', 'status.json'] }
    const chain = {
      protocol: 'exec',
      blockInterval: '200ms',
      promises: { blocks: 'leader', finality: 'none', survivesCrash: 'nothing' },
    }
    const spec = { image, chain, groups: [{ name: 'v', role: 'validator', client: { exec } }], ...more }
    return JSON.stringify({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name }, spec })
  }
  const setup = (name: string, uses: string[], path: string) => ({
    name,
    image,
    uses,
    prepare: [['sh', '-c', `echo '{ "path": "${path}" }' > outputs.json`]],
  })
  const services = [setup('second', ['v-0', 'first'], '{TRELLIS_FIRST_PATH}'), setup('first', ['v-0'], 'deposits')]
  const send = { command: ['{node}', '-e', "fetch('{TRELLIS_RPC_URL}/{TRELLIS_AMOUNT}', { method: 'POST' })"] }
  const bridges = [{ name: 'way', from: 'base', send, sent: { get: '/{TRELLIS_SECOND_PATH}' }, arrived: { get: '/' } }]
  const top = testnet('net', ['{TRELLIS_BASE_RPC_URL}/{TRELLIS_BASE_SECOND_PATH}'], {
    dependsOn: ['base/v-0'],
    bridges,
  })
  return cli.file('two.yaml', `${top}\n---\n${testnet('base', [], { services })}`)
}
