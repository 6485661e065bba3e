// In a pod the sidecar runs from a folder without node_modules, so a native package in its bundle ends it at the start.
import { readdirSync, readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { transformSync } from 'esbuild'
import { expect, test } from 'vitest'

const dist = new URL('../../dist/', import.meta.url)
const IMPORT = /(?:^(?:import|export|\}).* from |^import |\bimport\(|\b__require\()"([^"]+)"/gm
/** ws and debug try these, and work without them. */
const optional = ['bufferutil', 'utf-8-validate', 'supports-color']

/** With one statement on each line, as `IMPORT` expects. */
const formatted = (file: string): string => transformSync(readFileSync(new URL(file, dist), 'utf8')).code

function packagesOf(bundle: string): string[] {
  const files = readdirSync(dist).filter(file => new RegExp(`^${bundle}(-part-\\w+)?\\.js$`).test(file))
  expect(files).toContain(`${bundle}.js`)
  return files
    .flatMap(file => Array.from(formatted(file).matchAll(IMPORT), ([, name]) => name!))
    .filter(name => !isBuiltin(name) && !optional.includes(name) && !files.includes(name.replace('./', '')))
}

test('the sidecar imports only its own parts and modules of Node.js, unlike a node', () => {
  expect(packagesOf('sidecar')).toEqual([])
  expect(packagesOf('node')).toContain('classic-level')
})
