// A testnet for one measurement, started with the command as users do.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseDocument } from 'yaml'
import type { ClientName } from '../../../api/testnet/protocols.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { processTree } from '../../../foundation/process/process-usage.ts'
import { type NodeRecord, readRecord, type TestnetRecord } from '../../../local/state/record.ts'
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

/** Returns the process that runs the sidecar of this node. */
export function sidecarPid({ supervisor }: TestnetRecord, { process }: NodeRecord): number {
  const commandOf = (pid: number): string => readFileSync(`/proc/${pid}/cmdline`, 'utf8')
  const find = (root: number, words: RegExp) => processTree([root]).findLast(pid => words.test(commandOf(pid)))
  return find(supervisor!.pid, /\0--shared\0/) ?? find(process!.pid, /sidecar\.js\0/)!
}

/** CometBFT nodes with a block a second, in namespaces where the machine has them. */
export const cometbftNodes = (validators: number, fullNodes = 0): string =>
  JSON.stringify({
    apiVersion: 'trellis.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: BENCH_TESTNET },
    spec: {
      chain: { protocol: 'cometbft', blockInterval: '1s' },
      network: { topology: { shape: 'full' } },
      groups: [
        { name: 'validator', role: 'miner', count: validators },
        ...(fullNodes > 0 ? [{ name: 'full', role: 'full', count: fullNodes }] : []),
      ],
    },
  })

/** Four validators of a client, with a block a second. */
export function fourValidators(client: ClientName | 'exec', chaos: Testnet['spec']['chaos'] = {}): string {
  const groups = `    - { name: validator, role: miner, count: 4, client: ${settingsOf(client)} }`
  const document = parseDocument(clientYaml(client, BENCH_TESTNET, groups, chaos))
  document.setIn(['spec', 'chain', 'blockInterval'], '1s')
  return String(document)
}
