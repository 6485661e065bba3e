import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { DEVELOPER_MNEMONIC } from '../../api/access.ts'
import { findProjectSecrets } from './project-secrets.ts'

const key = (digit: number): string => String(digit).repeat(64)

test('finds keys and mnemonics in what a project uses, and takes no hash for a key', () => {
  const home = mkdtempDisposableSync(join(tmpdir(), 'trellis-secrets-'))
  onTestFinished(() => home.remove())
  const files = {
    'start.sh': `# the quick brown fox jumps over the lazy dog and then runs far away\nWORDS="${DEVELOPER_MNEMONIC}"`,
    'config/genesis.json': `"mixHash": "0x${key(1)}",\n"privateKey": "0x${key(2)}"`,
    'image/deep/faucet.key': `${key(3)}\n`,
    'unused/my.key': key(4),
    'image/node_modules/their.key': key(5),
  }
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home.path, path)), { recursive: true })
    writeFileSync(join(home.path, path), text)
  }
  const volumes = ['config', 'absent'].map(name => ({ type: 'bind', source: join(home.path, name), target: '/in' }))
  const node = { environment: { FAUCET_PK: key(6), ROOT: key(7) }, volumes, build: { context: 'image' } }
  expect(findProjectSecrets({ name: 'mine', services: { node } }, home.path)).toEqual([
    { secret: key(6), origin: 'in the settings of node' },
    { secret: DEVELOPER_MNEMONIC, origin: 'in start.sh' },
    { secret: key(2), origin: 'in config/genesis.json' },
    { secret: key(3), origin: 'in image/deep/faucet.key' },
  ])
})

test.each([
  ['before a comment', `MNEMONIC=${DEVELOPER_MNEMONIC} # the deployer\n`],
  ['after a BOM', `\uFEFF${DEVELOPER_MNEMONIC}\r\n`],
  ['indented', `words: |\n  ${DEVELOPER_MNEMONIC}\n`],
])('finds a mnemonic %s', (_, text) => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'trellis-secrets-'))
  writeFileSync(join(home.path, 'words'), text)
  expect(findProjectSecrets({ name: 'mine', services: {} }, home.path)).toEqual([
    { secret: DEVELOPER_MNEMONIC, origin: 'in words' },
  ])
})
