// The processes of a node that a fault can name, as in `validator-3/app`. Pure.
import { MAIN_PROCESS } from '../../api/client/exec.ts'
import type { NamedProcess } from '../../chaos/model/select.ts'
import type { NodeSpec } from '../spec.ts'

/**
 * Returns the processes of a node, each with the ports over which it talks to the others. Pass `ports` if Trellis has
 * changed their numbers.
 */
export function namedProcesses(
  { client, settings }: Pick<NonNullable<NodeSpec['client']>, 'client' | 'settings'>,
  isExecution: boolean,
  ports: Readonly<Record<string, number | undefined>> = client.ports,
): NamedProcess[] {
  const numbers = (...names: (string | undefined)[]): number[] =>
    names.flatMap(name => (name ? (ports[name] ?? []) : []))
  const further = (settings.exec?.processes ?? []).map(({ name, listens, connects }) => ({
    name,
    ports: numbers(listens, connects),
  }))
  const last = isExecution
    ? { name: client.name, ports: numbers('engine') }
    : { name: MAIN_PROCESS, ports: [...new Set(further.flatMap(each => each.ports))] }
  return [...further, last]
}
