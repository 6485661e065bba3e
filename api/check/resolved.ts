// Refuses a Testnet that still names a preset file. The command and the library put the presets into a Testnet when
// they read its file, so such a Testnet has come another way, for example through kubectl.

import { splitClient } from '../client/preset.ts'
import type { RuleViolation } from '../parsing/errors.ts'
import { presetFiles } from '../testnet/protocols.ts'
import type { Testnet } from '../testnet/testnet.ts'
import type { PolicyValidation } from './cluster/rules.ts'

const HOW_TO_RESOLVE =
  'use `trellis up FILE`, or give kubectl, Helm or Argo CD what `trellis plan FILE --resolved` prints'

/** Returns a violation for each group whose `client` names a preset file. */
export const checkResolved = ({ spec }: Testnet): RuleViolation[] =>
  spec.groups.flatMap(({ client }, index) => {
    const named = splitClient(client)
    if (!named) return []
    return {
      path: ['spec', 'groups', index, 'client', ...named.field],
      message: `names the preset ${named.from}, which is read only together with the file of a Testnet`,
      fix: HOW_TO_RESOLVE,
    }
  })

/** This CEL expression lists the `client` of each group that has one. */
export const CLIENTS_IN_CEL = 'dyn(object.spec).groups.filter(group, has(group.client)).map(group, group.client)'
const NAMES = `${CLIENTS_IN_CEL}.map(client, type(client) == map ? client.?preset.orValue('') : client)`
const OUR_FILES = `${NAMES}.filter(name, name in ['${presetFiles.join("', '")}'])`
const OTHER_FILES = `${CLIENTS_IN_CEL}.filter(client, type(client) == map && has(client.from)).map(client, client.from)`

/** The API server enforces the rule of `checkResolved` with these validations. */
export const resolvedValidations: readonly PolicyValidation[] = [OUR_FILES, OTHER_FILES].map(presets => ({
  expression: `size(${presets}) == 0`,
  messageExpression: `'the preset ' + string(${presets}[0]) + ' must be resolved first: ${HOW_TO_RESOLVE}'`,
}))
