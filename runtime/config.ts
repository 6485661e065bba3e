// Reads the configuration of a node process: one file, or several layers. Later layers override earlier ones.

import { readFile } from 'node:fs/promises'
import { parseArgs } from 'node:util'
import type { z } from 'zod'
import { type ConfigLayer, mergeLayers } from '../api/testnet/config-layers.ts'
import { CannotRunError } from '../foundation/cannot-run-error.ts'
import { StoredFormat } from '../foundation/stored-format.ts'

/** A node's configuration is at most this long, all files together; 4,096 validators and 65,536 accounts fit. */
const MAX_CONFIG_BYTES = 16 * 1024 * 1024
/** A node has at most this many files. The testnet supervisor or the operator writes at most one for each layer. */
const MAX_CONFIG_FILES = 16
/** One error lists at most this many problems. */
const MAX_PROBLEMS = 8

/** The configuration cannot be used; the message names the file, the field and the fix. */
export class ConfigError extends CannotRunError {
  override readonly name = 'ConfigError'
}

export const nodeConfigFormat = new StoredFormat({ name: 'node configuration' })

/** A file and its content. */
export interface ConfigFile {
  readonly file: string
  readonly layer: ConfigLayer
}

/**
 * Reads the files, each of which is one layer.
 * @throws ConfigError if a file cannot be read or does not contain a JSON object, or NewerFormatError.
 */
export async function readLayers(files: readonly string[]): Promise<ConfigFile[]> {
  if (files.length > MAX_CONFIG_FILES)
    throw new ConfigError(`${files.length} configuration files are more than ${MAX_CONFIG_FILES}: merge some`)
  const layers: ConfigFile[] = []
  let bytes = 0
  for (const file of files) {
    const text = await readFile(file, 'utf8').catch(error => {
      throw new ConfigError(`cannot read ${file}: ${(error as Error).message}`, { cause: error })
    })
    bytes += text.length
    if (bytes > MAX_CONFIG_BYTES)
      throw new ConfigError(`${file} makes the configuration longer than ${MAX_CONFIG_BYTES} bytes`)
    layers.push({ file, layer: parseLayer(text, file) })
  }
  return layers
}

function parseLayer(text: string, file: string): ConfigLayer {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw new ConfigError(`${file} is not JSON: ${(error as Error).message}`, { cause: error })
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ConfigError(
      `${file} does not contain a JSON object: write \`{ ... }\` with fields of a node's configuration`,
    )
  return nodeConfigFormat.open(value, file) as ConfigLayer
}

/**
 * Merges the layers and checks them against a schema.
 * @throws ConfigError, which names the file that sets each bad field, or says that no file sets it.
 */
export function parseLayers<T>(schema: z.ZodType<T>, layers: readonly ConfigFile[]): T {
  const result = schema.safeParse(mergeLayers(...layers.map(({ layer }) => layer)))
  if (result.success) return result.data
  const problems = result.error.issues.flatMap(issue => {
    const paths = issue.code === 'unrecognized_keys' ? issue.keys.map(key => [...issue.path, key]) : [issue.path]
    return paths.map(
      path => `${sourceOf(path, layers)}: ${path.join('.') || 'the whole configuration'}: ${issue.message}`,
    )
  })
  const more = problems.length - MAX_PROBLEMS
  throw new ConfigError(problems.slice(0, MAX_PROBLEMS).join('; ') + (more > 0 ? `; and ${more} more` : ''))
}

/** Returns the last file that sets the field, or names all files if none does. */
function sourceOf(path: readonly PropertyKey[], layers: readonly ConfigFile[]): string {
  const [only] = layers
  if (only && layers.length === 1) return only.file
  const found = layers.findLast(({ layer }) => {
    let at: unknown = layer
    for (const part of path) {
      if (typeof at !== 'object' || at === null || !Object.hasOwn(at, part)) return false
      at = (at as Record<PropertyKey, unknown>)[part]
    }
    return true
  })
  return found?.file ?? `not set in ${layers.map(({ file }) => file).join(', ')}`
}

/** Reads and checks a configuration. `complete` expands one that has the field `members`. @throws ConfigError */
export async function readConfig<T>(
  files: readonly string[],
  schema: z.ZodType<T>,
  complete?: (merged: ConfigLayer) => Promise<ConfigLayer>,
): Promise<T> {
  const layers = await readLayers(files)
  const merged = mergeLayers(...layers.map(({ layer }) => layer))
  const derived = complete && 'members' in merged && { file: files.join(', '), layer: await complete(merged) }
  return parseLayers(schema, derived ? [derived] : layers)
}

/** Returns the files that the arguments of a process name. @throws ConfigError */
export function configFiles(args: readonly string[]): string[] {
  const usage = 'usage: node main.ts --config FILE [--config FILE ...]'
  try {
    const { values } = parseArgs({ args: [...args], options: { config: { type: 'string', multiple: true } } })
    if (values.config !== undefined) return values.config
  } catch (error) {
    throw new ConfigError(`${(error as Error).message}; ${usage}`, { cause: error })
  }
  throw new ConfigError(usage)
}
