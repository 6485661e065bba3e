// The command and the library put the presets into a Testnet when they read its file. One that still names a preset came another way.
import type { RuleViolation } from '../errors.ts'
import { splitClient } from '../preset.ts'
import type { Testnet } from '../testnet.ts'

export const checkResolved = ({ spec }: Testnet): RuleViolation[] =>
  spec.groups.flatMap(({ client }, index) => {
    const named = splitClient(client)
    if (!named) return []
    return {
      path: ['spec', 'groups', index, 'client', ...named.field],
      message: `names the preset ${named.from}, which is read only together with the file of a Testnet`,
      fix: 'use `trellis up FILE`, or give kubectl, Helm or Argo CD what `trellis plan FILE --resolved` prints',
    }
  })
