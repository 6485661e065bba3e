import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Plugin } from 'esbuild'

/** The demangler imports its WebAssembly as a module, which esbuild cannot bundle. This puts the bytes into the source. */
export const inlineDemangler: Plugin = {
  name: 'inline-demangler',
  setup: ({ onLoad }) =>
    onLoad({ filter: /gecko-profiler-demangle\/index\.js$/ }, ({ path }) => ({
      contents: `
        import * as glue from './index_bg.js'
        const bytes = Buffer.from('${readFileSync(join(dirname(path), 'index_bg.wasm'), 'base64')}', 'base64')
        const { exports: wasm } = new WebAssembly.Instance(new WebAssembly.Module(bytes), { './index_bg.js': glue })
        glue.__wbg_set_wasm(wasm)
        wasm.__wbindgen_start()
        export const { demangle_any } = glue`,
    })),
}
