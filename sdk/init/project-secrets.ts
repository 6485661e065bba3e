// Finds the private keys and mnemonics that a Compose project has in its own files, and that are therefore the same in
// every run. `trellis init` tests them to find a funded account that can pay for transactions.
import { basename } from 'node:path'
import type { KnownSecret } from '../../clients/observer/study/api-study.ts'
import type { ComposeModel } from '../../local/containers/compose/model.ts'
import { projectFiles } from './project-files.ts'

/** The secrets are limited, because each takes a request to test, and a mnemonic a tenth of a second. */
const MAX_SECRETS = 128

/** Hashes look like keys, so a key counts only if its line or the name of its file says what it is. */
const NAMES_KEY = /key|secret|priv|\bpk\b|_pk/i
const KEY = /(?<![0-9a-f])[0-9a-f]{64}(?![0-9a-f])/gi
/** A mnemonic has 12, 15, 18, 21 or 24 words. It is a whole line or value, which a comment may follow. */
const MNEMONIC =
  /(?<=(?:^|["'`=:])[ \t]{0,64})[a-z]{3,8}(?: [a-z]{3,8}){11}(?:(?: [a-z]{3,8}){3}){0,4}(?=[ \t]*(?:["'`#]|$))/gm

/** Returns the secrets in the text of a file with this name. */
export function secretsInText(text: string, name: string): string[] {
  const lines = text.split('\n').filter(line => NAMES_KEY.test(name) || NAMES_KEY.test(line))
  return [...lines.flatMap(line => line.match(KEY) ?? []), ...(text.match(MNEMONIC) ?? [])]
}

/** Searches the project's settings, the files beside its Compose file in `home`, and what it mounts or builds. */
export function findProjectSecrets(model: ComposeModel, home: string): KnownSecret[] {
  const found = new Map<string, string>()
  const add = (text: string, name: string, origin: string): void => {
    for (const secret of secretsInText(text, name)) if (found.size < MAX_SECRETS) found.getOrInsert(secret, origin)
  }
  for (const [service, { entrypoint, command, environment = {} }] of Object.entries(model.services)) {
    const variables = Object.entries(environment).map(pair => pair.join('='))
    add([[entrypoint, command].flat().join(' '), ...variables].join('\n'), '', `in the settings of ${service}`)
  }
  for (const { path, text } of projectFiles(model, home)) add(text, basename(path), `in ${path}`)
  return [...found].map(([secret, origin]) => ({ secret, origin }))
}
