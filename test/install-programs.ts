// `node test/install-programs.ts [TIER]` installs the programs that the tests of a tier run, once per machine. A build beside a test
// would overload the machine that the test judges. What cannot be installed is named here, and its tests skip.
import { spawnSync } from 'node:child_process'
import pLimit from 'p-limit'
import type { ClientName } from '../api/testnet/protocols.ts'
import { clients } from '../clients/families/presets.ts'
import { goProgram } from '../foundation/programs/go-tool.ts'
import { canInstall, install } from '../tools/debian-packages.ts'
import { missingPackages } from './agent/tools.ts'
import { getParts, whyNoVm } from './agent/vm/parts.ts'
import { assertingPrograms } from './clients/asserting/programs.ts'
import { cliqueProgram } from './clients/clique.ts'
import { debianClient } from './clients/debian.ts'
import { lodestarProgram } from './clients/lodestar.ts'
import { NEWEST_COMETBFT } from './clients/testnet.ts'
import { installedKubeBinaries, kubeBinaries } from './cluster/kube-binary.ts'
import { enginePrograms } from './containers/engines.ts'
import { findChromium } from './support/chromium.ts'
import { pythonWith } from './support/python-library.ts'
import { registryPrograms } from './support/registries.ts'
import { seaweedProgram } from './support/seaweed.ts'
import { argoCdPrograms, helmLines, testTool } from './support/test-tools.ts'
import { tmuxMissing } from './watch/tmux.ts'

const log = (line: string): void => console.error(line)
const report = (found: object): void => void ('missing' in found && log(`some tests will be skipped: ${found.missing}`))

async function installDebianPackages(): Promise<void> {
  const isInstalled = {
    chromium: findChromium() !== undefined,
    tmux: tmuxMissing() === undefined,
    tini: spawnSync('tini', ['--version']).status === 0,
    'default-jdk-headless': spawnSync('javac', ['-version']).status === 0,
    'python3-venv': spawnSync('python3', ['-c', 'import ensurepip']).status === 0,
  }
  const packages = Object.entries(isInstalled).flatMap(([name, isThere]) => (isThere ? [] : [name]))
  // Without them, clients would get relays in some tests and namespaces in others.
  packages.push(...missingPackages())
  if (packages.length === 0 || !canInstall()) return
  log(`apt-get install ${packages.join(' ')}`)
  await install(packages).catch((error: Error) => report({ missing: error.message }))
}

async function buildClient(name: ClientName, version: string = clients[name].module.version): Promise<void> {
  const { program, module } = clients[name]
  report(await goProgram(program, { ...module, version }, log))
}

/** Runs the jobs two at a time: one downloads or links, which uses one core or none, while the other compiles. */
const runInPairs = (jobs: readonly (() => Promise<unknown>)[]) => pLimit(2).map(jobs, job => job())

const forGate = [
  () => buildClient('cometbft'),
  async () => {
    await installDebianPackages()
    report(await debianClient('bitcoind', log))
    report(await kubeBinaries(log))
    for (const name of [...helmLines, 'actionlint'] as const) await testTool(name)
  },
]
const forFullTier = [
  () => buildClient('cosmos'),
  async () => report(await lodestarProgram(log)),
  async () => report(await seaweedProgram(log)),
  async () => report(await registryPrograms(log)),
  async () => report(await enginePrograms(log)),
  async () => report(await pythonWith('websockets')),
  async () => report(await pythonWith('grpcio-tools')),
  async () => whyNoVm() ?? (await getParts().catch((error: Error) => report({ missing: error.message }))),
  ...(['etcd', 'monero'] as const).map(name => async () => report(await debianClient(name, log))),
  () => buildClient('geth'),
  async () => report(await cliqueProgram(log)),
  () => buildClient('btcd'),
  ...Object.values(assertingPrograms).map(build => async () => report(await build())),
  () => buildClient('cometbft', NEWEST_COMETBFT),
  ...(['kubeconform', 'kube-score', 'health'] as const).map(name => () => testTool(name)),
  argoCdPrograms,
]

const [tier = 'full'] = process.argv.slice(2)
// `npm test` compiles nothing and needs no root.
if (tier === 'everyday') report(await installedKubeBinaries(log))
else await runInPairs(forGate)
if (tier === 'full') await runInPairs(forFullTier)
