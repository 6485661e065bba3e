// The directions of dependency. Pure folders import no I/O, no clock, no randomness: those are arguments.
const ours = '^(api|foundation|clients|companion|node|operator|chaos|sim|tui|web|charts|dashboards)/'
const pure = '^(api|clients|node/(chain|gossip|sync|peers)|operator/testnet|sim/model)/'
const tests = '\\.test\\.ts$'

/** @type {import('dependency-cruiser').IConfiguration} */
module.exports = {
  forbidden: [
    { name: 'no-circular', severity: 'error', from: {}, to: { circular: true, dependencyTypesNot: ['type-only'] } },
    { name: 'not-resolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
    {
      name: 'foundation-imports-nothing-of-ours',
      severity: 'error',
      from: { path: '^foundation/' },
      to: { path: ours, pathNot: '^foundation/' },
    },
    {
      name: 'api-imports-only-the-foundation',
      severity: 'error',
      from: { path: '^api/' },
      to: { path: ours, pathNot: '^(api|foundation)/' },
    },
    {
      name: 'node-stands-alone',
      severity: 'error',
      from: { path: '^node/' },
      to: { path: '^(clients|companion|operator|chaos|tui|test)/' },
    },
    {
      name: 'clients-import-only-api-and-foundation',
      severity: 'error',
      from: { path: '^clients/' },
      to: { path: ours, pathNot: '^(api|clients|foundation)/' },
    },
    {
      name: 'companion-not-the-drivers',
      severity: 'error',
      from: { path: '^companion/' },
      to: { path: '^(operator|chaos|tui|test)/' },
    },
    {
      name: 'chaos-not-operator',
      severity: 'error',
      from: { path: '^chaos/' },
      to: { path: '^(clients|companion|operator|tui|test)/' },
    },
    {
      name: 'only-the-node-knows-its-parts',
      comment: 'others talk to a node over HTTP; the operator signs transactions and shares its log',
      severity: 'error',
      from: { path: '^(chaos|operator|tui)/', pathNot: tests },
      to: { path: '^(node|companion)/', pathNot: '^node/(chain/|observe/log\\.ts$)' },
    },
    {
      name: 'operator-not-tui',
      severity: 'error',
      from: { path: '^operator/' },
      to: { path: '^(companion|tui|test)/' },
    },
    {
      name: 'nobody-imports-the-simulator',
      comment: 'it replaces the clock of its process, so the command starts it as another one',
      severity: 'error',
      from: { pathNot: '^sim/' },
      to: { path: '^sim/', pathNot: '^sim/model/' },
    },
    {
      name: 'the-model-runs-without-the-simulator',
      severity: 'error',
      from: { path: '^sim/(model/|costs|event-queue|slow-start)' },
      to: { path: '^sim/', pathNot: '^sim/(model/|costs|event-queue|slow-start)' },
    },
    {
      name: 'nobody-imports-the-page',
      comment: 'it runs in a browser; the command serves its bundles',
      severity: 'error',
      from: { pathNot: '^web/' },
      to: { path: '^web/' },
    },
    {
      name: 'simulator-not-tui',
      severity: 'error',
      from: { path: '^sim/' },
      to: { path: '^(clients|companion|tui|test)/' },
    },
    {
      name: 'only-down-deletes-data',
      comment:
        'whatever else ends a testnet, or fails to start it, keeps its data; the end of a ttl is asked for in its file',
      severity: 'error',
      from: { pathNot: '^operator/local/(take-down|supervise)\\.ts$' },
      to: { path: '^operator/local/delete-testnet\\.ts$' },
    },
    {
      name: 'take-down-is-the-command-down',
      severity: 'error',
      from: { pathNot: '^tui/source/local\\.ts$' },
      to: { path: '^operator/local/take-down\\.ts$' },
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
        path: '^node/(stacks/|store/|http/|faults/|validation/|production/|syncer/|peering/|observe/|[a-z-]+\\.ts$)',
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
