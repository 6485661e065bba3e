// Simulates an experiment of examples/attacks on the testnet that it names.
import { readFileSync } from 'node:fs'
import { parseDocument } from 'yaml'
import { type Defences, defencesSchema } from '../../api/control/attack.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import type { CommandLine } from '../local/command-line.ts'

export const noDefences: Defences = Object.fromEntries(Object.keys(defencesSchema.shape).map(name => [name, false]))

export const attackExample = (name: string): string =>
  readFileSync(new URL(`../../examples/attacks/${name}.yaml`, import.meta.url), 'utf8')

interface AttackedNetwork {
  /** This example of a testnet replaces the one that the experiment names. */
  readonly on?: string | undefined
  readonly defences?: Defences
  readonly stack?: string
}

/** Returns the YAML of the experiment and of its testnet, with the given fields of `spec.network` replaced. */
export function attackDocuments(
  name: string,
  { on, ...network }: AttackedNetwork,
): [experiment: string, testnet: string] {
  const experiment = attackExample(name)
  const testnet = parseDocument(attackExample(on ?? String(parseDocument(experiment).getIn(['spec', 'testnet']))))
  for (const [field, value] of Object.entries(network)) testnet.setIn(['spec', 'network', field], value)
  return [experiment, String(testnet)]
}

/** Simulates the attack with the command. @throws Error when there is no verdict */
export async function simulateAttack(cli: CommandLine, name: string, network: AttackedNetwork): Promise<Verdict> {
  const [experiment, testnet] = attackDocuments(name, network)
  const files = [cli.file('attack.yaml', experiment), '--on', cli.file('testnet.yaml', testnet)]
  const { stdout, stderr } = await cli.run('chaos', 'run', ...files, '--simulated', '-o', 'json')
  if (stdout === '') throw new Error(`${name} did not run: ${stderr}`)
  return JSON.parse(stdout) as Verdict
}
