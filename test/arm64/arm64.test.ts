// The package on a real arm64 kernel.
// @module-tag full
// @module-tag emulated
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import { nativeBuild } from '../../foundation/programs/native-program.ts'
import { canInstall } from '../../tools/debian-packages.ts'
import { writePinnedNode } from '../../tools/images/pinned-node.ts'
import { inlineDemangler } from '../../tools/inline-demangler.ts'
import { crossCompiler } from '../../tools/native-compiler.ts'
import { writeCachedPackage } from '../../tools/package.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { runOnArm } from './machine.ts'

const PACKAGE = '/node_modules/trellis'
if (!canInstall()) console.log('skipped: the virtual machine for arm64 needs root and apt')

const { root: folder, remove } = temporaryRoot()
const root = join(folder, 'root')
afterAll(remove)

/** Compiles and bundles beforehand what the tests would compile and import. */
async function addTracerTests(): Promise<void> {
  const fixtures = ['test/fixtures/disk-user', 'test/fixtures/clock-readings', 'runtime/host/lose-data']
  await build({
    entryPoints: ['test/arm64/guest-tests', ...fixtures].map(path => ({ in: `${path}.ts`, out: path })),
    outdir: root,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    format: 'esm',
    minify: true,
    plugins: [inlineDemangler],
    banner: { js: "const require = process.getBuiltinModule('module').createRequire('/node_modules/trellis/');" },
  })
  for (const path of fixtures) symlinkSync(`/${path}.mjs`, join(root, `${path}.ts`))
  for (const path of ['page-user', 'clock-reader', 'clock-unwritable', 'clock-waiter', 'two-threads'].map(
    name => `test/fixtures/${name}.c`,
  ))
    await $`${crossCompiler('aarch64-linux-gnu')} -O1 -w -o ${join(root, `${path}.out`)} ${path}`
  const compiler = '#!/bin/sh\nwhile [ "$1" != -o ]; do shift; done; cp "$3.out" "$2"\n'
  writeFileSync(join(root, 'usr/local/bin/cc'), compiler, { mode: 0o755 })
}

describe.skipIf(!canInstall())('on arm64', () => {
  beforeAll(async () => {
    const archive = join(folder, 'trellis.tgz')
    await writeCachedPackage(archive)
    mkdirSync(join(root, PACKAGE), { recursive: true })
    await $`tar -xzf ${archive} -C ${join(root, PACKAGE)} --strip-components=1`
    await writePinnedNode('arm64', join(root, 'usr/local'))
    symlinkSync(`${PACKAGE}/bin/trellis`, join(root, 'usr/local/bin/trellis'))
  })

  test('the tracer passes its tests', async ({ signal }) => {
    await addTracerTests()
    const files = ['clock', 'failpoints', 'breakpoints', 'disk']
    const script = `uname -m; TRELLIS_NATIVE_PROGRAM=${PACKAGE}/${nativeBuild('arm64')} node /test/arm64/guest-tests.mjs ${files.join(' ')}`
    const output = await runOnArm(root, script, signal)
    const lines = ['aarch64', ...files.map(file => `pass: ${file}`)]
    expect(output.split('\n'), output).toEqual(expect.arrayContaining(lines))
    expect(output).not.toContain('skipped')
  })

  test('an ordinary user gets the verdict of a power loss', async ({ signal }) => {
    await $`cp ${join(import.meta.dirname, 'power-loss.yaml')} ${root}`
    const output = await runOnArm(
      root,
      "su -p user -c 'cd; trellis chaos run /power-loss.yaml --on /power-loss.yaml'",
      signal,
    )
    expect(output).toMatch(/✔ Passed.*Effect +✔/s)
  })
})
