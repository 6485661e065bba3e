// Rules of groups that select existing pods with `pods`. Each such pod is read by an observer, which runs in Trellis'
// own image and only sends requests to that pod. It has neither the client's programs nor its files.
import { apiSettingsOf } from '../../client/client-api.ts'
import type { RuleViolation } from '../../parsing/errors.ts'
import { valueAt } from '../../parsing/explain.ts'
import type { TestnetGroup } from '../../testnet/testnet.ts'

const commands = ['status', 'watch', 'submit', 'lookup', 'read'] as const
const files = [['cookieFile'], ['tls', 'ca'], ['tls', 'cert'], ['tls', 'key']]

/**
 * Refuses commands and files in the client of a group that selects pods. The paths of the violations begin below the
 * group.
 */
export function checkPodReading({ pods, client }: TestnetGroup): RuleViolation[] {
  if (!pods) return []
  const exec = client?.exec ?? {}
  return [
    ...commands
      .filter(field => Array.isArray(exec[field]))
      .map(field => ({
        path: ['client', 'exec', field],
        message: 'is a command, and the observers of pods run none',
        fix: 'describe the request instead (docs/guides/json-apis.md)',
      })),
    ...files
      .filter(path => valueAt(apiSettingsOf(exec.api), path))
      .map(path => ({
        path: ['client', 'exec', 'api', ...path],
        message: 'is a file, and the observers of pods have none',
        fix: 'use `api.headers`, a password in `api.url`, or `api.tls.verify: false`',
      })),
  ]
}
