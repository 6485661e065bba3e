// Bundles the programs into dist/: a bundled node process starts in half the time of an unbundled one.
// If only the packages of the demo are installed, it bundles only the demo's programs, into a folder of their own.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { build } from 'esbuild'
import { computeBuildId, fingerprintInputs, fingerprintOutputs } from './build-stamp.ts'
import { bundleSources, entryPointsOf, nativePackageNames, WEBRTC_PACKAGE } from './bundles.ts'
import { inlineDemangler } from './inline-demangler.ts'
import { missingInDemo } from './install-plan.ts'
import { takeInventory } from './notices/bundled.ts'
import { INVENTORY_FILE } from './notices/text.ts'
import { printProgress } from './progress-lines.ts'
import { stubs } from './stubs.ts'
import { NATIVE_ZEBRA, ZEBRA_FOLDER } from './zebra-sources.ts'

const INSTALLED_FILE = 'node_modules/.installed-lock'
const isForDemo = existsSync(INSTALLED_FILE) && readFileSync(INSTALLED_FILE, 'utf8').startsWith('demo')
/** A program detects that it is bundled by the name `dist` of its folder. bin/trellis repeats both paths. */
const OUT_FOLDER = isForDemo ? '.demo/dist' : 'dist'
const STAMP_FILE = 'node_modules/.cache/build-stamp'

// The inputs are fingerprinted before the build, so that a file that changes during this build causes another one.
const inputs = isForDemo ? undefined : fingerprintInputs('.')
const stamp = () => `${inputs} ${fingerprintOutputs('.')}`
if (inputs && existsSync(STAMP_FILE) && readFileSync(STAMP_FILE, 'utf8') === stamp()) process.exit(0)
printProgress(() => 'building')
// esbuild is a Go program, and this setting makes it collect garbage less often.
process.env.GOGC ??= '400'

/**
 * `import` reads all exports of a module. One export of node:http loads an HTTP client and its WebSockets, which takes
 * a tenth of the start time of a node. This plugin loads the module without reading its exports.
 */
const httpWithoutClient = {
  name: 'http-without-client',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^(node:)?https?$/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'built-in' } : undefined,
    )
    onLoad({ filter: /./, namespace: 'built-in' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}')`,
    }))
  },
}
/**
 * zod exports its messages in all languages, which is 360 kB of source that every process would keep in memory. This
 * plugin removes them. English remains, because zod imports it separately.
 */
const zodInEnglish = {
  name: 'zod-in-english',
  setup: ({ onLoad }) => onLoad({ filter: /zod\/v4\/locales\/index\.js$/ }, () => ({ contents: 'export {}' })),
}
/**
 * express accepts JSON only in Unicode, but brings 500 kB of tables for other character sets. This plugin removes them.
 */
const onlyUnicode = {
  name: 'only-unicode',
  setup: ({ onLoad }) =>
    onLoad({ filter: /iconv-lite\/encodings\/[sd]bcs-data/ }, () => ({ contents: 'module.exports = {}' })),
}
/** express indexes 2,500 media types when it is loaded. Our servers send no files with it, and need only these. */
const MEDIA_TYPES = ['application/json', 'application/octet-stream', 'text/html', 'text/plain']
const fewMediaTypes = {
  name: 'few-media-types',
  setup: ({ onLoad }) =>
    onLoad({ filter: /mime-db\/db\.json$/ }, ({ path }) => {
      const all = JSON.parse(readFileSync(path, 'utf8'))
      return {
        loader: 'json',
        contents: JSON.stringify(Object.fromEntries(MEDIA_TYPES.map(type => [type, all[type]]))),
      }
    }),
}
/**
 * libp2p's DHT has a table of 65,536 numbers. As an array literal it takes 2 MiB of memory for its source, its lines
 * and two copies, so this plugin packs it as base64.
 */
const packedPrefixes = {
  name: 'packed-prefixes',
  setup: ({ onLoad }) =>
    onLoad({ filter: /kad-dht\/.*generated-prefix-list\.js$/ }, async ({ path }) => {
      const packed = Buffer.from(Uint32Array.from((await import(path)).default).buffer).toString('base64')
      return { contents: `export default new Uint32Array(new Uint8Array(Buffer.from('${packed}', 'base64')).buffer)` }
    }),
}
/**
 * Removes the parts of dockerode that need native addons or gRPC. Trellis does not use them: it connects through the
 * user's `ssh`, reads certificates itself and needs no BuildKit.
 */
const onlyEngineApi = {
  name: 'only-engine-api',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^(\.\/(ssh|session|buildkit)|split-ca)$/ }, ({ path, importer }) =>
      /node_modules\/docker(ode|-modem)\//.test(importer) ? { path, namespace: 'unused' } : undefined,
    )
    onLoad({ filter: /./, namespace: 'unused' }, () => ({ contents: 'module.exports = () => {}' }))
  },
}
/**
 * Returns a plugin that keeps the matching module out of a bundle. The module is a separate bundle at `path`, which is
 * read only when it is imported.
 */
const loadedFrom = (filter, path, how = 'dynamic-import') => ({
  name: 'loaded-from',
  setup: ({ onResolve }) => onResolve({ filter }, ({ kind }) => (kind === how ? { path, external: true } : undefined)),
})
const withoutWebrtc = loadedFrom(/^@libp2p\/webrtc$/, './node-webrtc.js')
/** Drops the import of libsodium from a bundle that includes modules which import it, but never calls it. */
const sodiumOnlyIfUsed = {
  name: 'sodium-only-if-used',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^sodium-native$/ }, ({ path }) => ({ path, external: true, sideEffects: false })),
}
const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
const notInstalled = isForDemo ? missingInDemo(manifest) : []
const options = {
  outdir: OUT_FOLDER,
  bundle: true,
  platform: 'node',
  target: 'node26',
  format: 'esm',
  // V8 keeps the source in memory, so it is minified. Names are kept and lines stay short, so that a stack trace can be
  // read.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 200,
  sourcemap: false,
  metafile: true,
  define: { TRELLIS_BUILD_ID: JSON.stringify(computeBuildId('.')), TRELLIS_RELEASE: JSON.stringify(manifest.version) },
  logLevel: 'warning',
  // Ink loads React's developer tools only with DEV=true.
  external: [...nativePackageNames, WEBRTC_PACKAGE, 'react-devtools-core', ...notInstalled],
  plugins: [
    httpWithoutClient,
    zodInEnglish,
    onlyUnicode,
    fewMediaTypes,
    packedPrefixes,
    onlyEngineApi,
    withoutWebrtc,
    inlineDemangler,
  ],
  // CommonJS dependencies (express) call require at run time.
  banner: {
    js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url);",
  },
}

/**
 * Escapes all characters outside ASCII. V8 keeps the source of a program in memory, and a single such character, even
 * in a comment, can make it use two bytes for every character.
 */
const asAscii = text =>
  text.replace(/[\u0080-\uffff]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)

/** Replaces a file atomically, because a node that starts during the build must not read half a program. */
function replaceFile(path, text) {
  const draft = `${path}.${process.pid}`
  writeFileSync(draft, text)
  renameSync(draft, path)
}

const metafiles = []

async function bundle(overrides) {
  const result = await build({ ...options, ...overrides, write: false })
  mkdirSync(OUT_FOLDER, { recursive: true })
  for (const { path, text } of result.outputFiles) replaceFile(path, asAscii(text))
  metafiles.push(result.metafile)
  return result
}

/**
 * Bundles a program, and puts what it imports on demand into files NAME-part-*.js. Removes the parts of older builds.
 */
async function bundleInParts(name, overrides = {}) {
  const prefix = `${name}-part-`
  const parts = { splitting: true, chunkNames: `${prefix}[hash]` }
  const { metafile } = await bundle({ entryPoints: entryPointsOf(name), ...parts, ...overrides })
  for (const file of readdirSync(OUT_FOLDER))
    if (file.startsWith(prefix) && file.endsWith('.js') && !(`${OUT_FOLDER}/${file}` in metafile.outputs))
      rmSync(join(OUT_FOLDER, file), { force: true })
}

// The command is split into parts, because its code for clusters takes longer to load than all the rest.
const bundleCommand = (...others) =>
  bundleInParts('trellis', {
    entryPoints: entryPointsOf('trellis', ...others),
    define: { ...options.define, 'process.env.NODE_ENV': '"production"' },
  })

await Promise.all([
  // A node loads only its own network stack.
  bundleInParts('node'),
  bundle({ entryPoints: entryPointsOf('pod-main', 'throttle-child', 'signature-worker') }),
  bundleInParts('network'),
  isForDemo && bundleCommand(),
])
replaceFile(join(OUT_FOLDER, NATIVE_ZEBRA), readFileSync(join(ZEBRA_FOLDER, NATIVE_ZEBRA)))
if (isForDemo) process.exit(0)
await bundle({
  entryPoints: { 'node-webrtc': '@libp2p/webrtc', ...entryPointsOf('keeper', 'dial-agent', 'agent') },
})
// The programs of the operator's image share most of their code.
await bundleInParts('operator', {
  entryPoints: entryPointsOf('operator', 'lease-worker', 'judge-worker', 'runner', 'results'),
})
// The command server is copied into other images, so it must be a single file.
await bundle({ entryPoints: entryPointsOf('command-server') })
await bundleInParts('sidecar')
await bundleInParts('execution')
await bundleInParts('engine-agent')
// The simulator runs the code of the built-in node unchanged. Stubs replace the modules for I/O, time and cryptography.
const simulated = stubs('sim/stubs', {
  'classic-level': 'level',
  'main-event': 'events',
  mortice: 'mortice',
  'multiformats/hashes/sha2': 'sha2',
  'uint8arrays/alloc': 'bytes',
  'uint8arrays/concat': 'bytes',
  '@libp2p/logger': 'logger',
  '@libp2p/peer-id': 'peer-id',
  '@libp2p/tcp': 'tcp',
  '@multiformats/multiaddr': 'multiaddr',
  'node:fs/promises': 'files',
  'node:timers/promises': 'timers',
  'foundation/secrets/ed25519.ts': 'signing-key',
  'foundation/net/http-listener.ts': 'http-listener',
  'runtime/http/public.ts': 'public-server',
  'runtime/host/process-host.ts': 'process-host',
  'runtime/observe/metrics.ts': 'metrics',
  'node/stacks/gossipsub/libp2p/encryption.ts': 'noise',
  'node/stacks/kademlia/rpc/channel.ts': 'rpc',
  'node/stacks/kademlia/rpc/server.ts': 'rpc',
  'node/stacks/kademlia/zstd.ts': 'zstd',
  'node/tls/certificate.ts': 'certificate',
  'node/tls/handshake.ts': 'handshake',
  'node/validation/signature.ts': 'signature',
  'node/validation/signature-thread.ts': 'signature',
  'node_modules/@libp2p/crypto/dist/src/keys/ed25519/index.js': 'ed25519',
  'node_modules/@libp2p/peer-store/dist/src/pb/peer.js': 'stored-peer',
  'node_modules/@libp2p/peer-store/dist/src/utils/peer-id-to-datastore-key.js': 'stored-peer',
})
await bundle({
  entryPoints: entryPointsOf('sim'),
  plugins: [httpWithoutClient, zodInEnglish, withoutWebrtc, simulated],
})
const inBrowser = { platform: 'browser', target: 'es2024', minify: true, lineLimit: 0, external: [], banner: {} }
await bundle({
  ...inBrowser,
  entryPoints: bundleSources['trellis-page'].map(source => ({ in: source, out: 'trellis-page' })),
  plugins: [loadedFrom(/browsers\/dial\.ts$/, '/dial.js')],
})
await bundle({
  ...inBrowser,
  entryPoints: entryPointsOf('trellis-page-dial'),
  inject: ['web/light/stubs/globals.ts'],
  plugins: [zodInEnglish, sodiumOnlyIfUsed],
})
await bundle({
  ...inBrowser,
  entryPoints: entryPointsOf('trellis-page-light'),
  inject: ['web/light/stubs/globals.ts'],
  plugins: [
    stubs('web/light/stubs', {
      'classic-level': 'storage',
      'node:fs/promises': 'storage',
      'node:path': 'storage',
      'sodium-native': 'sodium',
      'node/store/seal.ts': 'seal',
      'node/validation/signature.ts': 'signature',
      'node/validation/signature-thread.ts': 'signature',
    }),
  ],
})
// bin/trellis takes the modification time of trellis.js as the time of the build, so the programs that the command
// starts are bundled before it.
await bundleCommand('trellis-host')
// These bundles are not minified, because people read the library in their debugger.
await bundle({
  entryPoints: entryPointsOf('trellis-library', 'trellis-vitest'),
  minifyWhitespace: false,
  minifySyntax: false,
  lineLimit: 0,
  banner: {},
  external: ['vitest'],
  plugins: [loadedFrom(/^\.\/index\.ts$/, './trellis-library.js', 'import-statement')],
})

// The inventory of third-party code comes last, because it covers all bundles. The licence notices of the package and
// of the images are made from it.
replaceFile(join(OUT_FOLDER, INVENTORY_FILE), JSON.stringify(takeInventory('.', metafiles, nativePackageNames)))
mkdirSync(dirname(STAMP_FILE), { recursive: true })
replaceFile(STAMP_FILE, stamp())
