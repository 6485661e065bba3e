// Turns the plan for a node's link rules into commands for `tc -batch` on one network device. The root scheduler
// (qdisc) is HTB. Each of its classes has netem for delays, TBF for a rate, or both.
//
// Traffic that no rule steers into a class is not affected by the root (`default 0`). So after an interrupted batch, or
// without any process of Trellis, the remaining classes receive no packets once the sets' members have expired.

import type { ClassSettings } from '../nftables/steering.ts'
import type { KernelPlan } from '../plan.ts'
import { BLACKHOLE_MINOR, classId, hex, INNER_HANDLES, ROOT_HANDLE } from './tc-names.ts'

export interface Device {
  readonly name: string
  /** The size of the largest packet, in bytes. */
  readonly mtu: number
}

/** The objects of Trellis that the device already has. */
export interface Present {
  readonly root: boolean
  readonly classes: ReadonlySet<number>
  /** Handles of the schedulers inside of classes. */
  readonly handles: ReadonlySet<number>
}

export interface TcCommands {
  /** The commands to run before packets are steered into the new classes. */
  readonly add: readonly string[]
  /** The commands to run once no packets are steered into the old classes. */
  readonly remove: readonly string[]
}

/** A class needs a rate: this one is above that of any device. */
const UNLIMITED = 'rate 100gbit ceil 100gbit burst 16mb cburst 16mb quantum 60000'
/** Packets that the delay of one class may hold. */
const MAX_DELAYED_PACKETS = 100_000
/**
 * The queue of a rate limit holds this many seconds of traffic. It is short, so that it empties soon after the fault.
 */
const QUEUE_SECONDS = 0.3
const MIN_QUEUE_PACKETS = 4
const ETHERNET_BYTES = 18

/** Returns the commands that change the device from its present objects to the plan. */
export function compileTc({ name, mtu }: Device, plan: KernelPlan, present: Present): TcCommands {
  const wanted = new Map(plan.steering.map(({ minor, shape }) => [minor, shape]))
  if (wanted.size === 0 && !plan.loses) {
    return { add: [], remove: present.root ? [`qdisc del dev ${name} root`] : [] }
  }
  const has = (handle: number): boolean => present.root && present.handles.has(handle)
  const add: string[] = []
  if (!present.root) add.push(`qdisc add dev ${name} root handle ${ROOT_HANDLE}: htb default 0 direct_qlen 10000`)
  const addClass = (minor: number): void => {
    if (!present.root || !present.classes.has(minor)) {
      add.push(`class add dev ${name} parent ${ROOT_HANDLE}: classid ${classId(minor)} htb ${UNLIMITED}`)
    }
  }
  if (plan.loses) {
    addClass(BLACKHOLE_MINOR)
    if (!has(BLACKHOLE_MINOR)) {
      add.push(`qdisc add dev ${name} parent ${classId(BLACKHOLE_MINOR)} handle ${hex(BLACKHOLE_MINOR)}: blackhole`)
    }
  }
  for (const [minor, shape] of wanted) {
    addClass(minor)
    for (const { handle, parent, qdisc } of qdiscsOfClass(minor, shape, mtu)) {
      if (!has(handle)) add.push(`qdisc add dev ${name} parent ${parent} handle ${hex(handle)}: ${qdisc}`)
    }
  }
  const remove = [...present.classes]
    .filter(minor => present.root && !wanted.has(minor) && !(minor === BLACKHOLE_MINOR && plan.loses))
    .map(minor => `class del dev ${name} classid ${classId(minor)}`)
  return { add, remove }
}

interface Inside {
  readonly handle: number
  readonly parent: string
  readonly qdisc: string
}

/**
 * Returns the schedulers of a class, the outer one first. Packets are delayed before the rate limit sends them one by
 * one.
 */
function qdiscsOfClass(minor: number, shape: ClassSettings, mtu: number): Inside[] {
  const outer = { handle: minor, parent: classId(minor) }
  if (!Number.isFinite(shape.rate)) return [{ ...outer, qdisc: netem(shape, mtu) }]
  const limit = { ...outer, qdisc: tbf(shape, mtu) }
  const { rate: _, ...others } = shape
  if (Object.values(others).every(value => value === 0)) return [limit]
  return [limit, { handle: INNER_HANDLES + minor, parent: `${hex(minor)}:1`, qdisc: netem(shape, mtu) }]
}

/**
 * Returns the token bucket for a rate. Unlike the limit of a class, it splits large packets into those of the wire,
 * which devices would only do later.
 */
function tbf({ rate }: ClassSettings, mtu: number): string {
  const packet = mtu + ETHERNET_BYTES
  const burst = Math.max(2 * packet, Math.round(rate * 0.005))
  const queue = Math.max(MIN_QUEUE_PACKETS * packet, Math.round(rate * QUEUE_SECONDS))
  return `tbf rate ${Math.round(rate * 8)}bit burst ${burst} limit ${queue}`
}

function netem(shape: ClassSettings, mtu: number): string {
  const { delayMs, jitterMs, correlation, reordering, corruption, rate, ...others } = shape
  // This line stops compiling if `ClassSettings` gets a property that no scheduler applies.
  others satisfies Record<string, never>
  const delay = `delay ${microseconds(delayMs)}`
  const jitter = jitterMs > 0 ? ` ${microseconds(jitterMs)}` : ''
  const correlated = jitterMs > 0 && correlation > 0 ? ` ${percent(correlation)}` : ''
  const distribution = jitterMs > 0 ? ' distribution normal' : ''
  const reorder = reordering > 0 ? ` reorder ${percent(reordering)}` : ''
  const corrupt = corruption > 0 ? ` corrupt ${percent(corruption)}` : ''
  const limit = packetsHeld(delayMs + 4 * jitterMs, rate, mtu)
  return `netem limit ${limit} ${delay}${jitter}${correlated}${distribution}${reorder}${corrupt}`
}

const percent = (fraction: number): string => `${Number((fraction * 100).toFixed(4))}%`

/** Returns how many packets may be delayed at one time at this rate, or the maximum if there is no rate. */
function packetsHeld(delayMs: number, rate: number, mtu: number): number {
  if (!Number.isFinite(rate)) return MAX_DELAYED_PACKETS
  const packets = Math.ceil((rate * (delayMs / 1_000 + QUEUE_SECONDS)) / mtu) + MIN_QUEUE_PACKETS
  // With small packets, more of them are in flight at one time.
  return Math.min(MAX_DELAYED_PACKETS, packets * 4)
}

/** Writes microseconds with fractions, because tc accepts them; a delay above 0 is at least a nanosecond. */
const microseconds = (ms: number): string => `${Number(Math.max(ms > 0 ? 0.001 : 0, ms * 1_000).toFixed(3))}us`
