import { commandLine, realNodes } from '../local/command-line.ts'
import { siteContract } from './contract.ts'
import { builtInTestnet } from './site.ts'

siteContract('simulator', async () => ({
  ...builtInTestnet,
  cli: commandLine(realNodes),
  flags: ['--simulated'],
  spareFile: '*.log',
}))
