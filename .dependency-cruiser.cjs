// The directions of dependency (docs/architecture.md). Imports of types count like all others.
const family = 'clients/(bitcoin|cometbft|cosmos|ethereum)'
const base = ['foundation', 'api', 'clients/families/specs']
const presets = ['clients/presets', 'clients/families/(presets|with-exec)']
const world = [...base, ...presets, 'testnet', 'runtime', 'chaos']
const recorded = [...base, 'chaos/(model|journal|history)']
const judged = [...recorded, 'chaos/(faults|verdict)']
const serving = [...base, 'runtime/(config|http|observe|node-child)', 'chaos/workload/standing-load']
const reading = [...serving, 'clients/(observer|presets|generic|generator)']

/** What each folder or file may import beside itself. A file follows the last row that matches it, and needs one. */
const layers = {
  foundation: [],
  api: [...base, 'clients/spec'],
  runtime: base,
  // It knows no chain, so it gets only the parts of api/ and runtime/ that are about processes.
  'runtime/supervisor': [
    'foundation',
    'runtime/(config|host|node-child|node-process|readiness|http/(app|authorization|errors|upgrade)|observe/(events|log))',
    'api/control/(node-action|host-faults|maintenance|wipe|out-of-memory|time-jumps)',
    'api/observing/(node-exit|json-log|log-line)',
    'api/cluster/(pod-supervisor|pod-layout)',
    'api/(configs/host-folder|values/quantity|testnet/scripts)',
  ],
  node: [...base, 'runtime', 'chaos/workload/standing-load'],

  'chaos/model': base,
  'chaos/journal': [...base, 'chaos/model'],
  'chaos/history': recorded,
  'chaos/target': [...base, 'chaos/(model|journal)'],
  'chaos/faults': [...recorded, 'chaos/target/(target|processes|reason)'],
  'chaos/injector': [...recorded, 'chaos/(target|faults)', 'runtime/network'],
  'chaos/experiment': [...recorded, 'chaos/faults'],
  'chaos/progress': [...recorded, 'chaos/faults'],
  'chaos/verdict': judged,
  'chaos/workload': [...recorded, 'chaos/target/reason', 'runtime/observe'],
  'chaos/runner': [...judged, 'chaos/(target|experiment|progress|workload)'],
  'chaos/report': judged,
  'chaos/soak': [...judged, 'chaos/(experiment|report|explore/candidate)'],
  'chaos/explore': [...judged, 'chaos/(experiment|report)'],

  'clients/spec': [],
  'clients/presets': base,
  'clients/generator': base,
  'clients/setup': [...base, 'runtime/node-process', 'clients/families/recipes'],
  'clients/observer': serving,
  'clients/observer/listed': [...reading, 'runtime/node-process', 'testnet/spec', 'clients/families/readers'],
  'clients/observer/pod': [...reading, 'testnet/expand'],
  'clients/generic': [...reading, 'runtime/host'],
  'clients/checks': reading,
  [family]: reading,
  [`${family}/spec`]: ['foundation', 'clients/spec'],
  [`${family}/preset`]: [...base, 'clients/presets', `${family}/spec`],
  [`${family}/setup`]: [...base, 'clients/presets', 'clients/setup/(recipe|error)', `${family}/(spec|preset)`],
  [`${family}/dashboard`]: ['foundation', 'dashboards/source'],
  'clients/families': [...reading, family, 'clients/setup/recipe'],
  'clients/families/bridges': [...base, family, 'clients/checks'],
  'clients/families/specs': ['clients/spec', `${family}/spec`],
  'clients/families/(presets|with-exec)': [...base, 'clients/presets', `${family}/preset`],
  'clients/sidecar': [...reading, 'runtime', 'testnet', 'clients/(checks|families|setup)'],
  'clients/ethereum/execution': [...reading, 'runtime', 'testnet', 'node', 'clients/(ethereum|sidecar)'],

  testnet: [...base, ...presets, 'chaos', 'node/chain'],
  local: [
    ...world,
    'clients/setup',
    'clients/sidecar/(shared|alarms)',
    'clients/observer',
    'clients/families/(readers|programs)',
  ],
  operator: [...world, 'clients/(setup|checks|families/bridges)'],
  sim: [...base, 'testnet', 'runtime', 'node', 'chaos'],
  sdk: [...world, 'clients/(checks|families/bridges)', 'local', 'operator'],
  'sdk/init': [...world, 'clients/(checks|observer|families/(probes|studies))', 'local', 'operator', 'sdk'],
  tui: [...base, 'sdk'],
  web: [...base, 'runtime', 'node', 'chaos', 'sdk'],
  cli: [...base, ...presets, 'testnet', 'chaos', 'sdk', 'tui'],
  dashboards: [...world, 'node', 'operator', 'clients/families/dashboards'],
}
const within = paths => paths.map(path => `^${path}[/.]`)
/** These import no I/O, no clock and no randomness: those are arguments. */
const pure = within([
  'api',
  'testnet',
  'node/(chain|gossip|sync|peers)',
  'chaos/(model|history|faults|experiment|progress|verdict|soak|explore)',
  'chaos/target/(target|processes|reason)',
  'clients/(spec|presets|families|generator)',
  `${family}/(spec|preset)`,
])
const rows = Object.keys(layers)
const tests = '\\.test\\.ts$'

/** @type {import('dependency-cruiser').IConfiguration} */
module.exports = {
  forbidden: [
    { name: 'no-circular', severity: 'error', from: {}, to: { circular: true } },
    { name: 'not-resolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
    ...rows.map((row, index) => ({
      name: `layer ${row}`,
      severity: 'error',
      from: { path: within([row]), pathNot: [tests, ...within(rows.slice(index + 1))] },
      to: { dependencyTypes: ['local'], pathNot: within([row, ...layers[row]]) },
    })),
    {
      name: 'no-file-without-a-layer',
      severity: 'error',
      from: { path: '^(chaos|clients)/', pathNot: [tests, ...within(rows)] },
      to: {},
    },
    {
      name: 'no-import-without-a-layer',
      severity: 'error',
      from: {},
      to: { path: '^(chaos|clients)/', pathNot: within(rows) },
    },
    {
      name: 'families-apart',
      comment: 'only Cosmos builds on others: on CometBFT, and on Ethereum for its EVM',
      severity: 'error',
      from: { path: `^${family}/`, pathNot: [tests, '^clients/cosmos/'] },
      to: { path: `^${family}/`, pathNot: '^clients/$1/' },
    },
    {
      name: 'execution-is-its-own-program',
      severity: 'error',
      from: { pathNot: '^clients/ethereum/execution/' },
      to: { path: '^clients/ethereum/execution/' },
    },
    {
      name: 'only-down-deletes-data',
      comment:
        'whatever else ends a testnet, or fails to start it, keeps its data; the end of a ttl is asked for in its file',
      severity: 'error',
      from: { pathNot: '^local/(stop/take-down|supervisor/supervise)\\.ts$' },
      to: { path: '^local/stop/delete-testnet\\.ts$' },
    },
    {
      name: 'take-down-is-the-command-down',
      severity: 'error',
      from: { pathNot: ['^sdk/local/(driver|up)\\.ts$', '^local/stop/abandoned\\.ts$', '^test/', tests] },
      to: { path: '^local/stop/take-down\\.ts$' },
    },
    {
      name: 'zx-is-not-shipped',
      comment: 'zx bundles packages without their licence texts, which the notices would need',
      severity: 'error',
      from: { path: within(rows), pathNot: tests },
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
