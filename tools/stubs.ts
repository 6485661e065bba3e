import { join, relative } from 'node:path'
import type { Plugin } from 'esbuild'

/**
 * Returns an esbuild plugin that replaces modules with files of `folder`. `names` maps a module, by its name or by its path from the
 * working directory, to a file without its `.ts`. The build fails if a module is never imported: after an upgrade that moved it,
 * the bundle would silently contain the real one.
 */
export const stubs = (folder: string, names: Readonly<Record<string, string>>): Plugin => ({
  name: 'stubs',
  setup: ({ onResolve, onEnd, initialOptions: { absWorkingDir: root = process.cwd() } }) => {
    const unused = new Set(Object.keys(names))
    onResolve({ filter: /./ }, ({ path, resolveDir, importer }) => {
      const module = path.startsWith('.') ? relative(root, join(resolveDir, path)) : path
      if (!Object.hasOwn(names, module)) return undefined
      const stub = join(root, folder, `${names[module]}.ts`)
      // A stub may use the module that it replaces.
      if (stub === importer) return undefined
      unused.delete(module)
      return { path: stub }
    })
    onEnd(() => ({
      errors: [...unused].map(module => ({
        text: `the stub ${folder}/${names[module]}.ts replaces nothing, because no module imports ${module}; correct or remove its entry in tools/build.mjs`,
      })),
    }))
  },
})
