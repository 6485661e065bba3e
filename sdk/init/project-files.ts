// Reads the small files that a Compose project has beside its file, or that it mounts or builds. `trellis init`
// searches them for keys and for the chain's settings.
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import type { ComposeModel } from '../../local/containers/compose/model.ts'

const MAX_ENTRIES = 5_000
const MAX_FILE_BYTES = 1 << 20
const SKIPPED_NAME = /^(\.git|node_modules|vendor|target|testdata)$/
const SYSTEM_PATH = /^\/($|(dev|etc|proc|run|sys|usr|var)(\/|$))/

export interface ProjectFile {
  /** The path is relative to the folder of the Compose file. */
  readonly path: string
  readonly absolute: string
  readonly text: string
}

/** Yields the small files of the project. `home` is the folder of the Compose file. */
export function* projectFiles({ services }: ComposeModel, home: string): Generator<ProjectFile> {
  const used = Object.values(services).flatMap(({ volumes = [], build }) => [
    ...volumes.flatMap(({ type, source }) => (type === 'bind' && source ? source : [])),
    ...(build ? [resolve(home, Object(build).context ?? '.')] : []),
  ])
  const beside = entriesOf(home).filter(path => statsOf(path)?.isFile())
  const queue = new Set([...beside, ...used.filter(path => path.startsWith(`${home}/`) || !SYSTEM_PATH.test(path))])
  // Iterating over a Set also visits the entries that are added during the loop.
  for (const path of queue) {
    const stats = statsOf(path)
    if (stats?.isDirectory()) for (const entry of entriesOf(path)) if (queue.size < MAX_ENTRIES) queue.add(entry)
    if (stats?.isFile() && stats.size <= MAX_FILE_BYTES) {
      const text = unlessDenied(() => new TextDecoder().decode(readFileSync(path))) ?? ''
      yield { path: relative(home, path), absolute: path, text }
    }
  }
}

const statsOf = (path: string) => unlessDenied(() => statSync(path))

const entriesOf = (folder: string): string[] =>
  (unlessDenied(() => readdirSync(folder)) ?? []).flatMap(name => (SKIPPED_NAME.test(name) ? [] : join(folder, name)))

/**
 * Returns undefined if the read fails. A mount may be missing, and a container may have made files that only it can
 * read.
 */
function unlessDenied<Value>(read: () => Value): Value | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
