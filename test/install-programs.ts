// `node test/install-programs.ts [gate]` installs the programs that tests run, once per machine. A build beside a test would
// overload the machine that the test judges. What cannot be installed is named here, and its tests skip.
import { spawnSync } from 'node:child_process'
import { goClients } from '../clients/presets/index.ts'
import { goProgram } from '../foundation/go-tool.ts'
import { canInstall, install } from '../tools/debian-packages.ts'
import { missingPackages } from './agent/tools.ts'
import { lodestarProgram } from './clients/lodestar.ts'
import { NEWEST_COMETBFT } from './clients/testnet.ts'
import { kubeBinaries } from './cluster/kube-binary.ts'
import { findChromium } from './support/chromium.ts'
import { type TestToolName, testTool, testTools } from './support/test-tools.ts'
import { tmuxMissing } from './watch/tmux.ts'

const log = (line: string): void => console.error(line)
const report = (found: object): void => void ('missing' in found && log(`some tests will be skipped: ${found.missing}`))

const isInstalled = {
  chromium: findChromium() !== undefined,
  tmux: tmuxMissing() === undefined,
  'python3-venv': spawnSync('python3', ['-c', 'import ensurepip']).status === 0,
}
const packages = Object.entries(isInstalled).flatMap(([name, isThere]) => (isThere ? [] : [name]))
// Without them, clients would get relays in some tests and namespaces in others.
packages.push(...missingPackages())
if (packages.length > 0 && canInstall()) {
  log(`apt-get install ${packages.join(' ')}`)
  await install(packages).catch((error: Error) => report({ missing: error.message }))
}
report(await kubeBinaries(log))
for (const name of Object.keys(testTools)) await testTool(name as TestToolName)
for (const { program, module } of Object.values(goClients)) report(await goProgram(program, module, log))
if (process.argv[2] !== 'gate') {
  report(await lodestarProgram(log))
  report(await goProgram('cometbft', { ...goClients.cometbft.module, version: NEWEST_COMETBFT }, log))
}
