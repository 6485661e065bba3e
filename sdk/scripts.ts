// Copies the files that a Testnet's commands need into `spec.scripts`, so that pods and containers get them.

import { isUtf8 } from 'node:buffer'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { pathWordsOf } from '../api/check/clients/scripts.ts'
import { isAmongScripts, MAX_SCRIPTS, MAX_SCRIPTS_BYTES, type ShippedScript } from '../api/testnet/scripts.ts'
import { linkedTestnets, orderTestnets, testnetsIn } from '../api/testnet/several-testnets.ts'
import { required } from '../foundation/required.ts'
import { withBridgeServices } from '../testnet/services.ts'
import type { TestnetFile } from './documents.ts'
import { UsageError } from './errors.ts'
import { assertNoReferences } from './references.ts'
import { shownPath } from './shown-path.ts'

/** Matches a relative path after `import`, `from`, `require` or `new URL` in JavaScript or TypeScript. */
const LOADED_PATH = /\b(?:import|from|require|URL)[\s(]*["'`](\.\.?\/[^"'`\n]*)["'`]/g
const INTO_IMAGE = 'put it into the image, and write its name or its absolute path there'

/**
 * Returns the Testnet as written, with the files and folders that its commands and `spec.scripts` name, and the files
 * that those load.
 * @throws UsageError for a file that is missing, too large, or not text
 */
export function withScripts(
  { testnet: { spec }, written }: TestnetFile,
  file: string,
  place = 'a cluster',
): TestnetFile['written'] {
  const home = dirname(resolve(file))
  const scripts: ShippedScript[] = (spec.scripts ?? []).filter(({ text }) => text !== undefined)
  const inline = [...scripts]
  const seen = new Set(inline.map(({ path }) => resolve(home, path)))
  let bytes = inline.reduce((sum, { text = '' }) => sum + Buffer.byteLength(text), 0)

  /** Adds a file or a folder. `named` is the path in the Testnet because of which it is needed. */
  function add(path: string, named: string, isNeeded: boolean, entersFolders = true): void {
    if (seen.has(path)) return
    const refuse = (why: string, fix = INTO_IMAGE) =>
      new UsageError(`${named} cannot be sent to ${place}: ${shownPath(path)} ${why}`, fix)
    const stats = statsOf(path)
    if (!stats && isNeeded) throw refuse('does not exist', `correct the path, which is relative to ${shownPath(file)}`)
    if (stats?.isDirectory() && entersFolders) {
      seen.add(path)
      // Hidden files often have credentials, and packages are built for this machine.
      for (const name of readdirSync(path).sort())
        if (!name.startsWith('.') && name !== 'node_modules') add(join(path, name), named, false)
    }
    if (!stats?.isFile()) return
    seen.add(path)
    bytes += stats.size
    if (bytes > MAX_SCRIPTS_BYTES)
      throw refuse(`has ${stats.size} bytes, and all scripts together may have ${MAX_SCRIPTS_BYTES}`)
    if (scripts.length === MAX_SCRIPTS) throw refuse(`is one more than ${MAX_SCRIPTS} files`)
    const content = readFileSync(path)
    if (!isUtf8(content) || content.includes(0)) throw refuse('is not a text')
    const text = content.toString()
    const from = relative(home, path)
    const executable = (stats.mode & 0o100) !== 0
    scripts.push({ path: from.startsWith('../') ? from : `./${from}`, ...(executable && { executable }), text })
    if (!/\.[cm]?[jt]s$/.test(path)) return
    for (const [, loaded] of text.matchAll(LOADED_PATH))
      for (const ending of ['', '.js', '/index.js']) add(resolve(dirname(path), loaded + ending), named, false, false)
  }

  for (const { path, text } of spec.scripts ?? []) if (text === undefined) add(resolve(home, path), path, true)
  for (const { word, isNeeded } of pathWordsOf(spec))
    if (!isAmongScripts(inline, word)) add(resolve(home, word), word, isNeeded)
  return scripts.length > 0 || spec.scripts ? { ...written, spec: { ...(written.spec as object), scripts } } : written
}

/** Returns each Testnet of the file as a cluster gets it, in the order in which they start. @throws UsageError */
export function documentsForCluster({ testnet, written }: TestnetFile, file: string): TestnetFile[] {
  assertNoReferences(testnet)
  const all = testnetsIn(testnet)
  const first = testnet.metadata
  const linked = linkedTestnets(all, first.name)
  const apart = all.slice(1).find(each => !linked.includes(each) || each.metadata.namespace !== first.namespace)
  if (apart)
    throw new UsageError(
      `in a cluster, ${apart.metadata.name} would not belong to ${first.name}`,
      'give both the same namespace, and link them with `uses`, `dependsOn` or `bridges`',
    )
  return orderTestnets(all).order.map(name => {
    const member = required(
      all.find(each => each.metadata.name === name),
      'the testnet',
      name,
    )
    const plain = testnet.others
      ? required(
          testnetsIn(written).find(each => each.metadata.name === name),
          'the written testnet',
          name,
        )
      : written
    return {
      testnet: member,
      written: withScripts({ testnet: { ...member, spec: withBridgeServices(member.spec) }, written: plain }, file),
    }
  })
}

function statsOf(path: string) {
  try {
    return statSync(path)
  } catch {
    // The path is missing, leads through a file, or has a loop of links.
    return undefined
  }
}
