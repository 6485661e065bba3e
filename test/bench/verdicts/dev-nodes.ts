// Anvil and Hardhat, the development nodes of Ethereum, installed from npm once per machine. Needs Linux.
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from 'zx'
import { createOnce } from '../../../foundation/exclusively.ts'
import { cacheFolder } from '../../../foundation/programs/cache-folder.ts'

const MAX_INSTALL_MS = 10 * 60_000
const versions = { anvil: '1.7.1', hardhat: '3.18.0' }
const ANVIL_PACKAGE = `@foundry-rs/anvil-linux-${process.arch === 'x64' ? 'amd64' : process.arch}`
const ANVIL = `node_modules/${ANVIL_PACKAGE}/bin/anvil`
const HARDHAT = 'node_modules/hardhat/dist/src/cli.js'
const hardhatConfig = { networks: { node: { type: 'edr-simulated', mining: { auto: false, interval: 1_000 } } } }

export type DevNode = keyof typeof versions

/** Returns `client` of a group whose node makes a block every second. @throws Error when it cannot be installed */
export async function devNodeClient(name: DevNode, say: (line: string) => void): Promise<object> {
  const folder = join(cacheFolder(), `anvil-${versions.anvil}-hardhat-${versions.hardhat}`)
  const problem = await createOnce(folder, MAX_INSTALL_MS, async partial => {
    say('installing Anvil and Hardhat from npm, once for this machine')
    const dependencies = { [ANVIL_PACKAGE]: versions.anvil, hardhat: versions.hardhat }
    mkdirSync(partial)
    writeFileSync(join(partial, 'package.json'), JSON.stringify({ private: true, type: 'module', dependencies }))
    writeFileSync(join(partial, 'hardhat.config.js'), `export default ${JSON.stringify(hardhatConfig)}\n`)
    await $({ cwd: partial, quiet: true })`npm install --prefix . --ignore-scripts --no-audit --no-fund`
    chmodSync(join(partial, ANVIL), 0o755)
  })
  if (problem) throw new Error(`Anvil and Hardhat could not be installed: ${problem}`)
  const commands = {
    anvil: [join(folder, ANVIL), '--host', '{host}', '--block-time', '1', '--quiet'],
    // Hardhat runs only inside its project.
    hardhat: ['env', '-C', folder, process.execPath, HARDHAT, 'node', '--hostname', '{host}'],
  }
  const env = { HARDHAT_DISABLE_TELEMETRY: 'true', CI: 'true' }
  return { env, exec: { command: [...commands[name], '--port', '{port.api}'], api: 'ethereum' } }
}
