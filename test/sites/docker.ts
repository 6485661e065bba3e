// What the sites in real Docker share.

import { enginePrograms, startEngine } from '../containers/engines.ts'
import { testImage } from '../containers/images.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)
export const lacksDocker = 'missing' in programs

export const image = 'localhost/cometbft-alpine:1'
export const otherBuild = { image: 'localhost/cometbft-empty:1' }
export const spareFile = 'data/*.db/LOG'
export const ownArguments = ['node', '--proxy_app=kvstore']
const common = { image, user: '1000', volumes: ['data:/cometbft'] }
const node = (index: number) => ({
  ...common,
  // With the 500 ms of the image, a quiet machine contradicts the declared block interval, and the run is refused.
  environment: { CMTHOME: `/cometbft/node${index}`, CMT_CONSENSUS_TIMEOUT_COMMIT: '800ms' },
  command: ownArguments,
  depends_on: { setup: { condition: 'service_completed_successfully' } },
})
const setup = { ...common, command: 'testnet --v 1 --n 2 --o /cometbft' }
export const project = {
  name: 'own',
  services: { setup, node0: node(0), node1: node(1), node2: node(2) },
  volumes: { data: {} },
}

/** Returns a spec that selects the containers of the project by this field. The first one is the validator. */
export function selecting(field: 'services' | 'names', [first, ...others]: readonly string[], more: object = {}) {
  const client = { exec: { api: 'cometbft' }, ...more }
  const group = (role: string, names: unknown[]) => ({
    name: role,
    role,
    containers: { [field]: names, port: 26_657 },
    client,
  })
  return { chain: { blockInterval: '1s' }, groups: [group('validator', [first]), group('full', others)] }
}

/** Starts an engine with both images, and returns a command line that uses it. */
export async function openDocker(cleanUp: AsyncDisposableStack): Promise<CommandLine> {
  const docker = await startEngine()
  cleanUp.defer(() => docker.stop())
  await Promise.all([testImage(docker.engine, 'cometbft-alpine'), testImage(docker.engine, 'cometbft-empty')])
  return commandLine(docker.env)
}
