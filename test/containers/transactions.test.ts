// @module-tag full
// @module-tag judging
// Generated transactions in real Docker: on images of a preset, and on a Compose project of which Trellis knows only the API.
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { ClientName } from '../../api/testnet/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { expectVerdict } from '../clients/experiment.ts'
import { typesThatSucceeded } from '../clients/generated.ts'
import { commandLine } from '../local/command-line.ts'
import { enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { makeImage, requireFound } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

const experiment = { faults: [{ name: 'generate', duration: '15s', transactions: {} }] }

describe.skipIf('missing' in programs)('generated transactions', { timeout: 600_000 }, () => {
  let own: TestEngine
  beforeAll(async () => {
    own = await startEngine()
  })
  afterAll(() => own?.stop())

  function newCommandLine() {
    const cli = commandLine(own.env)
    onTestFinished(() => cli.remove())
    return cli
  }

  async function imageOf(client: ClientName): Promise<string> {
    const { program: name, module } = clients[client]
    const { program } = requireFound(await goProgram(name, module, console.error))
    return await makeImage(own.engine, `localhost/${client}:1`, { base: 'debian', programs: { [name]: program } })
  }

  test('run on images of a Cosmos SDK chain, whose nodes differ', async () => {
    const cli = newCommandLine()
    const spec = {
      chain: { protocol: 'cosmos', blockInterval: '1s' },
      image: await imageOf('cosmos'),
      groups: [{ name: 'validator', role: 'validator', count: 2 }],
    }
    const testnet = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'net' }, spec }
    const run = await expectVerdict(cli, 'passed', experiment, '--on', cli.file('net.yaml', JSON.stringify(testnet)))
    expect([...typesThatSucceeded(run)].length).toBeGreaterThan(5)
    expect(run.record.testnet.nodes[1]?.differences).toMatchObject({ cores: '1' })
  })

  test('run on the file that `init` writes for an EVM chain', async () => {
    const cli = newCommandLine()
    const entrypoint = ['geth', '--dev', '--dev.period=1', '--datadir=/data', '--http', '--http.addr=0.0.0.0']
    const node = { image: await imageOf('geth'), entrypoint, volumes: ['data:/data'] }
    cli.file('compose.yaml', JSON.stringify({ name: 'net', services: { node }, volumes: { data: {} } }))
    const written = await cli.run('init', '--from', 'compose.yaml')
    expect(written.code, written.stderr).toBe(0)
    const run = await expectVerdict(cli, 'passed', experiment, '--on', 'testnet.yaml')
    expect(typesThatSucceeded(run)).toContain('contract.create')
  })
})
