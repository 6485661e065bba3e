// Bundles page/ with Grafana's packages. They are large, so they are installed into the cache and not with the project.
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { copyFile, mkdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { $ } from 'zx'
import { cacheFolder } from '../../foundation/cache-folder.ts'
import { exclusively } from '../../foundation/exclusively.ts'

/** Several times what a busy machine needs. */
const MAX_INSTALL_MS = 20 * 60_000
const here = import.meta.dirname

/** Returns the folder with Grafana's packages, and installs them if necessary. `missing` says why there is none. */
export async function grafanaPackages(log: (line: string) => void): Promise<{ folder: string } | { missing: string }> {
  const lock = await readFile(join(here, 'package-lock.json'))
  const folder = join(cacheFolder(), `grafana-packages-${createHash('sha256').update(lock).digest('hex').slice(0, 8)}`)
  const partial = `${folder}.partial-${process.pid}`
  try {
    await mkdir(cacheFolder(), { recursive: true })
    await exclusively(`${folder}.lock`, MAX_INSTALL_MS, async () => {
      if (existsSync(folder)) return
      log("installing Grafana's front-end packages from npm, once for this machine: a minute or more")
      await mkdir(partial)
      for (const file of ['package.json', 'package-lock.json']) await copyFile(join(here, file), join(partial, file))
      const run = $({ cwd: partial, quiet: true, timeout: MAX_INSTALL_MS })
      await run`npm ci --prefix . --ignore-scripts --no-audit --no-fund`
      await rename(partial, folder)
    })
    return { folder }
  } catch (error) {
    await rm(partial, { recursive: true, force: true })
    return { missing: `Grafana's packages could not be installed: ${(error as Error).message.slice(-500)}` }
  }
}

/** Grafana's table expects webpack's reading of this CommonJS module, whose default export is the component. */
const scrollbars: Plugin = {
  name: 'scrollbars',
  setup: ({ onLoad }) =>
    onLoad({ filter: /react-custom-scrollbars-2.lib.index\.js$/ }, () => ({
      contents: "module.exports = require('./Scrollbars').default",
    })),
}

/** Writes page.js and page.css into `folder`. `packages` is the folder from `grafanaPackages`. */
export async function bundlePreviewPage(packages: string, folder: string): Promise<void> {
  await build({
    entryPoints: [join(here, 'page/dashboard.jsx')],
    outfile: join(folder, 'page.js'),
    bundle: true,
    jsx: 'automatic',
    // An alias is resolved in the working directory. Without it, the page would get the project's newer React.
    absWorkingDir: packages,
    alias: Object.fromEntries(
      ['@grafana/data', '@grafana/ui', 'react', 'react-dom', 'uplot'].map(name => [name, name]),
    ),
    plugins: [scrollbars],
    loader: { '.ttf': 'empty', '.svg': 'dataurl' },
    define: { global: 'window', 'process.env.NODE_ENV': '"production"' },
    logLevel: 'error',
  })
}
