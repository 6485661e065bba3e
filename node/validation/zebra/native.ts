// Loads the native build of ed25519-zebra, the Rust crate that verifies signatures in batches (index.ts). It needs 40 %
// of the time of the WebAssembly build, and no warm-up (ADR 7).
import { join } from 'node:path'
import type { Zebra } from './index.ts'

/** Returns undefined where there is no such build, or it does not fit the system's C library. */
export function loadNativeZebra(): Zebra | undefined {
  const { emitWarning } = process
  // Node.js would say in the node's log that node:ffi is experimental.
  process.emitWarning = () => {}
  try {
    const { dlopen, toBuffer } = process.getBuiltinModule('node:ffi')
    // The package and the images take it along with the other parts of the node's bundle.
    const library = dlopen(join(import.meta.dirname, `node-part-zebra.${process.platform}-${process.arch}.so`), {
      input: { arguments: ['u64'], return: 'pointer' },
      verify: { arguments: [], return: 'u8' },
    })
    const { verify } = library.functions
    return { input: length => toBuffer(library.functions.input(BigInt(length)), length, false), verify }
  } catch {
    return undefined
  } finally {
    process.emitWarning = emitWarning
  }
}
