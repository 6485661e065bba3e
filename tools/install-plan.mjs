// Computes the package.json and the lock file that tools/setup.mjs gives to npm in place of the committed ones. The
// code is pure. It is plain JavaScript, because it runs on the machine's own Node before anything is installed.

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

/** Returns the manifest with what the demo needs. npm then skips the rest of the lock file. */
export const demoManifest = manifest => ({
  ...manifest,
  dependencies: Object.fromEntries(Object.entries(manifest.dependencies).filter(([name]) => !notInDemo.includes(name))),
  devDependencies: { esbuild: manifest.devDependencies.esbuild },
})

const namesIn = ({ dependencies, devDependencies }) => Object.keys({ ...dependencies, ...devDependencies })

/** Returns the names of our dependencies that the demo cannot import. */
export const missingInDemo = manifest =>
  namesIn(manifest).filter(name => !namesIn(demoManifest(manifest)).includes(name))

/**
 * Returns the name, version and hash of the npm package that has Node for this machine, or undefined if there is none.
 * All our optional dependencies are builds of Node.
 */
export const nodePackageFor = ({ packages }, { platform, arch }) =>
  Object.keys(packages[''].optionalDependencies)
    .map(name => ({ ...packages[`node_modules/${name}`], name }))
    .find(({ os, cpu }) => [os].flat().includes(platform) && [cpu].flat().includes(arch))

/**
 * Returns the lock file with the address of each archive in the given registry. The committed lock file names no
 * registry, so npm would first download the list of all versions of every package. npm still checks each archive
 * against its locked hash.
 */
export function withArchives(lock, registry) {
  const packages = Object.entries(lock.packages).map(([path, entry]) => {
    if (!entry.integrity) return [path, entry]
    const name = entry.name ?? path.split('node_modules/').at(-1)
    const resolved = `${registry.replace(/\/$/, '')}/${name}/-/${name.split('/').at(-1)}-${entry.version}.tgz`
    return [path, { resolved, ...entry }]
  })
  return { ...lock, packages: Object.fromEntries(packages) }
}
