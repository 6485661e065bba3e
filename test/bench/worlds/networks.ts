// Two chains of four validators, each in the four ways in which Trellis gets nodes on one machine.
import { mkdtempSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { buildSync } from 'esbuild'
import { $ } from 'zx'
import { enginePrograms, type TestEngine } from '../../containers/engines.ts'
import { makeImage, requireFound, testImage } from '../../containers/images.ts'
import { commandLine, realNodes } from '../../local/command-line.ts'
import { testnetOf } from '../../mutants/trial.ts'

export const ways = ['processes', 'images', 'compose', 'attached'] as const
export type Way = (typeof ways)[number]
export const BENCH_TESTNET = 'worlds'
const services = ['node0', 'node1', 'node2', 'node3']

export interface BenchChain {
  readonly image: string
  /** These are the Testnet's `chain` and `client` when Trellis configures the nodes. */
  readonly configured: { readonly chain: object; readonly client: object }
  /** These are the Testnet's `chain` and `client` when the Compose file configures the nodes. */
  readonly listed: { readonly chain: object; readonly client: object; readonly port: number }
  readonly service: (name: string) => object
  /** Writes the files of the Compose project. */
  readonly prepare: (folder: string) => unknown
}

/** Returns CometBFT, with a Compose project that mounts the folders of `cometbft testnet`. */
export async function cometbftChain({ engine }: TestEngine, program: string): Promise<BenchChain> {
  const params = { tx: "$base64encode($transaction & '=1')" }
  const submit = { rpc: 'broadcast_tx_sync', params, id: 'hash', refused: 'code != 0' }
  return {
    image: await testImage(engine, 'cometbft-alpine'),
    configured: { chain: { protocol: 'cometbft', blockInterval: '1s' }, client: {} },
    listed: { chain: {}, client: { exec: { api: 'cometbft', submit } }, port: 26657 },
    service: name => ({ volumes: [`./${name}:/cometbft`], restart: 'unless-stopped' }),
    prepare: folder => $({ quiet: true })`${program} testnet --o ${folder} && chmod -R a+rwX ${folder}`,
  }
}

/** Returns the chain of test/mutants in the style `turns`, for any of its bugs. Its programs have the same paths here and in the image. */
export async function plantedChains({ engine, shared }: TestEngine): Promise<(bug: string) => BenchChain> {
  const outfile = join(shared, 'chain.mjs')
  const entryPoints = [join(import.meta.dirname, '../../mutants/chain/main.ts')]
  buildSync({ entryPoints, outfile, bundle: true, format: 'esm', platform: 'node' })
  const busybox = join(requireFound(await enginePrograms()).debian, 'bin/busybox')
  const image = await makeImage(engine, 'localhost/planted:1', {
    base: 'debian',
    programs: { node: process.execPath },
    files: { [outfile]: outfile, [busybox]: busybox },
    folders: { data: 1000 },
    changes: ['USER 1000', 'VOLUME /data', 'WORKDIR /data'],
  })
  const requests = (url: string) => {
    const get = (name: string) => [busybox, 'wget', '-qO-', '-Yoff', `${url}/?${name}={${name}}`]
    return { status: get('from'), submit: get('transaction') }
  }
  const genesis = { blockIntervalMs: 300, validators: services.map(name => ({ name, weight: 1 })) }
  return bug => {
    const { spec } = testnetOf({ style: 'turns', bug }) as {
      spec: { chain: object; groups: [{ client: { env: object; exec: { command: string[] } } }] }
    }
    const { env, exec } = spec.groups[0].client
    const command = ['node', outfile, ...exec.command.slice(2)]
    const peersOf = (name: string) => services.flatMap(peer => (peer < name ? [`${peer}:7000`] : [])).join()
    return {
      image,
      configured: { ...spec, client: { env, exec: { ...exec, command, ...requests('http://{host}:{port.api}') } } },
      listed: { ...spec, client: { exec: requests('{url}') }, port: 8000 },
      service: name => ({
        command: ['node', outfile, name, '/genesis.json', '0.0.0.0', '7000', '8000', peersOf(name)],
        environment: env,
        volumes: ['./genesis.json:/genesis.json:ro'],
      }),
      prepare: folder => writeFileSync(join(folder, 'genesis.json'), JSON.stringify(genesis)),
    }
  }
}

/** Writes the Compose project and testnet.yaml. For `attached` it also starts the project, as its owner would. */
export async function layOutNetwork(own: TestEngine, subject: BenchChain, way: Way, more: object = {}) {
  const { image, configured, listed } = subject
  const folder = mkdtempSync(join(own.shared, 'project-'))
  const file = join(folder, 'compose.yaml')
  const project = basename(folder).toLowerCase()
  const entries = services.map(name => [name, { image, ...subject.service(name) }])
  writeFileSync(file, JSON.stringify({ services: Object.fromEntries(entries) }))
  await $`chmod 755 ${folder}`
  await subject.prepare(folder)
  const compose = (...args: string[]) => $({ env: own.engine.env, quiet: true })`docker compose -f ${file} ${args}`
  const specOf = ({ chain, client }: BenchChain['configured'], nodes: object) => ({
    chain,
    groups: [{ name: 'validator', role: 'validator', client, ...nodes }],
  })
  const labels = { 'com.docker.compose.project': project }
  const validators = Object.fromEntries(services.map(name => [`${project}-${name}-1`, name]))
  const spec = {
    processes: specOf(configured, { count: services.length }),
    images: specOf(configured, { count: services.length, image }),
    compose: { compose: { files: [file] }, ...specOf(listed, { containers: { services, port: listed.port } }) },
    attached: specOf(listed, { containers: { labels, validators, port: listed.port } }),
  }[way]
  const cli = commandLine({ ...realNodes, ...own.env, PATH: `${dirname(process.execPath)}:${process.env.PATH}` })
  const header = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: BENCH_TESTNET } }
  cli.file('testnet.yaml', JSON.stringify({ ...header, spec: { ...spec, ...more } }))
  if (way === 'attached') await compose('up', '--detach')
  const remove = async () => {
    await cli.remove()
    await compose('down', '--volumes', '--timeout', '0')
  }
  return { cli, compose, [Symbol.asyncDispose]: remove }
}
