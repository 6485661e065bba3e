// Simulates an experiment of examples/attacks on the testnet that it names.
import { readFileSync } from 'node:fs'
import { parseDocument } from 'yaml'
import { type Defences, defencesSchema } from '../../api/attack.ts'
import type { Verdict } from '../../api/verdict.ts'
import type { CommandLine } from '../local/command-line.ts'

export const noDefences: Defences = Object.fromEntries(Object.keys(defencesSchema.shape).map(name => [name, false]))

export const attackExample = (name: string): string =>
  readFileSync(new URL(`../../examples/attacks/${name}.yaml`, import.meta.url), 'utf8')

/**
 * `on`: the example of a testnet, if not the one that the experiment names. `network`: replaces fields of its `spec.network`.
 * @throws Error when there is no verdict
 */
export async function simulateAttack(
  cli: CommandLine,
  name: string,
  { on, ...network }: { readonly on?: string | undefined; readonly defences?: Defences; readonly stack?: string },
  ...options: string[]
): Promise<Verdict> {
  const experiment = attackExample(name)
  const testnet = parseDocument(attackExample(on ?? String(parseDocument(experiment).getIn(['spec', 'testnet']))))
  for (const [field, value] of Object.entries(network)) testnet.setIn(['spec', 'network', field], value)
  const files = [cli.file('attack.yaml', experiment), '--on', cli.file('testnet.yaml', String(testnet))]
  const { stdout, stderr } = await cli.run('chaos', 'run', ...files, '--simulated', '-o', 'json', ...options)
  if (stdout === '') throw new Error(`${name} did not run: ${stderr}`)
  return JSON.parse(stdout) as Verdict
}
