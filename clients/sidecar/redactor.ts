import { Redactor } from '../../foundation/secrets/redaction.ts'
import { secretsIn } from '../../foundation/secrets/secret-fields.ts'

/**
 * Returns a redactor for the keys and variables in a sidecar's configuration. It leaves the values of files to the
 * runner, which knows the files that are public.
 */
export const redactorOf = (config: object): Redactor => new Redactor(secretsIn(config, () => true))
