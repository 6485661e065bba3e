// The presets etcd and monero with Debian's programs, as their examples run them. bitcoind.test.ts has the third file.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { PresetFile } from '../../api/protocols.ts'
import { commandLine } from '../local/command-line.ts'
import { expectVerdict } from './experiment.ts'
import { hasClient, hasNamespaces, settingsOf } from './testnet.ts'

const example = (name: string): string => join(import.meta.dirname, `../../examples/clients/${name}.yaml`)

async function cutInHalves(name: PresetFile) {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  await cli.up(readFileSync(example(name), 'utf8').replace(`client: ${name}`, `client: ${settingsOf(name)}`))
  return await expectVerdict(cli, 'passed', example(`${name}-halves`))
}

test.skipIf(!(await hasClient('etcd')) || !(await hasNamespaces()))(
  'two of three members of etcd go on in a partition, and no write is lost',
  async () => {
    const { passed } = await cutInHalves('etcd')
    expect([passed.fork, passed.transactions, passed.history]).toEqual([true, true, true])
  },
)

// Its heal may take 100 s, and a doubtful pace is then observed for 128 blocks of 2 s.
test.skipIf(!(await hasClient('monero')))(
  'two miners of Monero agree again after a partition',
  { timeout: 600_000 },
  async () => {
    const { passed } = await cutInHalves('monero')
    expect([passed.fork, passed.transactions, passed.history]).toEqual([undefined, undefined, true])
  },
)
