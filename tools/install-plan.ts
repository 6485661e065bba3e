// Computes the package.json and the lock file that tools/setup.mjs gives to npm in place of the committed ones. The
// code is pure. It runs before any dependency is installed.

interface Manifest {
  readonly dependencies: Readonly<Record<string, string>>
  readonly devDependencies: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
}

interface LockedPackage {
  readonly name?: string
  readonly version?: string
  readonly integrity?: string
}

interface LockFile {
  readonly packages: Readonly<Record<string, LockedPackage>>
}

/**
 * The demo does without these large dependencies. They are for clusters, containers, the dashboard, browsers, other
 * network stacks and the clients of other projects.
 */
const notInDemo = [
  '@cosmjs/proto-signing',
  '@grpc/grpc-js',
  '@grpc/proto-loader',
  '@kubernetes/client-node',
  '@libp2p/webrtc',
  '@peculiar/x509',
  'bitcoinjs-lib',
  'browser-level',
  'cosmjs-types',
  'dockerode',
  'gecko-profiler-demangle',
  'ink',
  'jsonata',
  'node-datachannel',
  'protobufjs',
  'react',
  'tar',
  'zx',
]

/** The demo needs none of these, which only check, test and generate the sources. */
const developmentTools = [
  '@biomejs/biome',
  '@grafana/grafana-foundation-sdk',
  '@swc/core',
  'dependency-cruiser',
  'fast-check',
  'github-slugger',
  'json-schema-to-typescript',
  'knip',
  'marked',
  'playwright-core',
  'solc',
  'typescript',
  'viem',
  'vitest',
]

const isInDemo = (name: string): boolean =>
  !notInDemo.includes(name) && !developmentTools.includes(name) && !name.startsWith('@types/')

const forDemo = (packages: Manifest['dependencies']): Manifest['dependencies'] =>
  Object.fromEntries(Object.entries(packages).filter(([name]) => isInDemo(name)))

/** Returns the manifest with what the demo needs. npm then skips the rest of the lock file. */
export const demoManifest = (manifest: Manifest): Manifest => ({
  ...manifest,
  dependencies: forDemo(manifest.dependencies),
  devDependencies: forDemo(manifest.devDependencies),
  peerDependencies: {},
})

/** Returns the names of our dependencies that the demo cannot import. */
export const missingInDemo = ({ dependencies, devDependencies }: Manifest): string[] =>
  Object.keys({ ...dependencies, ...devDependencies }).filter(name => !isInDemo(name))

/**
 * Returns the lock file with the address of each archive in the given registry. The committed lock file names no
 * registry, so npm would first download the list of all versions of every package. npm still checks each archive
 * against its locked hash.
 */
export function withArchives(lock: LockFile, registry: string): LockFile {
  const packages = Object.entries(lock.packages).map(([path, entry]) => {
    if (!entry.integrity) return [path, entry]
    const name = entry.name ?? path.replace(/.*node_modules\//, '')
    const resolved = `${registry.replace(/\/$/, '')}/${name}/-/${name.split('/').at(-1)}-${entry.version}.tgz`
    return [path, { resolved, ...entry }]
  })
  return { ...lock, packages: Object.fromEntries(packages) }
}
