// Lists the permissions that the commands need in a cluster, and turns the API server's answers about them into rows of
// `trellis check`.
import { required } from '../../foundation/required.ts'
import { RESULTS_ACCESS_OBJECT } from '../../operator/results/protocol.ts'
import { type CheckRow, missing, ok, without } from './row.ts'

export interface Right {
  readonly verb: string
  readonly group: string
  readonly resource: string
  readonly subresource?: string
  /** If this is set, the permission is needed only for the object of this name. */
  readonly name?: string
  /** Names the commands that need the permission. */
  readonly needed: string
  /** Says what happens without the permission. It is absent if the command then fails. */
  readonly instead?: string
}

const GROUP = 'trellis.dev'
/** Returns a `Right` for each of the space-separated verbs. `path` is `resource` or `resource/subresource`. */
const right = (verbs: string, group: string, path: string, needed: string, instead?: string): Right[] =>
  verbs.split(' ').map(verb => {
    const [resource = '', subresource] = path.split('/')
    return {
      verb,
      group,
      resource,
      needed,
      ...(subresource !== undefined && { subresource }),
      ...(instead !== undefined && { instead }),
    }
  })

export const neededRights: readonly Right[] = [
  ...right('get list', GROUP, 'testnets', '`status`'),
  ...right('patch create delete', GROUP, 'testnets', '`up` and `down`'),
  ...right('get list', GROUP, 'chaosexperiments', '`chaos list` and `chaos run`'),
  ...right('patch create', GROUP, 'chaosexperiments', '`chaos run` and `chaos abort`'),
  ...right('list', '', 'pods', '`logs`, `nodes` and `down`'),
  ...right('delete', '', 'pods', '`restart`'),
  ...right('get', '', 'pods/log', '`logs`'),
  ...right(
    'get create',
    '',
    'pods/portforward',
    'the endpoints of the library, metrics in `dump`, and `nodes` without the read API',
    'endpoints refuse connections, and `nodes` needs the read API for heights',
  ),
  ...right('get', '', 'configmaps', 'the results of `chaos run` and `chaos report`', 'there is no report').map(
    each => ({ ...each, name: RESULTS_ACCESS_OBJECT }),
  ),
  ...right('list', 'events.k8s.io', 'events', 'events in `dump`', 'the dump has none'),
]

const nameOf = ({ group, resource, subresource }: Right): string =>
  `${resource}${subresource ? `/${subresource}` : ''}${group ? `.${group}` : ''}`

/** Returns one row for each resource. `allowed` has the API server's answers, in the order of `asked`. */
export function rightRows(asked: readonly Right[], allowed: readonly boolean[], namespace: string): CheckRow[] {
  const groups = Map.groupBy(asked, right => `${nameOf(right)} ${right.needed}`)
  return [...groups.values()].map(group => {
    const right = required(group[0], 'the first right of a group')
    const verbs = group.map(({ verb }) => verb)
    const refused = group.filter(each => !allowed[asked.indexOf(each)]).map(({ verb }) => verb)
    const name = `may ${verbs.join(', ')} ${nameOf(right)}`
    if (refused.length === 0) return ok(name, `for ${right.needed}`)
    const found = `you may not ${refused.join(', ')} them in namespace ${namespace}`
    return right.instead
      ? without(name, found, `without it ${right.instead}`)
      : missing(name, found, `to use ${right.needed}, ask an administrator of the cluster`)
  })
}
