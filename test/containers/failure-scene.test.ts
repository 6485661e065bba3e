// What a failed run keeps of containers, in real Docker.
// @module-tag full
// @module-tag judging

import { afterAll, beforeAll, describe, onTestFinished, test } from 'vitest'
import { expectSceneOfHang, hangingChain } from '../clients/failure-scene.ts'
import { commandLine } from '../local/command-line.ts'
import { lacksDocker } from '../sites/docker.ts'
import { testnetText } from '../sites/site.ts'
import { startEngine, type TestEngine } from './engines.ts'
import { makeImage } from './images.ts'

const { script, args, chain, exec, env } = hangingChain
const image = 'localhost/hanging:1'

describe.skipIf(lacksDocker)('a hang leaves its stacks, and the data from which the testnet starts again', () => {
  let docker: TestEngine
  beforeAll(async () => {
    docker = await startEngine()
    const recipe = { base: 'debian', programs: { node: process.execPath }, files: { 'chain.mjs': script } } as const
    await makeImage(docker.engine, image, recipe)
  })
  afterAll(() => docker?.stop())

  function openCommandLine() {
    const cli = commandLine(docker.env)
    onTestFinished(() => cli.remove())
    return cli
  }

  test('of an image', async () => {
    const cli = openCommandLine()
    const client = { env: env(), exec: { ...exec, command: ['node', '/chain.mjs', ...args] } }
    const groups = [{ name: 'v', role: 'validator', count: 3, image, client }]
    await expectSceneOfHang(cli, cli.file('net.yaml', testnetText({ chain, groups })))
  })

  // Root cannot see the program of another user in a container, and the data are in no volume.
  test('of a Compose project whose script changes the user', async () => {
    const cli = openCommandLine()
    const names = ['v-0', 'v-1', 'v-2']
    const environment = env()
    const peersOf = (name: string) => names.flatMap(other => (other === name ? [] : `${other}:9000`))
    const serviceOf = (name: string) => ({
      image,
      environment,
      restart: 'unless-stopped',
      working_dir: '/tmp',
      command: `setpriv --reuid 1000 node /chain.mjs ${name} 0.0.0.0 8080 9000 ${peersOf(name)}`,
    })
    const services = Object.fromEntries(names.map(name => [name, serviceOf(name)]))
    const compose = { files: [cli.file('compose.yaml', JSON.stringify({ services }))] }
    const groups = [{ name: 'v', role: 'validator', containers: { services: names, port: 8080 }, client: { exec } }]
    await expectSceneOfHang(cli, cli.file('net.yaml', testnetText({ chain, compose, groups })))
  })
})
