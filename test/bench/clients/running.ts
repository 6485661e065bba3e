// A testnet for one measurement, started with the command as users do.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseDocument } from 'yaml'
import type { ClientName } from '../../../api/protocols.ts'
import type { Testnet } from '../../../api/testnet.ts'
import { type NodeRecord, readRecord, type TestnetRecord } from '../../../operator/local/record.ts'
import { clientYaml, settingsOf } from '../../clients/testnet.ts'
import { type CommandLine, commandLine, realNodes } from '../../local/command-line.ts'

/** The name that the testnet must have. */
export const BENCH_TESTNET = 'bench'

export interface BenchTestnet {
  readonly cli: CommandLine
  readonly folder: string
  readonly record: TestnetRecord
}

export async function withTestnet<T>(yaml: string, use: (testnet: BenchTestnet) => Promise<T>): Promise<T> {
  const cli = commandLine(realNodes)
  try {
    await cli.up(yaml)
    const folder = join(cli.home, BENCH_TESTNET)
    return await use({ cli, folder, record: readRecord(folder)! })
  } finally {
    await cli.remove()
  }
}

/** In namespaces, the process of the record is a shell whose only child is the companion. */
export function companionPid({ process, inside }: NodeRecord): number {
  const { pid } = process!
  return inside ? Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')) : pid
}

/** Four validators of a client, with a block a second. */
export function fourValidators(client: ClientName | 'exec', chaos: Testnet['spec']['chaos'] = {}): string {
  const groups = `    - { name: validator, role: miner, count: 4, client: ${settingsOf(client)} }`
  const document = parseDocument(clientYaml(client, BENCH_TESTNET, groups, chaos))
  document.setIn(['spec', 'chain', 'blockInterval'], '1s')
  return String(document)
}
