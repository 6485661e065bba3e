// `npm run docs` builds the documentation site and serves it on loopback; with `--build` it only builds it. It needs
// none of the dependencies of Trellis.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { builtSite, siteFolder, stagePages } from './stage.mjs'

function fail(message) {
  console.error(`docs: ${message}`)
  process.exit(3)
}

function readOptions() {
  try {
    return parseArgs({ options: { build: { type: 'boolean' }, port: { type: 'string', default: '4173' } } }).values
  } catch (error) {
    fail(`${error.message}; write \`npm run docs\`, \`npm run docs -- --port NUMBER\` or \`npm run docs -- --build\``)
  }
}

function installGenerator() {
  const lock = readFileSync(join(siteFolder, 'package-lock.json'), 'utf8')
  const stamp = join(siteFolder, 'node_modules/.installed-lock')
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lock) return
  console.error('docs: installing VitePress (npm ci in tools/site) ...')
  const flags = ['--prefix', siteFolder, '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']
  const { status, error } = spawnSync('npm', ['ci', ...flags], { stdio: ['ignore', 2, 2] })
  if (status !== 0) fail(`npm ci failed: ${error?.message ?? 'the messages above say why'}`)
  writeFileSync(stamp, lock)
}

const options = readOptions()
if (!/^\d{1,5}$/.test(options.port) || options.port > 65_535) fail('--port needs a number from 0 to 65535')
installGenerator()
console.error('docs: building the site, which takes about a minute ...')
stagePages()
const { build } = await import('vitepress')
await build(siteFolder).catch(error => fail(`the build failed: ${error.id ?? ''} ${error.message}`))

if (options.build) console.log(`The site is in ${relative('.', builtSite)}`)
else {
  // VitePress' own server would listen on all addresses. This one takes the next port if that is in use.
  const { preview } = await import('vite')
  const server = await preview({
    root: siteFolder,
    configFile: false,
    appType: 'mpa',
    build: { outDir: builtSite },
    preview: { host: '127.0.0.1', port: Number(options.port), cors: false },
  })
  console.log(`The documentation is at ${server.resolvedUrls.local[0]} (Ctrl-C stops the server)`)
}
