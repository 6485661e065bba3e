// An ability is something that Trellis can do to a node or see of it. This file names the abilities, and has the one
// function that refuses what needs a missing one (ADR 3). sites.ts says which site has which ability. All other code
// asks for an ability, and never for a site.

import { z } from 'zod'

/** Each text completes "Trellis can". */
export const abilityTexts = {
  kill: 'kill a node',
  pause: 'freeze a node',
  restart: 'shut a node down and start it again',
  deletePod: 'delete the pod of a node',
  oneProcess: 'act on one process of a node',
  exec: 'run a command in a running node',
  maintenance: 'run commands in a stopped node',
  replace: 'run another build of a node',
  replaceProgram: 'give a node another program',
  replaceImage: 'give a node another image',
  replaceArgs: 'give a node other arguments',
  keepBuild: 'keep another build after the run',

  supervisor: 'act inside a node',
  wipe: 'delete the chain of a node',
  damage: 'damage the files of a node',
  powerLoss: 'drop the writes that a node did not sync',
  disk: 'slow down or fail the disk of a node',
  clock: 'change the clock of a node',
  timeJump: 'move all clocks ahead for good',
  cpu: 'limit the CPU time of a node',
  failpoint: 'hold a node at a failpoint',

  isolate: 'cut a node off from all others',
  split: 'split the nodes into separate sides',
  linkRules: 'delay, drop and count the traffic of each link',
  packets: 'act on real packets',
  userspace: 'apply link rules without the kernel',
  testnetLink: 'act on the link to another testnet',
  testnetPackets: 'act on the real packets between two testnets',

  commands: 'run your steps and checks',
  workloadFunction: 'run a workload function of the library',
  schedule: 'start runs by `schedule` or `repeat`',
  search: 'give each trial of a search a new chain',
  save: 'save and restore the data of the nodes',
  keepData: 'keep the data after `down`',
  manualRestart: 'restart a node outside an experiment',
  manualWipe: 'delete the chain of a node outside an experiment',
  determinism: 'repeat a run exactly from its seed',

  exits: 'see that a node has crashed, and why',
  starts: 'see each start of a node before its peers reach it',
  logs: 'read the logs of a node',
  threads: 'show what the threads of a node are doing',
  usage: 'measure the resources and metrics of a node',
  members: 'know all nodes and validators of the network',
} as const

export type Ability = keyof typeof abilityTexts
export const abilities = Object.keys(abilityTexts) as [Ability, ...Ability[]]

const MAX_TEXT_CHARS = 4_096

const lackSchema = z.object({
  /** The reason completes the sentence "Trellis cannot ..., because". */
  reason: z.string().max(MAX_TEXT_CHARS),
  fix: z.string().max(MAX_TEXT_CHARS),
  /** If this is present, only a fault that lasts longer than this is impossible. */
  beyondMs: z.number().min(0).optional(),
  /** With `beyondMs`, faults that stop a node again within this time count as one fault. */
  gapMs: z.number().min(0).optional(),
})
/** Says why an ability is missing, and what the user can do about that. */
export type Lack = z.infer<typeof lackSchema>

/** The abilities that a testnet or a node lacks. It has all others. */
export type Lacks = { [Name in Ability]?: Lack | undefined }

/** This schema drops unknown names, so that a record stays readable when an ability is removed. */
export const lacksSchema: z.ZodType<Lacks, Lacks> = z.object(
  Object.fromEntries(abilities.map(name => [name, lackSchema.optional()])),
)

/** Returns whether the testnet has the ability. */
export const can = ({ lacks }: { readonly lacks: Lacks }, ability: Ability): boolean => lacks[ability] === undefined

export interface SiteRefusal {
  readonly message: string
  readonly fix: string
}

/**
 * Returns why something with these needs is impossible, and an empty list if it is possible. Each reason is given once,
 * for the first need that it rules out. The caller leaves out a lack with `beyondMs` if its fault is short enough.
 */
export function refusalsOf(needs: readonly Ability[], lacks: Lacks): SiteRefusal[] {
  const byReason = new Map<string, SiteRefusal>()
  for (const ability of needs) {
    const lack = lacks[ability]
    if (!lack || byReason.has(lack.reason)) continue
    const howLong = lack.beyondMs === undefined ? '' : ' for so long'
    const message = `Trellis cannot ${abilityTexts[ability]}${howLong}, because ${lack.reason}`
    byReason.set(lack.reason, { message, fix: lack.fix })
  }
  return [...byReason.values()]
}

/** Returns the refusal as one sentence. */
export const refusalText = ({ message, fix }: SiteRefusal): string => `${message}; ${fix}`
