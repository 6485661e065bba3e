// The table of the programs that tools/build.mjs bundles into dist/. The selection of tests (ci/affected.ts) reads it
// too.

/**
 * Lists the sources of each program. The first is its entry point, and the others are files and folders that the
 * program uses without importing them.
 */
export const bundleSources = {
  node: [
    'node/main.ts',
    'runtime/supervisor/pod-main.ts',
    'runtime/host/throttle-child.ts',
    'node/validation/signature-worker.ts',
  ],
  'pod-main': ['runtime/supervisor/pod-main.ts'],
  'throttle-child': ['runtime/host/throttle-child.ts'],
  'signature-worker': ['node/validation/signature-worker.ts'],
  execution: ['clients/ethereum/execution/main.ts'],
  keeper: ['runtime/supervisor/containers/keeper.ts'],
  sidecar: ['clients/sidecar/main.ts'],
  network: ['local/network/main.ts'],
  operator: ['operator/main.ts', 'operator/runtime/election/lease-worker.ts', 'operator/chaos/judge-worker.ts'],
  'judge-worker': ['operator/chaos/judge-worker.ts'],
  'lease-worker': ['operator/runtime/election/lease-worker.ts'],
  runner: ['sdk/jobs/runner/main.ts'],
  'command-server': ['operator/runner/commands/command-server.ts'],
  results: ['operator/results/main.ts'],
  agent: ['operator/agent/main.ts'],
  'engine-agent': ['local/containers/agent/main.ts', 'local/containers/agent/dialer.ts'],
  'dial-agent': ['local/containers/agent/dialer.ts'],
  sim: ['sim/main.ts', 'sim/stubs'],
  trellis: ['cli/main.ts'],
  'trellis-host': ['sdk/host/main.ts'],
  'trellis-library': ['sdk/library/index.ts'],
  'trellis-vitest': ['sdk/library/vitest.ts'],
  'trellis-page': ['web/main.tsx', 'web/page.css'],
  'trellis-page-dial': ['node/browsers/dial.ts', 'web/light/stubs'],
  'trellis-page-light': ['web/light/worker.ts', 'web/light/stubs'],
} as const satisfies Record<string, readonly string[]>

/** Returns esbuild's `entryPoints` for these programs. */
export const entryPointsOf = (...names: (keyof typeof bundleSources)[]): Record<string, string> =>
  Object.fromEntries(names.map(name => [name, bundleSources[name][0]]))

/** Returns the program that a file of dist/ belongs to: `node` for node.js and for node-part-HASH.js. */
export const programOfFile = (file: string): string => file.replace(/(-part-|\.).*/, '')

/**
 * These packages have native code, so they cannot be bundled. The released package and the node's image contain them.
 */
export const nativePackageNames = ['classic-level', 'sodium-native']
/** This package is the native part of WebRTC. Users install it if they need it, and no image contains it. */
export const WEBRTC_PACKAGE = 'node-datachannel'
