// Finds the site at which a testnet runs, and the abilities that Trellis lacks there, as far as the Testnet's file
// shows them. A *site* is a way to run nodes, such as processes, containers or pods. An *ability* is something that
// Trellis can do to them, such as `kill`. A `Lack` says why an ability is missing, and gives the fix. The code is pure.

import { type Ability, abilities, type Lack, type Lacks } from '../../api/abilities.ts'
import type { FreezeLimit } from '../../api/cluster/pod-members.ts'
import { noClient, type Prerequisite, type Site, type SiteCell, siteTable } from '../../api/sites.ts'
import {
  cutsOneLink,
  type FaultCommand,
  hasListedNodes,
  type NodeCommands,
  undoCommands,
} from '../../api/testnet/attached.ts'
import { runsClients, type Testnet } from '../../api/testnet/testnet.ts'
import { namesImages } from '../containers/images.ts'

type Spec = Testnet['spec']

/** Where the user has chosen to run a testnet. Each has a driver in sdk/. */
export type WorldName = 'local' | 'cluster' | 'simulated'

/** Returns the site at which the nodes run in this world. */
export function siteOf(spec: Spec, world: WorldName): Site {
  if (world === 'simulated') return 'simulator'
  if (spec.groups.some(({ pods }) => pods)) return 'attachedPod'
  if (world === 'cluster') return 'pod'
  if (spec.compose) return 'compose'
  if (spec.groups.some(({ containers }) => containers)) return 'attachedContainer'
  if (hasListedNodes(spec)) return 'url'
  if (namesImages(spec)) return 'image'
  return runsClients(spec) ? 'process' : 'builtIn'
}

const optedOut = ({ chaos }: Spec): Lack | false =>
  chaos?.kernel === false && {
    reason: 'the Testnet says `chaos.kernel: false`',
    fix: 'remove that line, and create the testnet again',
  }

/** Each function returns the lack if the file shows that the prerequisite does not hold. */
const unmet: Readonly<Record<Prerequisite, ((spec: Spec, site: Site) => Lack | false) | 'known by each node'>> = {
  client: spec => !runsClients(spec) && noClient,
  kernel: optedOut,
  agents: optedOut,
  // Only for containers does the file show that there are no relays. For processes and pods, that depends on whether
  // their machines allow direct connections.
  relays: (spec, site) =>
    site === 'image' &&
    runsClients(spec) &&
    !optedOut(spec) && {
      reason: 'these nodes connect directly',
      fix: 'remove `injector: userspace`, or create the testnet with `chaos: { kernel: false }`',
    },
  shell: 'known by each node',
  Linux: 'known by each node',
  tracer: 'known by each node',
  watch: 'known by each node',
  command: 'known by each node',
}

/** Returns why the ability in this cell of the site table is missing, or undefined if the file shows no reason. */
function lackIn(cell: SiteCell, spec: Spec, site: Site): Lack | undefined {
  if (cell === 'yes') return undefined
  if ('reason' in cell) return cell
  const tests = cell.needs.map(prerequisite => unmet[prerequisite])
  return tests.map(test => typeof test === 'function' && test(spec, site)).find(lack => lack !== false)
}

/** Returns the abilities that all nodes of the testnet lack in this world, as far as its file shows. */
export function lacksOf({ spec }: Pick<Testnet, 'spec'>, world: WorldName): Lacks {
  const site = siteOf(spec, world)
  const lacks: Lacks = {}
  for (const ability of abilities) {
    const lack = lackIn(siteTable[ability][site], spec, site)
    if (lack) lacks[ability] = lack
  }
  return lacks
}

/** Returns all abilities that need the prerequisite at this site, each with `lack` as the reason why it is missing. */
export function lacksWithout(prerequisite: Prerequisite, site: Site, lack: Lack): Lacks {
  const dependent = abilities.filter(ability => {
    const cell = siteTable[ability][site]
    return cell !== 'yes' && 'needs' in cell && cell.needs.includes(prerequisite)
  })
  return Object.fromEntries(dependent.map(ability => [ability, lack]))
}

/** Returns whether the testnet has the ability in this world, as far as its file shows. */
export const canAt = (testnet: Pick<Testnet, 'spec'>, ability: Ability, world: WorldName = 'local'): boolean =>
  lacksOf(testnet, world)[ability] === undefined

/** Returns what a node that is listed by its URL lacks, because its group has no command for it. */
export function lacksOfCommands(group: string, commands: NodeCommands): Lacks {
  const missing = (command: FaultCommand, how = ''): Lack => ({
    reason: `the group ${group} has no command for that`,
    fix: `write \`commands.${command}\` and \`commands.${undoCommands[command]}\` in it${how} (docs/guides/attach.md)`,
  })
  const onlyIsolates = {
    reason: `\`commands.cut\` of the group ${group} can only isolate single nodes`,
    fix: 'use `{other.name}` in it, or isolate each node alone',
  }
  return {
    ...(!commands.kill && { kill: missing('kill') }),
    ...(!commands.pause && { pause: missing('pause') }),
    ...(!commands.stop && { restart: missing('stop') }),
    ...(!cutsOneLink(commands) && { split: onlyIsolates }),
    ...(!commands.cut && {
      isolate: missing('cut'),
      split: missing('cut', ', with `{other.name}` for the other end of a link'),
    }),
  }
}

/** Returns the world that the flags of a command or the options of the library choose. */
export function chosenWorld({ cluster, simulated }: Partial<Record<'cluster' | 'simulated', unknown>>): WorldName {
  if (simulated) return 'simulated'
  return cluster ? 'cluster' : 'local'
}

/**
 * Returns a lack that limits how long `kill` and `pause` may last on an attached pod. After `maxSeconds`, the pod's
 * liveness probe could restart it. The limit applies to a kill too, because Trellis freezes such a pod until the fault
 * ends (ADR 28).
 */
export function lacksOfProbe(node: string, { maxSeconds, gapSeconds }: FreezeLimit): Lacks {
  const raise = "raise the probe's `failureThreshold`"
  const shorten = `give the fault a \`duration\` of at most ${maxSeconds}s`
  const separate = `leave ${gapSeconds} s between two freezes of a node`
  const lack = {
    reason: `the fault freezes ${node}, and its liveness probe can end a freeze after ${maxSeconds} s`,
    fix: maxSeconds > 0 ? `${shorten} and ${separate}, or ${raise}` : raise,
    beyondMs: maxSeconds * 1_000,
    gapMs: gapSeconds * 1_000,
  }
  return { kill: lack, pause: lack }
}
