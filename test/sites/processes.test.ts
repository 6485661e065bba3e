// The sites whose nodes are processes of this machine.
// @module-tag full
// @module-tag judging

import { cpSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import { cometbft } from '../../clients/cometbft/preset/cometbft.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { builtProgram } from '../../foundation/programs/cache-folder.ts'
import { cutCommands, relayPeers } from '../clients/peer-relays.ts'
import { copyProgram, hasClient, hasNamespaces } from '../clients/testnet.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { siteContract } from './contract.ts'
import { attachedChain, builtInTestnet, smallTestnet } from './site.ts'

const hasCometbft = await hasClient('cometbft')

describe('built-in nodes', () => {
  siteContract('builtIn', async () => {
    const cli = commandLine(realNodes)
    const command = join(cli.folder, 'other.js')
    symlinkSync(join(packageFolder(), 'dist/node.js'), command)
    return { ...builtInTestnet, cli, otherBuild: { command }, spareFile: 'LOG' }
  })
})

describe.skipIf(!hasCometbft || !(await hasNamespaces()))('processes of CometBFT', () => {
  siteContract('process', async () => {
    const cli = commandLine()
    const command = join(cli.folder, copyProgram(cli, 'cometbft'))
    return { ...smallTestnet({ protocol: 'cometbft' }), cli, otherBuild: { command }, spareFile: 'data/*.db/LOG' }
  })
})

describe.skipIf(!hasCometbft)('nodes that a script has started', () => {
  siteContract('url', async cleanUp => {
    const host = `127.251.${(process.pid >> 8) % 256}.${1 + (process.pid % 250)}`
    const PATH = `${dirname(builtProgram('cometbft', cometbft.module.version) ?? '.')}:${process.env.PATH}`
    // The script needs its folder after the testnet is gone.
    const own = cleanUp.adopt(commandLine(), ({ remove }) => remove())
    const cli = commandLine({ PATH, NETWORK_HOST: host, NETWORK_DATA: own.folder })
    const example = join(packageFolder(), 'examples/attach')
    const network = (verb: string) => $({ env: { ...process.env, ...cli.env } })`${example}/network.sh ${verb}`
    cpSync(example, cli.folder, { recursive: true })
    const [group] = parse(cli.read('cometbft.yaml').replaceAll('127.0.0.1', host)).spec.groups
    await network('init')
    cleanUp.defer(await relayPeers(own.folder, cli.folder, host))
    cleanUp.defer(async () => void (await network('down')))
    await network('up')
    const groups = [{ ...group, commands: { ...group.commands, ...cutCommands } }]
    return { cli, spec: { groups, chain: attachedChain }, victims: ['node3'], cutLasts: '10s' }
  })
})
