// The processes of a node that a fault can name, as in `validator-3/app`. Pure.
import { MAIN_PROCESS } from '../../api/client/exec.ts'
import type { NamedProcess } from '../../chaos/model/select.ts'
import type { NodeSpec } from '../spec.ts'

/** `ports`: the numbers of the client's ports, where Trellis has moved them. */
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
