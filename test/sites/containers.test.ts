// The sites whose nodes are containers, in real Docker.
// @module-tag full
// @module-tag judging

import { afterAll, beforeAll, describe } from 'vitest'
import { $ } from 'zx'
import { enginePrograms, startEngine, type TestEngine } from '../containers/engines.ts'
import { testImage } from '../containers/images.ts'
import { commandLine } from '../local/command-line.ts'
import { siteContract } from './contract.ts'
import { attachedChain, smallTestnet } from './site.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

const image = 'localhost/cometbft-alpine:1'
const otherBuild = { image: 'localhost/cometbft-empty:1' }
const spareFile = 'data/*.db/LOG'
const ownArguments = ['node', '--proxy_app=kvstore']
const common = { image, user: '1000', volumes: ['data:/cometbft'] }
const node = (index: number) => ({
  ...common,
  environment: { CMTHOME: `/cometbft/node${index}` },
  command: ownArguments,
  depends_on: { setup: { condition: 'service_completed_successfully' } },
})
const setup = { ...common, command: 'testnet --v 1 --n 2 --o /cometbft' }
const project = {
  name: 'own',
  services: { setup, node0: node(0), node1: node(1), node2: node(2) },
  volumes: { data: {} },
}

/** Returns a spec that selects the containers of the project by this field. The first one is the validator. */
function selecting(field: 'services' | 'names', [first, ...others]: readonly string[], more: object = {}) {
  const client = { exec: { api: 'cometbft' }, ...more }
  const group = (role: string, names: unknown[]) => ({
    name: role,
    role,
    containers: { [field]: names, port: 26_657 },
    client,
  })
  return { chain: { blockInterval: '1s' }, groups: [group('validator', [first]), group('full', others)] }
}

describe.skipIf('missing' in programs)('in Docker', () => {
  let docker: TestEngine
  beforeAll(async () => {
    docker = await startEngine()
    await Promise.all([testImage(docker.engine, 'cometbft-alpine'), testImage(docker.engine, 'cometbft-empty')])
  })
  afterAll(() => docker?.stop())

  describe('images', () => {
    siteContract('image', async () => ({
      ...smallTestnet({ protocol: 'cometbft' }, { image }),
      cli: commandLine(docker.env),
      otherBuild,
      spareFile,
    }))
  })

  describe('a Compose project', () => {
    siteContract('compose', async () => {
      const cli = commandLine(docker.env)
      const spec = {
        ...selecting('services', ['node0', 'node1', 'node2'], { dataPaths: ['/cometbft/{name}'] }),
        compose: { files: [cli.file('compose.yaml', JSON.stringify(project))] },
        chaos: { watchWrites: true },
      }
      return { cli, spec, victims: ['node1', 'node2'], otherBuild, ownArguments, spareFile }
    })
  })

  describe('containers that already run', () => {
    siteContract('attachedContainer', async () => {
      const env = { ...process.env, ...docker.env }
      await $({ env, input: JSON.stringify(project), quiet: true })`docker compose -f - up -d`
      const victims = ['own-node1-1', 'own-node2-1'] as const
      const spec = { ...selecting('names', ['own-node0-1', ...victims]), chain: attachedChain }
      return { cli: commandLine(docker.env), spec, victims, versionCommand: ['cometbft', 'version'] }
    })
  })
})
