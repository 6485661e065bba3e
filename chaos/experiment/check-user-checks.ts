// Checks the rules between the fields of each entry of `spec.checks`.

import { checkRequest } from '../../api/check/clients/client-api.ts'
import type { RuleViolation } from '../../api/parsing/errors.ts'
import type { ChaosExperiment } from './schema.ts'

export const checkUserCheckFields = ({ spec: { checks = [] } }: ChaosExperiment): RuleViolation[] =>
  checks.flatMap(({ name, command, image, request, node }, index) => {
    const path = ['spec', 'checks', index]
    const { url, endpoint, headers: _, ...sent } = request ?? {}
    const rules = [
      [checks.findIndex(other => other.name === name) < index, 'name', 'is that of another check', 'change it'],
      [!command && !request, '', `does not say what \`${name}\` tries`, 'add `command` or `request`'],
      [command && request, 'request', 'cannot be combined with `command`', 'move it into a separate check'],
      [image && request, 'image', 'does not apply to a `request`', 'remove it'],
      [request && !node && !url, 'request', 'does not say where it goes', 'add `node: NAME` beside it, or `url` in it'],
      [url && (node ?? endpoint), 'request.url', 'cannot be combined with `node` or `endpoint`', 'keep one of the two'],
      [
        url && !/^https?:$/.test(URL.parse(url)?.protocol ?? ''),
        'request.url',
        'is not an http or https URL',
        'write for example http://127.0.0.1:8545',
      ],
    ] as const
    return [
      ...rules.flatMap(([isBroken, field, message, fix]) =>
        isBroken ? { path: [...path, ...field.split('.').filter(Boolean)], message, fix } : [],
      ),
      ...(request ? checkRequest([...path, 'request'], sent, [], []) : []),
    ]
  })
