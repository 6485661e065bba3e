// The table of the sites at which nodes run, and of what Trellis can do and see at each (ADR 3). Every cell is
// required. testnet/experiments/abilities.ts reads the column of a testnet, and docs/reference/sites.md is generated
// from here.
// A *site* is where a node runs and who has started it, such as a process or an attached pod. An *ability* is something
// that Trellis can do to a node or see of it (abilities.ts). The table has a row for each ability.

import type { Ability, Lack } from './abilities.ts'

export const siteTexts = {
  builtIn: { title: 'Built-in node', meaning: "Trellis' own node, as processes of one machine." },
  process: { title: 'Process', meaning: 'Another client, as processes that Trellis starts on one machine.' },
  image: { title: 'Image', meaning: 'Containers that Trellis starts from an `image` on one machine.' },
  compose: { title: 'Compose', meaning: 'A private copy of your Compose project, which Trellis starts.' },
  attachedContainer: { title: 'Attached container', meaning: 'Containers that somebody else has started.' },
  url: { title: 'URL', meaning: 'Nodes that somebody else has started, and that the Testnet lists by their URLs.' },
  pod: { title: 'Pod', meaning: 'Pods that the operator starts in a cluster.' },
  attachedPod: { title: 'Attached pod', meaning: 'Pods that somebody else has started.' },
  simulator: { title: 'Simulator', meaning: "Trellis' own node in virtual time." },
} as const

export type Site = keyof typeof siteTexts
export const sites = Object.keys(siteTexts) as Site[]

/** What an ability may depend on. As far as the file does not show it, the running nodes report it. */
export const prerequisiteTexts = {
  client: 'The nodes run the client of another project, and not the built-in node.',
  Linux: 'The machine runs Linux.',
  tracer:
    'The machine runs Linux on x86-64 or arm64 and allows ptrace, and all processes of a node have one image. The built-in node changes its clock without that.',
  watch:
    'The nodes have had `chaos.watchWrites: true` from their first start on, which Trellis sets when it starts a testnet for a power loss. A Testnet that accepts the gap `durability`, or promises nothing after a crash, does not need it.',
  kernel:
    'The kernel applies the link rules. That takes network namespaces on one machine and net agents in a cluster, and a Testnet without `chaos.kernel: false`.',
  relays:
    'The nodes are built-in nodes, or connect through relays, as they do with `chaos.kernel: false` in the Testnet.',
  agents: 'The cluster has net agents, and the Testnet does not say `chaos.kernel: false`.',
  command: 'The group of the node has your command for it in `commands`.',
  shell: 'The container has `sh`.',
} as const

export type Prerequisite = keyof typeof prerequisiteTexts

/** A site has an ability always, or if all prerequisites hold, or never. */
export type SiteCell = 'yes' | { readonly needs: readonly Prerequisite[] } | Lack

const yes = 'yes' as const
/** Returns the cell of an ability that a site has only with these prerequisites. */
const given = (...needs: Prerequisite[]): SiteCell => ({ needs })
const no = (reason: string, fix: string): Lack => ({ reason, fix })

/** `started`, `attached` and `everywhere` each return the same cell for several sites. */
const started = (cell: SiteCell) => ({ builtIn: cell, process: cell, image: cell, compose: cell, pod: cell })
const attached = (cell: SiteCell) => ({ attachedContainer: cell, url: cell, attachedPod: cell })
const everywhere = (cell: SiteCell) => ({ ...started(cell), ...attached(cell), simulator: cell })

const notStarted = (fix: string): Lack => no('it did not start these nodes', fix)
const simulated = (reason: string): Lack => no(reason, 'leave out --simulated')

const unsupervised = notStarted('let Trellis start them from their program, image or Compose file')
const onlyCommands = no(
  'it reaches these nodes only through your `commands`',
  'use a plain `kill`, `restart` or `pause`, or a `partition` into separate sides, or select the nodes as `containers` or `pods`',
)
const onlyUrls = no('it knows only the URLs of these nodes', 'select them as `containers` or `pods`')
const noProcesses = simulated('simulated nodes have no processes')
const inContainers = no('the nodes are containers', 'name the `image` of the other build')
const asProcesses = no(
  'the nodes are processes',
  'name the `command` of the other build, or give the Testnet an `image`',
)
const noSockets = simulated('nothing outside a simulation can reach its nodes or follow its time')
const fromGenesis = simulated('each simulated run starts its own nodes from the genesis')
const foreignGenesis = no('others have made the keys and the genesis', 'let the nodes report their `validators`')
const directOnly = no('these nodes connect directly', 'remove `injector: userspace`')
const inRunnerPod = no('a pod of the cluster runs the experiment', 'write the workload as a program in `spec.workload`')

export const noClient = no('these are built-in nodes, which have no client', 'use a testnet of another client')
const noKernel = no(
  'built-in nodes apply link rules themselves outside a cluster',
  'use a testnet of another client, or a cluster with net agents',
)

/**
 * These rows are shared by abilities that have the same needs. Trellis can act `fromOutside` on any node that it can
 * reach, and `fromInside` only on nodes that it has started.
 */
const fromOutside = { ...everywhere(yes), url: given('command'), attachedPod: given('agents') }
const fromInside = { ...everywhere(yes), ...attached(unsupervised) }
const byTracer = { ...fromInside, ...started(given('tracer')) }
const ofProcesses = { ...fromInside, simulator: noProcesses }
const ofClients = {
  ...fromInside,
  builtIn: noClient,
  image: given('client'),
  pod: given('client'),
  simulator: no(noClient.reason, `${noClient.fix}, and leave out --simulated`),
}

export const siteTable: Readonly<Record<Ability, Readonly<Record<Site, SiteCell>>>> = {
  kill: fromOutside,
  pause: fromOutside,
  restart: fromOutside,
  deletePod: {
    ...everywhere(no('there are no pods on this machine', 'remove `how: pod`')),
    pod: yes,
    attachedPod: yes,
  },
  oneProcess: ofClients,
  exec: {
    ...started(yes),
    attachedContainer: given('shell'),
    url: no(onlyUrls.reason, 'select them as `containers`, or use a step with `run`'),
    attachedPod: no(
      'that would give the authors of experiments the secrets of these pods',
      'use a step with `run`, which reaches their API',
    ),
    simulator: noProcesses,
  },
  maintenance: ofClients,
  replace: ofProcesses,
  replaceProgram: { ...ofProcesses, image: inContainers, compose: inContainers, pod: inContainers },
  replaceImage: { ...ofProcesses, builtIn: asProcesses, process: asProcesses },
  replaceArgs: ofClients,
  keepBuild: {
    ...ofProcesses,
    pod: no('the operator restores the image', 'remove `keep`, and change the image of the Testnet'),
  },

  supervisor: fromInside,
  wipe: fromInside,
  damage: fromInside,
  powerLoss: { ...fromInside, ...started(given('tracer', 'watch')) },
  disk: byTracer,
  clock: { ...byTracer, builtIn: yes },
  timeJump: { ...byTracer, builtIn: yes },
  cpu: { ...fromInside, builtIn: given('Linux'), process: given('Linux') },
  failpoint: {
    ...ofClients,
    process: given('tracer'),
    image: given('client', 'tracer'),
    compose: given('tracer'),
    pod: given('client', 'tracer'),
  },

  isolate: fromOutside,
  split: fromOutside,
  linkRules: { ...fromOutside, url: onlyCommands },
  packets: {
    builtIn: noKernel,
    process: given('kernel'),
    image: given('client', 'kernel'),
    compose: yes,
    attachedContainer: yes,
    url: onlyCommands,
    pod: given('kernel'),
    attachedPod: given('agents'),
    simulator: no('a simulated network has none', `leave out --simulated, and ${noKernel.fix}`),
  },
  userspace: {
    ...started(given('relays')),
    ...attached(directOnly),
    builtIn: yes,
    compose: directOnly,
    simulator: yes,
  },
  testnetLink: {
    ...started(yes),
    ...attached(notStarted('use `partition`, `kill` or `pause`')),
    simulator: simulated('a simulation has only one testnet'),
  },
  testnetPackets: {
    ...everywhere(no('the testnets do not share a network', 'run both chains from one Compose file')),
    compose: yes,
  },

  commands: { ...everywhere(yes), simulator: noSockets },
  workloadFunction: { ...everywhere(yes), pod: inRunnerPod, attachedPod: inRunnerPod, simulator: noSockets },
  schedule: {
    ...everywhere(
      no('this machine has no operator', 'remove the field for a single run, or apply the experiment to a cluster'),
    ),
    pod: yes,
    attachedPod: yes,
  },
  search: { ...everywhere(yes), ...attached(notStarted('use `trellis chaos run`')) },
  save: {
    ...started(yes),
    ...attached(notStarted('use the tool that started them')),
    pod: no(
      'it does not copy data into pods or out of them',
      'take snapshots of the volumes, or run the testnet on one machine',
    ),
    simulator: fromGenesis,
  },
  keepData: {
    ...everywhere(yes),
    pod: no('a cluster deletes it with the Testnet', 'set `suspend: true` in the Testnet, which keeps its data'),
    simulator: fromGenesis,
  },
  manualRestart: {
    ...started(yes),
    ...attached(notStarted('use the tool that started them, or a fault')),
    simulator: fromGenesis,
  },
  manualWipe: {
    ...started(yes),
    ...attached(notStarted('use the tool that started them')),
    pod: no('the volume outlives the pod', 'delete the PersistentVolumeClaim of the node, and then restart it'),
    simulator: fromGenesis,
  },
  determinism: { ...everywhere(no('real processes race with each other', 'add --simulated')), simulator: yes },

  // A simulated record lists no exits. A crash there ends the simulation, which reports the error.
  exits: { ...everywhere(yes), url: onlyUrls },
  starts: fromInside,
  logs: { ...everywhere(yes), url: onlyUrls },
  threads: { ...ofClients, process: given('Linux') },
  usage: ofProcesses,
  members: { ...everywhere(yes), ...attached(foreignGenesis), compose: foreignGenesis },
}
