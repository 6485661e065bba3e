// Names the sources and builds of node/validation/zebra, the Rust crate with which the built-in node verifies Ed25519
// signatures.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export const ZEBRA_FOLDER = join(import.meta.dirname, '../node/validation/zebra')
export const ZEBRA_TARGETS = { portable: 'wasm32-unknown-unknown', native: 'x86_64-unknown-linux-gnu' }
export const CARGO_TARGETS = Object.values(ZEBRA_TARGETS).map(target => `--target=${target}`)
export const NATIVE_ZEBRA = 'node-part-zebra.linux-x64.so'

/** Returns the SHA-256 of the files from which the WebAssembly and the shared library are compiled. */
export const zebraSourceHash = (): string =>
  hash('sha256', ['Cargo.toml', 'Cargo.lock', 'lib.rs'].map(name => readFileSync(join(ZEBRA_FOLDER, name))).join('\0'))
