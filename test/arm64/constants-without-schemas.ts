// The programs under the tracer take only constants from two modules that also build schemas. Loading zod for those would be more
// than half of each start, and the virtual machine emulates dozens of starts.
import { basename, dirname, resolve } from 'node:path'
import type { Plugin } from 'esbuild'
import { lifePhases } from '../../api/failpoints.ts'
import { HOST_FOLDER } from '../../api/host-faults.ts'

const NAMESPACE = 'constants'
const constants: Readonly<Record<string, object>> = {
  'failpoints.ts': { lifePhases },
  'host-faults.ts': { HOST_FOLDER },
}

/** Copies these constants into a bundle. Their module is still bundled if the program imports anything else from it. */
export const constantsWithoutSchemas: Plugin = {
  name: 'constants-without-schemas',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\/api\/(failpoints|host-faults)\.ts$/ }, ({ path, namespace, resolveDir }) => ({
      path: resolve(resolveDir, path),
      namespace: namespace === NAMESPACE ? 'file' : NAMESPACE,
      sideEffects: false,
    }))
    onLoad({ filter: /./, namespace: NAMESPACE }, ({ path }) => {
      const values = Object.entries(constants[basename(path)] ?? {})
      const copies = values.map(([name, value]) => `export const ${name} = ${JSON.stringify(value)}`)
      return { contents: [`export * from ${JSON.stringify(path)}`, ...copies].join('\n'), resolveDir: dirname(path) }
    })
  },
}
