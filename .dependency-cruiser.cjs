// The directions of dependency. Pure folders import no I/O, no clock, no randomness: those are arguments.
const pure = '^(api|chaos/(explore|faults)|clients/presets|node/(chain|gossip|sync|peers)|testnet)/'
/** The folders that each one may import, beside itself. */
const layers = {
  foundation: [],
  api: ['foundation'],
  chaos: ['foundation', 'api', 'runtime/network'],
  'clients/presets': ['foundation', 'api', 'clients/[a-z]+/preset'],
  'clients/setup': ['foundation', 'api', 'clients/(presets|families|[a-z]+/preset)'],
  runtime: ['foundation', 'api'],
  node: ['foundation', 'api', 'runtime'],
  testnet: ['foundation', 'api', 'chaos', 'clients/(presets|families|[a-z]+/preset)', 'node/chain'],
  clients: ['foundation', 'api', 'runtime', 'testnet', 'node'],
  local: [
    'foundation',
    'api',
    'testnet',
    'runtime',
    'chaos',
    'clients/(presets|families|[a-z]+/preset)',
    'clients/setup',
  ],
  operator: [
    'foundation',
    'api',
    'testnet',
    'runtime',
    'chaos',
    'clients/(presets|families|[a-z]+/preset)',
    'clients/setup',
    'clients/probes',
  ],
  sim: ['foundation', 'api', 'testnet', 'runtime', 'node', 'chaos'],
  sdk: [
    'foundation',
    'api',
    'testnet',
    'runtime',
    'chaos',
    'clients/(presets|families|[a-z]+/preset)',
    'clients/probes',
    'local',
    'operator',
  ],
  tui: ['foundation', 'api', 'sdk'],
  web: ['foundation', 'api', 'runtime', 'node', 'chaos', 'sdk'],
  cli: ['foundation', 'api', 'testnet', 'chaos', 'clients/(presets|families|[a-z]+/preset)', 'sdk', 'tui'],
}
const tests = '\\.test\\.ts$'

/** @type {import('dependency-cruiser').IConfiguration} */
module.exports = {
  forbidden: [
    // In chaos/ the types of a record and of the faults that read it refer to each other; tools/fault-modules.test.ts checks that folder.
    { name: 'no-circular', severity: 'error', from: { pathNot: '^chaos/' }, to: { circular: true } },
    { name: 'not-resolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
    ...Object.entries(layers).map(([folder, below]) => ({
      name: `layer-${folder.replace('/', '-')}`,
      severity: 'error',
      from: { path: `^${folder}/`, pathNot: tests },
      to: { dependencyTypes: ['local'], pathNot: `^(${[folder, ...below].join('|')})/` },
    })),
    {
      name: 'only-down-deletes-data',
      comment:
        'whatever else ends a testnet, or fails to start it, keeps its data; the end of a ttl is asked for in its file',
      severity: 'error',
      from: { pathNot: '^local/(take-down|supervise)\\.ts$' },
      to: { path: '^local/delete-testnet\\.ts$' },
    },
    {
      name: 'take-down-is-the-command-down',
      severity: 'error',
      from: { pathNot: ['^sdk/local/(driver|up)\\.ts$', '^test/'] },
      to: { path: '^local/take-down\\.ts$' },
    },
    {
      name: 'zx-is-not-shipped',
      comment: 'zx bundles packages without their licence texts, which the notices would need',
      severity: 'error',
      from: { path: `^(${Object.keys(layers).join('|')})/`, pathNot: tests },
      to: { path: '(^|/)node_modules/zx/' },
    },
    {
      name: 'pure-folders-do-no-io',
      comment: 'pure folders take the clock, randomness and I/O as arguments',
      severity: 'error',
      from: { path: pure, pathNot: tests },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'pure-folders-use-no-shell',
      severity: 'error',
      from: { path: '^node/(chain|gossip|sync|peers)/', pathNot: tests },
      to: {
        path: '^runtime/|^node/(stacks/|store/|validation/|production/|syncer/|peering/|observe/|[a-z-]+\\.ts$)',
      },
    },
    {
      name: 'stacks-apart',
      severity: 'error',
      from: { path: '^node/stacks/([^/]+)/' },
      to: { path: '^node/stacks/[^/]+/', pathNot: '^node/stacks/$1/' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '^(dist|node_modules)/' },
    tsPreCompilationDeps: true,
    parser: 'swc',
    // This parser is not given JSX, so these files are only listed; biome.json has the rules for their imports.
    extraExtensionsToScan: ['.tsx'],
    enhancedResolveOptions: {
      extensions: ['.ts', '.js', '.mjs', '.json'],
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
    },
  },
}
