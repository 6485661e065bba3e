// What the npm package contains, whether `npm pack` or a release makes it.
import { globSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { $ } from 'zx'
import ofTracer from '../native/third-party.json' with { type: 'json' }
import manifest from '../package.json' with { type: 'json' }
import { nativePackageNames, programOfFile } from './bundles.ts'
import { BOM_FILE, formatBom, formatNotices, listComponents, NOTICES_FILE, readInventory } from './notices/text.ts'

const root = join(import.meta.dirname, '..')

/** Returns the files and folders of the checkout that `files` in package.json names. */
export function listPackagePaths(): string[] {
  const included = manifest.files.filter(pattern => !pattern.startsWith('!'))
  const exclude = manifest.files.filter(pattern => pattern.startsWith('!')).map(pattern => pattern.slice(1))
  return globSync(included, { cwd: root, exclude })
}

/** Writes the licence notices, the bill of materials and the type declarations of the built bundles into `folder`. */
export async function describeBundles(folder: string): Promise<void> {
  const inventory = readInventory(join(root, 'dist'))
  const bundles = listPackagePaths().filter(path => dirname(path) === 'dist')
  const packed = new Set(bundles.map(path => programOfFile(basename(path))))
  const programs = Object.keys(inventory.programs).filter(program => packed.has(program))
  const components = [...listComponents(inventory, [...programs, ...nativePackageNames]), ...ofTracer.components]
  writeFileSync(join(folder, NOTICES_FILE), formatNotices('The package trellis', components))
  const subject = { type: 'application', name: 'trellis', version: manifest.version } as const
  writeFileSync(join(folder, BOM_FILE), formatBom(subject, components))

  const types = join(folder, 'dist/types')
  rmSync(types, { recursive: true, force: true })
  // `npm run typecheck` checks the types. Errors in the declarations are still reported.
  const options = ['--noCheck', '--checkers', '1', '--outDir', types]
  const run = $({ quiet: true, cwd: root, stdio: ['ignore', 'pipe', 'pipe'] })
  await run`${join(root, 'node_modules/.bin/tsc')} -p sdk/library ${options}`
}
