import { execFile } from 'node:child_process'
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'

// Adds a kind of fault, properties of links or a client to a copy of the sources, and expects a type error in every place that
// has to handle them. A missing place would ignore them silently.

const root = join(import.meta.dirname, '..')
let copy: string

beforeEach(async () => {
  copy = await mkdtemp(join(tmpdir(), 'trellis-new-fault-'))
  for (const folder of [
    'api',
    'chaos',
    'clients',
    'foundation',
    'node',
    'test/adversary',
    'test/fixtures',
    'package.json',
  ])
    await cp(join(root, folder), join(copy, folder), { recursive: true })
  await symlink(join(root, 'node_modules'), join(copy, 'node_modules'))
})
afterEach(async () => await rm(copy, { recursive: true }))

async function replace(file: string, old: string, changed: string): Promise<void> {
  const text = await readFile(join(copy, file), 'utf8')
  expect(text, file).toContain(old)
  await writeFile(join(copy, file), text.replace(old, changed))
}

const insertAfter = (file: string, line: string, added: string): Promise<void> =>
  replace(file, `${line}\n`, `${line}\n${added}\n`)

/** Files with type errors, without tests. */
async function filesWithErrors(include: readonly string[]): Promise<string[]> {
  const { compilerOptions } = JSON.parse(await readFile(join(root, 'tsconfig.json'), 'utf8'))
  const options = { ...compilerOptions, incremental: false, tsBuildInfoFile: undefined }
  await writeFile(
    join(copy, 'tsconfig.json'),
    JSON.stringify({ compilerOptions: options, include, exclude: ['**/*.test.ts'] }),
  )
  const output = await new Promise<string>(resolve => {
    execFile(join(root, 'node_modules/.bin/tsc'), ['-p', copy, '--pretty', 'false'], { cwd: copy }, (_, stdout) =>
      resolve(stdout),
    )
  })
  return [...new Set([...output.matchAll(/^([^\s(]+)\(\d+,\d+\): error/gm)].map(([, file]) => file!))].sort()
}

test('a new kind of fault or property of a link does not compile until every place handles it', async () => {
  await insertAfter('chaos/faults/table.ts', 'export type FaultAction =', "  | { readonly kind: 'duplication' }")
  await insertAfter(
    'api/link.ts',
    'export interface Link {',
    '  readonly duplication?: number\n  readonly marking?: number',
  )
  // `duplication` is one that nodes apply to their streams; the net agent has a class for `marking`.
  const property = (kernelOnly: string): string =>
    `{ schema: fraction, neutral: 0, compose: either, kernelOnly: ${kernelOnly} },`
  await insertAfter(
    'api/link.ts',
    'const definitions = {',
    `  duplication: ${property('null')}\n  marking: ${property("'streams have no packets'")}`,
  )
  await insertAfter('chaos/agent/steering.ts', 'const mechanisms = {', "  marking: 'class',")
  expect(await filesWithErrors(['api', 'chaos', 'runtime/links/shaper.ts', 'test/adversary'])).toEqual([
    'chaos/faults/table.ts',
    'api/regions.ts',
    'chaos/agent/preflight.ts',
    'chaos/agent/steering.ts',
    'chaos/agent/tc-commands.ts',
    'chaos/explore/candidate.ts',
    'chaos/explore/simplify.ts',
    'chaos/link-rules.ts',
    'chaos/runner/acts.ts',
    'chaos/verdict/effect.ts',
    'runtime/links/shaper.ts',
    'test/adversary/effect.ts',
    'test/adversary/experiment.ts',
  ])
})

test('a new client does not compile until it has ports, a preset and a dialect', async () => {
  await replace('api/protocols.ts', 'export const clientNames = [', "export const clientNames = ['knots', ")
  await insertAfter('api/protocols.ts', 'export const protocolOfClient = {', "  knots: 'bitcoin',")
  const expected = ['api/protocols.ts', 'clients/sidecar/bitcoin-api.ts', 'clients/presets/index.ts']
  expect(await filesWithErrors(expected)).toEqual(expected)
})
