// The differences between nodes reach their programs, and the guide's first command runs on nodes that have them.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { expectResult } from '../support/overload.ts'
import { typesThatSucceeded } from './generated.ts'
import { clientYaml, hasClient, settingsOf, skipped } from './testnet.ts'

function ownCommandLine() {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  return cli
}

test.skipIf(!(availableParallelism() > 1 || skipped('this machine has only one core')))(
  'a program sees the time zone and the cores of its node',
  async () => {
    const cli = ownCommandLine()
    const client = JSON.parse(settingsOf('exec'))
    const report = 'echo "$(nproc) $(date -d @0 +%z)" > seen.txt; exec "$@"'
    client.exec.command = ['sh', '-c', report, 'sh', ...client.exec.command]
    const group = `    - { name: a, role: miner, count: 4, client: ${JSON.stringify(client)} }`
    await cli.up(clientYaml('exec', 'net', group, { kernel: false, differences: ['timeZone', 'cores'] }))
    const [first, behind, ahead, alone] = [0, 1, 2, 3].map(index =>
      readFileSync(join(cli.home, `net/nodes/a-${index}/data/seen.txt`), 'utf8')
        .trim()
        .split(' '),
    )
    expect([behind?.[1], ahead?.[1], alone?.[1]]).toEqual(['-1200', '+1245', first?.[1]])
    expect([behind?.[0], ahead?.[0], alone?.[0]]).toEqual([first?.[0], first?.[0], '1'])
    expect(Number(first?.[0])).toBeGreaterThan(1)
  },
)

test.skipIf(!(await hasClient('cosmos')))(
  'a sound Cosmos chain whose nodes differ passes all its transactions',
  { timeout: 600_000 },
  async () => {
    const cli = ownCommandLine()
    cli.file(
      'testnet.yaml',
      clientYaml('cosmos', 'net', '    - { name: validator, role: validator, count: 2 }', {}).replace('500ms', '1s'),
    )
    const [command] = exampleOf('docs/guides/transactions.md').commands()
    const verdict: Verdict = JSON.parse((await cli.shell(`${command} -o json --record run.json`).ended).stdout)
    expectResult(verdict, 'passed')
    expect(typesThatSucceeded(verdict).length).toBeGreaterThan(10)
    expect(parseRunRecord(cli.read('run.json')).testnet.nodes.map(({ differences }) => differences)).toEqual([
      undefined,
      { 'time zone': 'Pacific/Chatham', cores: '1', cache: 'no fast nodes' },
    ])
  },
)
