// Writes node/validation/zebra/third-party.json, the licences of the Rust code in its builds. It is committed, so that a release
// needs neither cargo nor the network. tools/build-zebra.ts runs this; `node tools/notices/crates.ts` does it without compiling.

import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { $ } from 'zx'
import { required } from '../../foundation/required.ts'
import { CARGO_TARGETS, ZEBRA_FOLDER, zebraSourceHash } from '../zebra-sources.ts'
import { readLicenseFiles } from './bundled.ts'
import { INVENTORY_FILE, type ThirdParty } from './text.ts'

interface Crate {
  readonly name: string
  readonly version: string
  readonly license: string
  readonly manifest_path: string
  /** The source is null for our own crate. */
  readonly source: string | null
}

const run = $({ cwd: ZEBRA_FOLDER, quiet: true })

async function describeCrates(): Promise<ThirdParty[]> {
  const { packages } = (await run`cargo metadata --locked --format-version 1`).json<{ packages: Crate[] }>()
  // Cargo.lock also has macros, build tools and crates for other targets, of which nothing is in the module.
  const tree = await run`cargo tree --locked ${CARGO_TARGETS} --edges normal,no-proc-macro --prefix none`
  const linked = new Set(tree.lines().map(line => line.split(' ', 2).join(' ')))
  return packages
    .filter(({ name, version, source }) => source !== null && linked.has(`${name} v${version}`))
    .map(({ name, version, license, manifest_path }) => {
      const texts = readLicenseFiles(dirname(manifest_path))
      // Where a crate offers a choice of licences, the short MIT text is enough.
      if ('LICENSE-MIT' in texts && !license.includes(' AND ')) delete texts['LICENSE-APACHE']
      return { name, version, license, purl: `pkg:cargo/${name}@${encodeURIComponent(version)}`, texts }
    })
}

async function describeStandardLibrary(): Promise<ThirdParty> {
  const { compiler } = JSON.parse(readFileSync(join(ZEBRA_FOLDER, 'wasm.json'), 'utf8')) as { compiler: string }
  const folder = join((await run`rustc --print sysroot`).stdout.trim(), 'share/doc/rust/licenses')
  const files = ['Apache-2.0.txt', 'Unicode-3.0.txt']
  return {
    name: 'Rust standard library with dlmalloc',
    version: required(compiler.split(' ')[1], 'the version of rustc in wasm.json'),
    license: '(Apache-2.0 OR MIT) AND Unicode-3.0',
    texts: Object.fromEntries(files.map(file => [file, readFileSync(join(folder, file), 'utf8')])),
  }
}

export async function writeCrateLicenses(): Promise<void> {
  const list = {
    sources: zebraSourceHash(),
    components: [...(await describeCrates()), await describeStandardLibrary()],
  }
  writeFileSync(join(ZEBRA_FOLDER, INVENTORY_FILE), `${JSON.stringify(list, null, 2)}\n`)
}

if (import.meta.main) await writeCrateLicenses()
