// Turns the plan for a node's link rules into a script for `nft -f`, which the kernel applies completely or not at all.
// A *part* is one link in one direction of a link rule (parts.ts). For each peer, it counts the packets that it has
// matched (`met`) and that its loss has dropped (`lost`). steering.ts explains *classes* and *stages*.
//
// Rules look up addresses in maps whose members have timeouts: when no process is left to remove the rules, they match
// nothing. A member that is added again keeps its old timeout (nft(8), kernels before 6.12), so each transaction
// flushes and refills the maps.
//
// The kernel also handles the start: all nodes get their rules before the agreed second, and no process has to run at
// that second. Measured: the first packet is dropped 0.1 ms after it.
import { dropsEverything } from '../../../api/control/link.ts'
import { MIN_TIMEOUT_MS } from '../limits.ts'
import type { Part } from '../parts.ts'
import type { KernelPlan } from '../plan.ts'
import { BLACKHOLE_MINOR, classId } from '../traffic-control/tc-names.ts'

export const TABLE = 'inet trellis'

/** Named objects the kernel's table holds. */
export interface TableContent {
  readonly maps: ReadonlySet<string>
  readonly counters: ReadonlySet<string>
}
export const emptyTable: TableContent = { maps: new Set(), counters: new Set() }

export interface NftScript {
  /** Replaces the whole table, whichever objects of `existing` it has. */
  readonly full: string
  /** Replaces only the members with their timeouts, which is enough if the kernel already has this `structure`. */
  readonly members: string
  readonly structure: string
  readonly content: TableContent
}

type NumberedPart = KernelPlan['parts'][number]
type Family = (typeof families)[number]
interface Member {
  readonly family: Family
  readonly text: string
  readonly end: number
  /** The value that the map has for the address. */
  readonly value: string
}
interface MapOfAddresses {
  readonly to: 'counter' | 'classid'
  readonly name: string
  readonly family: Family
  readonly members: readonly Member[]
}

/** One `add element` command has at most this many members. */
const MEMBERS_A_COMMAND = 1_000
/** IPv6 needs these packets to find neighbours; IPv4's ARP does not pass the table. */
const NEIGHBOUR_DISCOVERY =
  'icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit, nd-neighbor-advert } return'

/**
 * Returns the scripts that bring the kernel's table to the plan.
 * @param existing the table's present objects, which are removed unless the plan needs them
 * @param now milliseconds of the monotonic clock
 */
export function compileNft(plan: KernelPlan, existing: TableContent, now: number): NftScript {
  const maps = [
    ...plan.parts.flatMap(part => [...counterMaps(part, 'met'), ...(lossy(part) ? counterMaps(part, 'lost') : [])]),
    ...stageMaps(plan),
  ]
  const counters = maps.flatMap(({ to, members }) => (to === 'counter' ? members.map(({ value }) => value) : []))
  // The counters of a peer that has left stay as long as its part.
  const parts = new Set(plan.parts.map(part => part.number))
  const kept = [...existing.counters].filter(name => parts.has(parseCounterName(name)?.part ?? 0))
  const content = { maps: new Set(maps.map(({ name }) => name)), counters: new Set([...counters, ...kept]) }
  const structure = [
    `add table ${TABLE}`,
    // This chain runs before connection tracking, which must not see dropped packets.
    `add chain ${TABLE} in { type filter hook prerouting priority raw; policy accept; }`,
    // This chain runs after address translation, because peers are matched by their address on the wire.
    `add chain ${TABLE} out { type filter hook postrouting priority filter; policy accept; }`,
    ...maps.map(
      ({ name, family, to }) =>
        `add map ${TABLE} ${name} { type ${family === 'port' ? 'inet_service' : `ipv${family}_addr`} : ${to}; flags timeout; }`,
    ),
    ...counters.map(name => `add counter ${TABLE} ${name}`),
    `flush chain ${TABLE} in`,
    `flush chain ${TABLE} out`,
    ...rules(plan, 'in').map(rule => `add rule ${TABLE} in ${rule}`),
    ...rules(plan, 'out').map(rule => `add rule ${TABLE} out ${rule}`),
  ].join('\n')
  const members = maps.flatMap(map => refillCommands(map, now)).join('\n')
  const stale = (['map', 'counter'] as const).flatMap(kind =>
    [...existing[`${kind}s`]]
      .filter(name => !content[`${kind}s`].has(name))
      .map(name => `delete ${kind} ${TABLE} ${name}`),
  )
  return { full: [structure, ...stale, members, ''].join('\n'), members: `${members}\n`, structure, content }
}

/** Removes all rules. It adds the table first, because deleting a missing table fails. */
export const REMOVE_TABLE = `add table ${TABLE}\ndelete table ${TABLE}\n`

type CounterKind = 'met' | 'lost'
/**
 * Parses the name of a counter into what it counts. A name cannot contain colons, so it has underscores in their place.
 */
export function parseCounterName(name: string): { tallied: CounterKind; part: number; address: string } | undefined {
  const [, tallied, part, address] = /^(met|lost)(\d+)_(.+)$/.exec(name) ?? []
  return address === undefined
    ? undefined
    : { tallied: tallied as CounterKind, part: Number(part), address: address.replaceAll('_', ':') }
}

const lossy = ({ link }: Part): boolean => !link.drop && (link.loss ?? 0) > 0

/** A map from each address of the part to its own counter. */
const counterMaps = ({ number, addresses, end }: NumberedPart, tallied: CounterKind): MapOfAddresses[] =>
  byFamily(
    'counter',
    `${tallied}${number}`,
    addresses.map(address => ({ ...address, end, value: `${tallied}${number}_${address.text.replaceAll(':', '_')}` })),
  )

/**
 * Returns for each stage a map from address to class: the kernel finds a packet's class at once, however many
 * there are.
 */
function stageMaps({ steering }: KernelPlan): MapOfAddresses[] {
  const stages: Member[][] = []
  for (const { minor, members } of steering)
    for (const { address, stage, end } of members.values()) {
      stages[stage] ??= []
      stages[stage].push({ ...address, end, value: classId(minor) })
    }
  return stages.flatMap((members, stage) => byFamily('classid', `s${stage}`, members))
}

const families = [4, 6, 'port'] as const

const byFamily = (to: MapOfAddresses['to'], name: string, members: readonly Member[]): MapOfAddresses[] =>
  families
    .map(family => ({ to, name: `${name}_${family}`, family, members: members.filter(m => m.family === family) }))
    .filter(map => map.members.length > 0)

function refillCommands({ name, members }: MapOfAddresses, now: number): string[] {
  const elements = members
    .filter(({ end }) => end - now >= MIN_TIMEOUT_MS)
    .map(({ text, end, value }) => `${text} timeout ${Math.floor(end - now)}ms : ${value}`)
  const lines = [`flush map ${TABLE} ${name}`]
  for (let at = 0; at < elements.length; at += MEMBERS_A_COMMAND) {
    lines.push(`add element ${TABLE} ${name} { ${elements.slice(at, at + MEMBERS_A_COMMAND).join(', ')} }`)
  }
  return lines
}

/**
 * Returns the rules of one direction, in this order:
 * 1. The parts that block everything count the packet. All of them do so before any drops it, so that each of several
 * overlapping parts shows that it is in force.
 * 2. Those parts drop it.
 * 3. The parts with a loss count it and may lose it, one after the other, which gives 1-(1-a)(1-b).
 * 4. The parts with delays and rates count it.
 * 5. An outgoing packet is assigned to its class.
 */
function rules(plan: KernelPlan, direction: 'in' | 'out'): string[] {
  const own = plan.parts.filter(part => part.direction === direction)
  if (own.length === 0) return []
  const end = direction === 'in' ? 'saddr' : 'daddr'
  const address = (family: Family): string =>
    family === 'port' ? `tcp ${direction === 'in' ? 'sport' : 'dport'}` : `${family === 4 ? 'ip' : 'ip6'} ${end}`
  /** The processes of a node talk over loopback, whichever of its addresses they use. */
  const device = (family: Family): string => (family === 'port' ? `${direction === 'in' ? 'iif' : 'oif'} lo ` : '')
  /** Rules that count packets by peer. */
  const counting = (part: NumberedPart, tallied: CounterKind, condition: string, then: string): string[] =>
    counterMaps(part, tallied).map(
      ({ family, name }) =>
        `${device(family)}${startCondition(part)}${condition}counter name ${address(family)} map @${name} ${then}`,
    )
  const count = (part: NumberedPart): string[] => counting(part, 'met', '', `comment "${comment(part)}"`)
  const lossOf = (part: NumberedPart): string[] => counting(part, 'lost', chance(part), lose[direction])
  const dropOf = (part: NumberedPart): string[] =>
    counterMaps(part, 'met').map(
      ({ family, name }) => `${device(family)}${address(family)} @${name} ${startCondition(part)}drop`,
    )
  const blocking = own.filter(({ link }) => dropsEverything(link))
  const passing = own.filter(({ link }) => !dropsEverything(link))
  return [
    NEIGHBOUR_DISCOVERY,
    ...blocking.flatMap(count),
    ...blocking.flatMap(part => (part.link.drop ? dropOf(part) : lossOf(part))),
    ...passing.filter(lossy).flatMap(part => [...count(part), ...lossOf(part)]),
    ...passing.filter(part => !lossy(part)).flatMap(count),
    ...(direction === 'out'
      ? stageMaps(plan).map(({ family, name }) => `meta priority set ${address(family)} map @${name} return`)
      : []),
  ]
}

/** Returns the condition that keeps a part from acting before its start. nft reads whole seconds since the epoch. */
const startCondition = ({ startsAt }: Part): string =>
  startsAt === undefined ? '' : `meta time >= ${Math.ceil(startsAt / 1_000)} `

/**
 * A rule that drops an outgoing packet reports that to the sender's TCP, which then keeps the packet instead of
 * treating it as lost. A class with a blackhole scheduler drops packets silently, as a network does.
 */
const lose = { in: 'drop', out: `meta priority set ${classId(BLACKHOLE_MINOR)} return` }

const CHANCES = 1_000_000
/** Returns the condition for a loss. A total loss has none, because nft refuses a comparison that is always true. */
const chance = ({ link }: Part): string => {
  const lost = Math.max(1, Math.round((link.loss ?? 0) * CHANCES))
  return lost < CHANCES ? `numgen random mod ${CHANCES} < ${lost} ` : ''
}

/** Comment for people who list the table; nft allows 128 bytes. */
const comment = ({ experiment, rowId }: Part): string =>
  `${experiment}/${rowId}`.replaceAll(/[^A-Za-z0-9._/-]/g, '_').slice(0, 120)
