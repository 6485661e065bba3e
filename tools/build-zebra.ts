// Compiles node/validation/zebra to wasm.json and to a shared library, which are committed so that nobody else needs Rust. After a
// change of the crate, run this on Linux on x86-64: `rustup target add wasm32-unknown-unknown && node tools/build-zebra.ts`.

import { hash } from 'node:crypto'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { $ } from 'zx'
import { cacheFolder } from '../foundation/programs/cache-folder.ts'
import { writeCrateLicenses } from './notices/crates.ts'
import { CARGO_TARGETS, NATIVE_ZEBRA, ZEBRA_FOLDER, ZEBRA_TARGETS, zebraSourceHash } from './zebra-sources.ts'

const out = join(cacheFolder(), 'zebra')
const cargo = $({ cwd: ZEBRA_FOLDER, stdio: 'inherit' })

await cargo`cargo fetch --locked`
// Panic messages contain the paths of source files. With this machine's folders removed from those paths, the same
// compiler produces the same bytes everywhere.
const registries = join(process.env.CARGO_HOME ?? join(homedir(), '.cargo'), 'registry/src')
const flags = (await readdir(registries)).map(registry => `--remap-path-prefix=${join(registries, registry)}=crates`)
const env = { ...process.env, CARGO_ENCODED_RUSTFLAGS: flags.join('\x1f') }
await cargo({ env })`cargo build --locked --release ${CARGO_TARGETS} --target-dir ${out}`

const native = await readFile(join(out, ZEBRA_TARGETS.native, 'release/libtrellis_zebra.so'))
await writeFile(join(ZEBRA_FOLDER, NATIVE_ZEBRA), native)
const built = {
  compiler: (await $`rustc --version`).stdout.trim(),
  sources: zebraSourceHash(),
  nativeHash: hash('sha256', native),
  base64: await readFile(join(out, ZEBRA_TARGETS.portable, 'release/trellis_zebra.wasm'), 'base64'),
}
await writeFile(join(ZEBRA_FOLDER, 'wasm.json'), `${JSON.stringify(built, null, 2)}\n`)
await writeCrateLicenses()
