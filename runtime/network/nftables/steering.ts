// Assigns outgoing packets to the classes of the kernel's packet scheduler (`tc`), which delay and limit them.
// A *part* is one link in one direction of a link rule (parts.ts).
//
// A packet can be in one class only, so the overlapping parts of an address are composed into one link.
// Parts end at different times without any process running, so an address has a class for each *stage*: one for all
// its parts until the first of them ends, one for the others until the second ends, and so on.
// The first stage that has not ended applies.
//
// Addresses with equal links share a class, except with a rate, which belongs to a single node.
import {
  composeLinks,
  givenProperties,
  type Link,
  linkProperties,
  linkValue,
  openLink,
} from '../../../api/control/link.ts'
import type { Part, PeerIpAddress } from '../parts.ts'

/** How the kernel applies each property of a link: by nft rules or by a class of the scheduler. */
const mechanisms = {
  drop: 'rule',
  delayMs: 'class',
  jitterMs: 'class',
  correlation: 'class',
  reordering: 'class',
  loss: 'rule',
  corruption: 'class',
  rate: 'class',
} as const satisfies Record<keyof Link, 'rule' | 'class'>
type Shaping = { [Name in keyof Link]-?: (typeof mechanisms)[Name] extends 'class' ? Name : never }[keyof Link]
const shaping = linkProperties.filter((name): name is Shaping => mechanisms[name] === 'class')

/** The properties of a link that a class of the scheduler applies; neutral values change nothing. */
export type ClassSettings = Required<Pick<Link, Shaping>>

export interface Steering {
  readonly key: string
  readonly shape: ClassSettings
  /** The members of the class, by the text of their addresses. */
  readonly members: ReadonlyMap<string, Member>
}

interface Member {
  readonly address: PeerIpAddress
  /** The index of its stage, from 0. */
  readonly stage: number
  /** When it leaves the class. */
  readonly end: number
}

/** Returns whether the link needs a class of the scheduler. */
export const needsShaping = (link: Link): boolean => givenProperties(link).some(name => mechanisms[name] === 'class')

/** Returns whether the link needs nft rules. Unlike classes, those can have a start time. */
export const hasRules = (link: Link): boolean => givenProperties(link).some(name => mechanisms[name] === 'rule')

/** Returns the classes into which outgoing traffic is steered. */
export function steer(parts: readonly Part[]): Steering[] {
  const shaping = parts.filter(({ direction, link }) => direction === 'out' && needsShaping(link))
  const byAddress = new Map<string, { address: PeerIpAddress; parts: Part[] }>()
  for (const part of shaping) {
    for (const address of part.addresses) {
      const entry = byAddress.get(address.text)
      if (entry) entry.parts.push(part)
      else byAddress.set(address.text, { address, parts: [part] })
    }
  }
  const stagesOf = memo(stages)
  const classes = new Map<string, Steering & { members: Map<string, Member> }>()
  for (const { address, parts: own } of byAddress.values()) {
    for (const [stage, { shape, key: does, end }] of stagesOf(own).entries()) {
      const key = Number.isFinite(shape.rate) ? `${does} ${address.peer}` : does
      const steering = classes.get(key) ?? { key, shape, members: new Map() }
      classes.set(key, steering)
      steering.members.set(address.text, { address, stage, end })
    }
  }
  return [...classes.values()]
}

interface Stage {
  readonly key: string
  readonly shape: ClassSettings
  readonly end: number
}

/** Returns the stages of an address: its settings until each end of a part. Ends that change nothing are left out. */
function stages(parts: readonly Part[]): Stage[] {
  const ends = [...new Set(parts.map(({ end }) => end))].sort((a, b) => a - b)
  const all = ends.map(end => {
    const left = parts.filter(part => part.end >= end)
    const shape = shapeOf(left.reduce<Link>((link, part) => composeLinks(link, part.link), openLink))
    return { shape, key: Object.values(shape).join(' '), end }
  })
  return all.filter(({ key }, index) => key !== all[index + 1]?.key)
}

const shapeOf = (link: Link): ClassSettings =>
  Object.fromEntries(shaping.map(name => [name, rounded(linkValue(link, name))])) as ClassSettings

/** Values composed in another order may differ in the last bit; the kernel uses nanoseconds and millionths. */
const rounded = (value: number): number => Math.round(value * 1e6) / 1e6

/** Caches results, because a thousand addresses have only a few different lists of parts. */
function memo(compute: (parts: readonly Part[]) => Stage[]): (parts: readonly Part[]) => Stage[] {
  const known = new Map<string, Stage[]>()
  return parts => {
    const key = parts.map(({ key }) => key).join('\n')
    const found = known.get(key) ?? compute(parts)
    known.set(key, found)
    return found
  }
}
