// Finds and reads the presets that a Testnet names. A preset is a YAML file that describes how to run and read a
// client. If it comes from an npm package, no code of that package is loaded or run (ADR 24).

import { existsSync, statSync } from 'node:fs'
import { dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { testnetKind } from '../api/check/testnet.ts'
import { type ExecSettings, execSettings, sendsTransactions } from '../api/client/exec.ts'
import { type PresetLayer, type PresetReader, presetKind, resolvePresets, splitClient } from '../api/client/preset.ts'
import { validatorChanges } from '../api/experiment/validator-changes.ts'
import { InputError } from '../api/parsing/errors.ts'
import { type Kind, parseDocuments } from '../api/parsing/parse.ts'
import { isPresetFile, type PresetFile, presetFiles } from '../api/testnet/protocols.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { packageFolder } from '../foundation/package-folder.ts'
import { required } from '../foundation/required.ts'
import { checkFilters } from '../testnet/network/filter-ports.ts'
import { withContractFiles } from './contract-files.ts'
import { readInput } from './input-file.ts'
import { resolveReferences } from './references.ts'
import { shownPath } from './shown-path.ts'

/** A package or a folder has its preset in a file of this name. */
const PRESET_FILE = 'trellis-preset.yaml'
/** At most this many presets may build on each other. A longer chain is taken for a cycle. */
const MAX_LAYERS = 8
/** These fields of a client hold commands or their arguments. */
const commandFields = new Set([
  'args',
  'exec',
  'processes',
  'command',
  'setup',
  'prepare',
  'status',
  'watch',
  'stored',
  'submit',
  'produce',
  'progress',
  'validators',
  ...validatorChanges,
])

/** Returns the `Kind` that parses the Testnets of this file. It reads their references, presets and contracts. */
export const testnetKindIn = (file: string): Kind<Testnet> => ({
  ...testnetKind,
  check: testnet => {
    const violations = testnetKind.check?.(testnet) ?? []
    return violations.length > 0 ? violations : checkFilters(testnet)
  },
  resolve: written => {
    const folder = dirname(file)
    // References come first, so that a preset of somebody else cannot have any.
    const { plain, violations } = resolveReferences(written, folder, process.env)
    if (violations.length > 0) return { plain, violations, problem: () => undefined }
    return withContractFiles(
      resolvePresets(plain, from => readPreset(from, folder, folder, 1)),
      folder,
    )
  },
})

/** Tells whether a preset file that comes with Trellis says how to send transactions. */
export const presetSends = (name: PresetFile): boolean => sendsTransactions(execOf(name))

/**
 * Returns the settings without those that come unchanged from one of Trellis' preset files. A parsed Testnet no longer
 * names such a preset, so this recognizes it by its command.
 */
export function withoutOurPreset(exec: ExecSettings): ExecSettings {
  const preset = exec.command && presetFiles.map(execOf).find(({ command }) => isDeepStrictEqual(command, exec.command))
  if (!preset) return exec
  const isOwn = ([field, value]: [string, unknown]) => !isDeepStrictEqual(value, preset[field as keyof ExecSettings])
  return Object.fromEntries(Object.entries(exec).filter(isOwn))
}

function execOf(name: PresetFile): ExecSettings {
  const [{ client }] = readPreset(name, '.', '.', 1) as [PresetLayer]
  return execSettings.parse(client.exec)
}

/**
 * Reads a preset and those that it builds on. `base` is the folder of the file that names the preset, and `home` is the
 * testnet's folder.
 * @throws InputError, UsageError
 */
function readPreset(from: string, base: string, home: string, depth: number): ReturnType<PresetReader> {
  if (depth > MAX_LAYERS)
    return { message: `more than ${MAX_LAYERS} presets build on each other`, fix: 'remove the cycle' }
  const file = findPreset(from, base)
  if (typeof file !== 'string') return file
  const [document, second] = parseDocuments(readInput(file), shownPath(file), [presetKind])
  if (second)
    throw new InputError([
      second.problem({ path: ['kind'], message: 'is a second Preset', fix: 'put each into a separate file' }),
    ])
  const { value, problem } = required(document, 'the document in', file)
  const next = splitClient(value.spec.client)
  const client = withPathsFrom(next?.rest ?? value.spec.client, dirname(file), home) as PresetLayer['client']
  const variations = withClientPaths(value.spec.variations, dirname(file), home) as PresetLayer['variations']
  const service = withPathsFrom(value.spec.service, dirname(file), home) as PresetLayer['service']
  const layer = { chain: value.spec.chain, client, service, variations, problem }
  if (!next) return [layer]
  const below = readPreset(next.from, dirname(file), home, depth + 1)
  if (Array.isArray(below)) return [...below, layer]
  throw new InputError([problem({ path: ['spec', 'client', ...next.field], ...below })])
}

/** Returns the file of a preset that is named by a built-in name, a path or a package, or else the problem. */
function findPreset(from: string, base: string): string | Exclude<ReturnType<PresetReader>, unknown[]> {
  if (isPresetFile(from)) return join(packageFolder(), 'clients/presets', `${from}.yaml`)
  const path = isAbsolute(from) || /^\.\.?(\/|$)/.test(from) ? resolve(base, from) : findInPackages(from, resolve(base))
  if (path === undefined)
    return {
      message: `no package in a node_modules folder has ${from}`,
      fix: existsSync(resolve(base, from))
        ? `write ./${from} for the file`
        : `install it in your project, begin a path with ./, or write one of ${presetFiles.join(', ')}`,
    }
  const file = existsSync(path) && statSync(path).isDirectory() ? join(path, PRESET_FILE) : path
  return existsSync(file)
    ? file
    : { message: `${shownPath(file)} does not exist`, fix: 'name a file of `kind: Preset`' }
}

/** Looks for a package where Node.js would. It ignores `exports`, which lists only code. */
function findInPackages(name: string, folder: string): string | undefined {
  const path = join(folder, 'node_modules', name)
  if (existsSync(path)) return path
  return dirname(folder) === folder ? undefined : findInPackages(name, dirname(folder))
}

/**
 * Rewrites the words of commands that begin with `./` or `../`. They were relative to `folder`, and become relative to
 * `home`.
 */
function withPathsFrom(part: unknown, folder: string, home: string): unknown {
  if (Array.isArray(part)) return part.map(each => withPathsFrom(each, folder, home))
  if (typeof part === 'object' && part !== null)
    return Object.fromEntries(
      Object.entries(part).map(([field, each]) => [
        field,
        commandFields.has(field) ? withPathsFrom(each, folder, home) : each,
      ]),
    )
  if (typeof part !== 'string' || !/^\.\.?\//.test(part)) return part
  const path = relative(home, resolve(folder, part))
  return path.startsWith('../') ? path : `./${path}`
}

/** Applies `withPathsFrom` to each `client` in the variations. */
function withClientPaths(part: unknown, folder: string, home: string): unknown {
  if (typeof part !== 'object' || part === null || Array.isArray(part)) return part
  return Object.fromEntries(
    Object.entries(part).map(([field, each]) => [
      field,
      (field === 'client' ? withPathsFrom : withClientPaths)(each, folder, home),
    ]),
  )
}
