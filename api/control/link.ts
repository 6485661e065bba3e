// The link rules: for each ordered pair of nodes, what happens to the bytes from the first to the second. Network
// faults and the permanent properties of a testnet's links both become links of this form.
import { z } from 'zod'

/** What happens to traffic in one direction between two nodes. A property that is absent changes nothing. */
export interface Link {
  /** Holds all bytes, as a dead network does; connections stay open. */
  readonly drop: boolean
  /** One-way delay, milliseconds. */
  readonly delayMs?: number
  /** Standard deviation of the delay, milliseconds. */
  readonly jitterMs?: number
  /** Correlation of one packet's jitter with the one before it, 0..1. */
  readonly correlation?: number
  /** Fraction of packets sent without the delay, 0..1: they overtake earlier ones. Needs a delay. */
  readonly reordering?: number
  /** Fraction of packets lost, 0..1. */
  readonly loss?: number
  /** Fraction of packets that arrive damaged, 0..1. */
  readonly corruption?: number
  /**
   * Bytes per second on the wire, headers included, from one node to the other. All connections between the two share
   * it. Absent means unlimited.
   */
  readonly rate?: number
}

type Value<Name extends keyof Link> = NonNullable<Link[Name]>

interface LinkProperty<T> {
  readonly schema: z.ZodType<T>
  /** The value that changes nothing: composed with any other value it gives that value. */
  readonly neutral: T
  /** Returns the value that results when two rules act on one link. The operation is commutative and associative. */
  compose(a: T, b: T): T
  /** Why only the kernel can apply the property. It is null if nodes can apply it to their own streams. */
  readonly kernelOnly: string | null
}

const milliseconds = z.number().min(0).max(60_000)
const fraction = z.number().min(0).max(1)
const sum = (a: number, b: number): number => a + b
/** The probability that at least one of two independent events happens. */
const either = (a: number, b: number): number => a + b - a * b

/** Every field that limits the rate of a link has this description. */
export const RATE_MEANING =
  'Bandwidth from one node to one other node, headers included and over all their connections. Each direction has its own limit.'

/**
 * One entry for each property of a link. The node's shaper and the net agent have tables for how they apply a property;
 * code in which a property is missing does not compile.
 */
const definitions = {
  drop: { schema: z.boolean(), neutral: false, compose: (a, b) => a || b, kernelOnly: null },
  delayMs: { schema: milliseconds, neutral: 0, compose: sum, kernelOnly: null },
  jitterMs: { schema: milliseconds, neutral: 0, compose: Math.hypot, kernelOnly: null },
  correlation: { schema: fraction, neutral: 0, compose: Math.max, kernelOnly: null },
  reordering: { schema: fraction, neutral: 0, compose: either, kernelOnly: null },
  loss: { schema: fraction, neutral: 0, compose: either, kernelOnly: null },
  corruption: {
    schema: fraction,
    neutral: 0,
    compose: either,
    kernelOnly: 'TCP retransmits corrupted packets, so a stream never arrives corrupted',
  },
  rate: { schema: z.number().min(1), neutral: Number.POSITIVE_INFINITY, compose: Math.min, kernelOnly: null },
} satisfies { [Name in keyof Link]-?: LinkProperty<Value<Name>> }
/** This is `definitions` with one type for all entries, so that code can loop over them. */
const properties: Readonly<Record<keyof Link, LinkProperty<unknown>>> = definitions

export const linkProperties = Object.keys(properties) as readonly (keyof Link)[]
/** Properties that nodes can apply to their own streams. */
export type StreamProperty = {
  [Name in keyof Link]-?: (typeof definitions)[Name]['kernelOnly'] extends null ? Name : never
}[keyof Link]

export const linkSchema = z
  .strictObject(Object.fromEntries(linkProperties.map(name => [name, properties[name].schema.optional()])))
  .extend({ drop: definitions.drop.schema.default(false) }) as unknown as z.ZodType<Link, Partial<Link>>

export const openLink: Link = { drop: false }

/** Returns the value of a property, or its neutral value if the link has none. */
export const linkValue = <Name extends keyof Link>(link: Partial<Link>, name: Name): Value<Name> =>
  (link[name] ?? properties[name].neutral) as Value<Name>

/** Returns the names of the properties that change something. */
export const givenProperties = (link: Partial<Link>): (keyof Link)[] =>
  linkProperties.filter(name => linkValue(link, name) !== properties[name].neutral)

/** Returns a link with these properties, without those that change nothing. Equal links therefore have equal fields. */
export const linkWith = (values: Partial<Link>): Link => ({
  ...openLink,
  ...Object.fromEntries(givenProperties(values).map(name => [name, values[name]])),
})

/**
 * Returns the link that results when both act at once. The operation is commutative and associative, and an open link
 * changes nothing.
 */
export function composeLinks(a: Link, b: Link): Link {
  const composed = linkProperties.map(name => [name, properties[name].compose(linkValue(a, name), linkValue(b, name))])
  return linkWith(Object.fromEntries(composed))
}

/** Returns whether the link changes nothing. */
export const isOpen = (link: Link): boolean => givenProperties(link).length === 0

/** Returns a key that is equal for links with the same effect, whatever the order of their fields. */
export const linkKey = (link: Link): string => linkProperties.map(name => linkValue(link, name)).join(' ')

export const sameLink = (a: Link, b: Link): boolean => linkKey(a) === linkKey(b)

/** Returns whether nothing passes the link at all. */
export const dropsEverything = (link: Link): boolean => link.drop || linkValue(link, 'loss') >= 1

/** Returns why the link needs the kernel, or undefined if nodes can apply all its properties to their own streams. */
export function whyKernelOnly(link: Link): string | undefined {
  const name = givenProperties(link).find(each => properties[each].kernelOnly !== null)
  return name && `${name} needs the kernel: ${properties[name].kernelOnly}`
}

/** A node as others address it. `host` names it on the wire (empty when unknown), `peerId` after the handshake. */
export interface LinkPeer {
  readonly name: string
  readonly host: string
  readonly peerId: string
  /**
   * With a port in place of `host`, the peer is a process of the rule's own node that listens at this TCP port. Only
   * the kernel can cut it off.
   */
  readonly port?: number | undefined
}

/** Peers that share one link, seen from the row's node: `out` is traffic to them, `in` traffic from them. */
export interface LinkClass {
  readonly direction: 'in' | 'out'
  readonly link: Link
  readonly peers: readonly LinkPeer[]
}

/**
 * One node's share of a link rule, also called a row. It says what happens to the traffic between that node and its
 * peers.
 */
export interface LinkRow {
  /** Rows with different ids compose; a row with the same id replaces the earlier one. */
  readonly id: string
  /** Absolute end, in milliseconds since the epoch. The node removes the row itself at that time. */
  readonly endsAt: number
  readonly classes: readonly LinkClass[]
}
