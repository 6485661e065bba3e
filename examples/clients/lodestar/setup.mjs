// Makes the files of the devnet, once: the genesis of geth, the secret of its engine port, and the options of each Lodestar.
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'

/** All clients must run before the first slot. */
const START_SECONDS = 60
const { blockIntervalMs, validators: nodes } = JSON.parse(readFileSync(process.argv[2]))
const write = (file, value) => writeFileSync(file, JSON.stringify(value, null, 2))
const atZero = (names, suffix, zero = 0) => Object.fromEntries(names.split(' ').map(name => [name + suffix, zero]))

writeFileSync('jwt.hex', randomBytes(32).toString('hex'))
const forks = atZero(
  'homestead eip150 eip155 eip158 eip170 byzantium constantinople petersburg istanbul berlin london',
  'Block',
)
write('execution.json', {
  config: { chainId: 1337, ...forks, terminalTotalDifficulty: 0, shanghaiTime: 0 },
  difficulty: '0x0',
  gasLimit: '0x1c9c380',
  // The first account of Anvil and Hardhat.
  alloc: { '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266': { balance: '0x21e19e0c9bab2400000' } },
})

// The beacon genesis contains the hash of geth's first block.
const geth = words => execFileSync('geth', `--datadir scratch --verbosity 1 ${words}`.split(' '), { encoding: 'utf8' })
geth('init execution.json')
const hash = geth('--nodiscover --nat none --port 0 --authrpc.port 0 --ipcdisable --exec eth.getBlock(0).hash console')
rmSync('scratch', { recursive: true })

const shared = {
  genesisTime: Math.round(Date.now() / 1000) + START_SECONDS,
  genesisEth1Hash: JSON.parse(hash),
  genesisValidators: nodes.reduce((sum, { weight }) => sum + weight, 0),
  'params.SECONDS_PER_SLOT': String(blockIntervalMs / 1000),
  'params.TERMINAL_TOTAL_DIFFICULTY': '0',
  ...atZero('params.ALTAIR params.BELLATRIX params.CAPELLA', '_FORK_EPOCH', '0'),
}
// Each node has as many validators as its weight, in order. That is how Trellis knows whose slot it is.
let next = 0
for (const { name, weight } of nodes) {
  write(`${name}.json`, { ...shared, startValidators: `${next}..${next + weight - 1}` })
  next += weight
}
