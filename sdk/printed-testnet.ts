// Keeps secret files out of the Testnet that `trellis plan --resolved` prints, which people commit and CI systems log.

import { formatPath } from '../api/parsing/errors.ts'
import { checkNothingLeftOut } from '../api/parsing/left-out.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { REDACTED } from '../foundation/secrets/redaction.ts'
import { type IsSettings, replaceSecrets } from '../foundation/secrets/secret-fields.ts'
import { listed } from '../foundation/text/listed.ts'
import { findSettings } from '../testnet/secrets.ts'
import { UsageError } from './errors.ts'

/**
 * Refuses a Testnet that carries a file with a secret. The output cannot be redacted, because a cluster would then run
 * with the wrong value.
 * @throws UsageError
 */
export function assertNoSecretFiles(testnet: Testnet, written: { readonly spec?: unknown }): void {
  const secretPaths = (isSettings: IsSettings) =>
    checkNothingLeftOut(replaceSecrets(written, isSettings, () => REDACTED)).map(({ path }) => path)
  const { scripts = [] } = written.spec as Pick<Testnet['spec'], 'scripts'>
  const anyway = new Set(secretPaths(() => true).map(formatPath))
  const files = secretPaths(findSettings(testnet))
    .filter(path => !anyway.has(formatPath(path)))
    .map(path => String(path[1] === 'scripts' ? scripts[Number(path[2])]?.path : path[path.indexOf('files') + 1]))
  if (files.length === 0) return
  throw new UsageError(
    `the output would contain ${listed([...new Set(files)])}, which may hold secrets`,
    "list a file with the chain's settings in `settingsFiles`, and mount any other from a Secret (docs/guides/secrets.md); `trellis up` sends the files to a cluster without printing them",
  )
}
