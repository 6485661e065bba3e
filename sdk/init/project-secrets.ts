// Finds the private keys and mnemonics that a Compose project has in its own files. They are the same in every run.
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import type { KnownSecret } from '../../clients/observer/api-study.ts'
import type { ComposeModel } from '../../local/containers/compose/model.ts'

const MAX_ENTRIES = 5_000
const MAX_FILE_BYTES = 1 << 20
/** Each costs a request, and a mnemonic a tenth of a second. */
const MAX_SECRETS = 128
const SKIPPED_NAME = /^(\.git|node_modules|vendor|target|testdata)$/
const SYSTEM_PATH = /^\/($|(dev|etc|proc|run|sys|usr|var)(\/|$))/

/** Hashes look like keys, so a key counts only if its line or the name of its file says what it is. */
const NAMES_KEY = /key|secret|priv|\bpk\b|_pk/i
const KEY = /(?<![0-9a-f])[0-9a-f]{64}(?![0-9a-f])/gi
const MNEMONIC = /(?<=^|["'=:] *)[a-z]{3,8}(?: [a-z]{3,8}){11}(?:(?: [a-z]{3,8}){12})?(?= *(?:["']|$))/gm

/** Returns the secrets in the text of a file with this name. */
function secretsInText(text: string, name: string): string[] {
  const lines = text.split('\n').filter(line => NAMES_KEY.test(name) || NAMES_KEY.test(line))
  return [...lines.flatMap(line => line.match(KEY) ?? []), ...(text.match(MNEMONIC) ?? [])]
}

/** Searches the project's settings, the files beside its Compose file in `home`, and what it mounts or builds. */
export function findProjectSecrets({ services }: ComposeModel, home: string): KnownSecret[] {
  const found = new Map<string, string>()
  const add = (text: string, name: string, origin: string): void => {
    for (const secret of secretsInText(text, name)) if (found.size < MAX_SECRETS) found.getOrInsert(secret, origin)
  }
  for (const [service, { entrypoint, command, environment = {} }] of Object.entries(services)) {
    const variables = Object.entries(environment).map(pair => pair.join('='))
    add([[entrypoint, command].flat().join(' '), ...variables].join('\n'), '', `in the settings of ${service}`)
  }
  const used = Object.values(services).flatMap(({ volumes = [], build }) => [
    ...volumes.flatMap(({ type, source }) => (type === 'bind' && source ? source : [])),
    ...(build ? [resolve(home, Object(build).context ?? '.')] : []),
  ])
  const beside = entriesOf(home).filter(path => statsOf(path)?.isFile())
  const queue = new Set([...beside, ...used.filter(path => path.startsWith(`${home}/`) || !SYSTEM_PATH.test(path))])
  // A set also yields what is added to it meanwhile.
  for (const path of queue) {
    const stats = statsOf(path)
    if (stats?.isDirectory()) for (const entry of entriesOf(path)) if (queue.size < MAX_ENTRIES) queue.add(entry)
    if (stats?.isFile() && stats.size <= MAX_FILE_BYTES) {
      const text = unlessDenied(() => readFileSync(path, 'latin1')) ?? ''
      add(text, path.slice(path.lastIndexOf('/')), `in ${relative(home, path)}`)
    }
  }
  return [...found].map(([secret, origin]) => ({ secret, origin }))
}

const statsOf = (path: string) => unlessDenied(() => statSync(path))

const entriesOf = (folder: string): string[] =>
  (unlessDenied(() => readdirSync(folder)) ?? []).flatMap(name => (SKIPPED_NAME.test(name) ? [] : join(folder, name)))

/** A mount may be missing, and a container may have made files that only it can read. */
function unlessDenied<Value>(read: () => Value): Value | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
