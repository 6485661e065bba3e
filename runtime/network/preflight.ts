// Finds out which *primitives* this kernel has: the features that network faults need, such as netem. It tries each
// one, because a list of modules would show neither permissions nor built-in features. nft scripts run in check mode,
// and schedulers are tried on a separate pair of devices that are never up.
import { givenProperties, type Link } from '../../api/control/link.ts'
import { KernelRefused, type RunTool, toolsIn } from './kernel.ts'
import { needsShaping } from './nftables/steering.ts'

export const primitiveNames = [
  'timed-sets',
  'numgen',
  'priority',
  'htb',
  'blackhole',
  'tbf',
  'netem',
  'netem-jitter',
] as const
export type PrimitiveName = (typeof primitiveNames)[number]

export interface Primitive {
  readonly name: PrimitiveName
  readonly present: boolean
  /** The error of the kernel or its tool when the trial failed. */
  readonly reason?: string
}

const TABLE = 'inet trellis_preflight'
const CHAIN = `add table ${TABLE}\nadd chain ${TABLE} out { type filter hook postrouting priority filter; }\n`
const nftTrials: Partial<Record<PrimitiveName, string>> = {
  'timed-sets': [4, 6]
    .map(family => {
      const member = family === 4 ? '192.0.2.1' : '2001:db8::1'
      return [
        `add counter ${TABLE} c${family}`,
        `add map ${TABLE} m${family} { type ipv${family}_addr : counter; flags timeout; }`,
        `add element ${TABLE} m${family} { ${member} timeout 1s : c${family} }`,
        `add rule ${TABLE} out counter name ${family === 4 ? 'ip' : 'ip6'} daddr map @m${family} drop\n`,
      ].join('\n')
    })
    .join(''),
  numgen: `add rule ${TABLE} out numgen random mod 1000000 < 1 drop\n`,
  priority: [
    `add map ${TABLE} classes { type ipv4_addr : classid; flags timeout; }`,
    `add rule ${TABLE} out meta priority set ip daddr map @classes\n`,
  ].join('\n'),
}

const devices = ['trellis-try0', 'trellis-try1'] as const
const IN_CLASS = `dev ${devices[0]} parent 1:1`
const tcTrials: Partial<Record<PrimitiveName, string>> = {
  htb: `qdisc add dev ${devices[0]} root handle 1: htb default 0\nclass add dev ${devices[0]} parent 1: classid 1:1 htb rate 1gbit\n`,
  blackhole: `qdisc replace ${IN_CLASS} blackhole\n`,
  tbf: `qdisc replace ${IN_CLASS} tbf rate 1mbit burst 10000 limit 10000\n`,
  netem: `qdisc replace ${IN_CLASS} netem delay 1ms reorder 1% corrupt 1%\n`,
  'netem-jitter': `qdisc replace ${IN_CLASS} netem delay 1ms 1ms 25% distribution normal\n`,
}

/**
 * Tries every primitive; takes some tens of milliseconds. Never throws: a primitive that cannot be tried counts
 * as missing.
 */
export async function tryPrimitives(run: RunTool = toolsIn()): Promise<Primitive[]> {
  const results = new Map<PrimitiveName, Primitive>()
  const attempt = async (name: PrimitiveName, trial: () => Promise<unknown>): Promise<void> => {
    const result = await trial().then(
      () => ({ name, present: true }),
      error => ({ name, present: false, reason: reasonOf(error) }),
    )
    results.set(name, result)
  }
  for (const [name, script] of Object.entries(nftTrials)) {
    await attempt(name as PrimitiveName, () => run('nft', ['-c', '-f', '-'], CHAIN + script))
  }
  await removeDevices(run)
  const made = run('ip', ['link', 'add', devices[0], 'type', 'veth', 'peer', 'name', devices[1]])
  for (const [name, batch] of Object.entries(tcTrials)) {
    await attempt(name as PrimitiveName, () => made.then(() => run('tc', ['-batch', '-'], batch)))
  }
  await removeDevices(run)
  return primitiveNames.flatMap(name => results.get(name) ?? [])
}

export const isNetem = ({ name }: Primitive): boolean => name.startsWith('netem')

/** Counts netem as present, where a delay line does the same (delay-line.ts). */
export const withDelayLine = (primitives: readonly Primitive[]): Primitive[] =>
  primitives.map(primitive => (isNetem(primitive) ? { ...primitive, present: true } : primitive))

/**
 * Removes the trial devices. It also runs before a preflight, because one that was killed leaves its devices behind.
 */
const removeDevices = (run: RunTool): Promise<unknown> => run('ip', ['link', 'del', devices[0]]).catch(() => {})

const reasonOf = (error: unknown): string =>
  error instanceof KernelRefused ? error.message.replaceAll(/\s*\n\s*/g, '; ') : String(error)

/** The primitives that each property of a link needs, besides the rules and classes that all of them need. */
const own: Record<keyof Link, readonly PrimitiveName[]> = {
  drop: [],
  delayMs: ['netem'],
  jitterMs: ['netem', 'netem-jitter'],
  correlation: ['netem'],
  reordering: ['netem'],
  loss: ['numgen'],
  corruption: ['netem'],
  rate: ['tbf'],
}

/** Returns the primitives that a link in this direction needs. */
export function primitivesFor(link: Link, direction: 'in' | 'out'): PrimitiveName[] {
  const { drop, loss = 0 } = link
  const needed = new Set<PrimitiveName>(['timed-sets'])
  // A drop makes a loss irrelevant.
  const given = givenProperties(link).filter(property => !(drop && property === 'loss'))
  for (const name of given.flatMap(property => own[property])) needed.add(name)
  if (direction === 'out' && needsShaping(link)) needed.add('priority').add('htb')
  if (direction === 'out' && loss > 0 && !drop) needed.add('priority').add('htb').add('blackhole')
  return primitiveNames.filter(name => needed.has(name))
}

/** Returns the primitives that the link needs and this kernel lacks. */
export function missingFor(link: Link, direction: 'in' | 'out', primitives: readonly Primitive[]): Primitive[] {
  const needed = primitivesFor(link, direction)
  return primitives.filter(({ name, present }) => !present && needed.includes(name))
}
