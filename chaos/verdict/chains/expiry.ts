// Judges the expiry of a light client. A light client expires when it gets no header for its whole trusting period.
// That is by design if a fault left the relayer no chance to send one. A *route* is one direction of a bridge, and its
// *connectors* are the relayers and the nodes that they use.

import { aheadMsAt, type TimeJumps, trueTimeOf } from '../../../api/control/time-jumps.ts'
import type { BridgeState } from '../../../api/testnet/bridge.ts'
import { required } from '../../../foundation/required.ts'
import { age, span } from '../../../foundation/text/format.ts'
import { testnetLinkOf } from '../../faults/network/link.ts'
import { chainTimeAt } from '../../history/chain/chain-time.ts'
import { EXPIRY_SHARE } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { partsInside, totalMs, unionOf } from '../../history/spans.ts'
import type { RouteRecord } from '../../journal/record.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { servicesOf } from '../../model/select.ts'
import { keepsNodesDown } from '../../model/traits.ts'
import { type Answer, doubts, fails, passes, unlessExcused } from '../answer.ts'

type Ends = Pick<RouteRecord, 'from' | 'to'>
/** A time in which the relayer could not send a header, with the reason in words. */
type Obstacle = TimeSpan & { readonly text: string }

/**
 * Returns the connectors of a route as `TESTNET/NAME`. They are each service that uses both chains, everything that
 * such a service uses, and whatever one chain uses of the other.
 */
export function connectorsOf({ from, to }: Ends, all: readonly RunHistory[]): Set<string> {
  const names = all.flatMap(({ record: { testnet } }) =>
    [...Map.groupBy(testnet.uses ?? [], ({ by }) => by)].flatMap(([by, uses]) => {
      if (!new Set([testnet.name, ...uses.map(use => use.testnet)]).isSupersetOf(new Set([from, to]))) return []
      const local = servicesOf(testnet.nodes).flatMap(service => (service.name === by ? [by, ...service.uses] : []))
      return [...local.map(name => `${testnet.name}/${name}`), ...uses.map(use => `${use.testnet}/${use.name}`)]
    }),
  )
  return new Set(names)
}

/**
 * Returns the histories of both ends and of each testnet that has a connector, with the services among its connectors.
 */
export function testnetsOnRoute(route: Ends, all: readonly RunHistory[]) {
  const connectors = connectorsOf(route, all)
  return all.flatMap(history => {
    const { name: testnet, nodes } = history.record.testnet
    const services = servicesOf(nodes).flatMap(({ name }) => (connectors.has(`${testnet}/${name}`) ? name : []))
    return services[0] || [route.from, route.to].includes(testnet) ? { history, services } : []
  })
}

/**
 * Returns the answer on an expired light client. It passes if a halt, a fault or a jump of the clocks explains the
 * expiry. It is a doubt if a fault may have been the cause, and otherwise a failure.
 */
export function explainExpiry(
  client: NonNullable<BridgeState['expired']>[number],
  route: Ends,
  all: readonly RunHistory[],
): Answer {
  const ends = all.filter(({ record }) => [route.from, route.to].includes(record.testnet.name))
  const connectors = connectorsOf(route, all)
  // True if a connector on the testnet `from` uses the testnet `to`, so that a fault on that link can hinder it.
  const relaysTo = (from: string, to: string): boolean =>
    all.some(
      ({ record: { testnet } }) =>
        testnet.name === from && testnet.uses?.some(use => use.testnet === to && connectors.has(`${from}/${use.by}`)),
    )
  // These faults may have hindered the relayer. `blocks` marks those that have certainly stopped it.
  const faults = all.flatMap(({ windows, record: { testnet } }) =>
    windows.flatMap(({ from, gone: to, record, compiled }) => {
      const link = testnetLinkOf(compiled)
      const { traits, outage } = compiled
      const isOnRoute = link
        ? relaysTo(testnet.name, link.to) || relaysTo(link.to, testnet.name)
        : record.targets.some(name => connectors.has(`${testnet.name}/${name}`))
      const blocks = link ? !link.delayMs : outage === 'throughout' || keepsNodesDown(traits)
      // A relayer may get through these, as on the larger side of a partition or when few packets are lost.
      const mayBlock = traits.splitsNetwork || traits.impairs === 'work' || traits.link?.loss
      const text = `the fault ${record.fault} hindered its relayer`
      return isOnRoute && (blocks || mayBlock) ? { from, to, text, blocks } : []
    }),
  )
  const blocking = faults.filter(({ blocks }) => blocks)
  const timeJumps = all[0]?.record.timeJumps ?? []
  const trusted = trustedSpan(client, timeJumps)
  // The trusting period counts the chain's time, in which a jump is a wait that no relayer can shorten.
  const jumps = timeJumps.map(({ at, byMs }) => {
    const to = at + aheadMsAt(timeJumps, at)
    return { from: to - byMs, to, text: `the clocks jumped ${age(byMs)} ahead` }
  })
  const inChainTime = (times: readonly Obstacle[]): Obstacle[] =>
    times.map(({ from, to, text }) => ({
      from: chainTimeAt({ timeJumps }, from),
      to: chainTimeAt({ timeJumps }, to),
      text,
    }))
  /**
   * Returns the first of these obstacles, which are in chain time, if together they cover `EXPIRY_SHARE` of the
   * trusting period. A relayer may leave the client alone for the rest of that period, so this much can let it expire.
   */
  const firstIfEnough = (times: readonly Obstacle[]): Obstacle | undefined => {
    const parts = partsInside(times, client)
    return totalMs(unionOf(parts)) >= EXPIRY_SHARE * (client.to - client.from) ? parts[0] : undefined
  }
  // The expiry is explained by the jumps alone, by one long halt, or by the blocking faults together with the jumps.
  // Halts are not added up, because `standstills` also lists every ordinary wait for a block.
  const cause =
    firstIfEnough(jumps) ??
    inChainTime(ends.flatMap(standstills)).find(halt => firstIfEnough([halt])) ??
    firstIfEnough([...inChainTime(blocking), ...jumps])
  const text = `the light client ${client.id} on ${client.testnet} expired`
  if (cause) return passes(`${text} because ${cause.text}`)
  const possible = firstIfEnough([...inChainTime(faults), ...jumps])
  if (possible) return doubts('missing-data', `${text}, perhaps because ${possible.text}`)
  const failure = fails('promise', {
    text: `${text}: its relayer sent it no header for ${span(client.to - client.from)}, although no halt or fault was long enough to explain that`,
    at: trusted.to,
    arose: trusted,
  })
  return testnetsOnRoute(route, all).reduce((answer, { history }) => unlessExcused(history, answer), failure)
}

/** Returns the true times between which a light client trusted its last header. */
export function trustedSpan({ from, to }: TimeSpan, jumps: TimeJumps): TimeSpan {
  return { from: trueTimeOf(jumps, from), to: trueTimeOf(jumps, to) }
}

/** Returns the times from one new height of a chain to the next. */
function standstills({ rounds, windows, record }: RunHistory): Obstacle[] {
  const steps: { readonly at: number; readonly height: number }[] = []
  for (const round of rounds)
    if (highestHead(round) > (steps.at(-1)?.height ?? 0)) steps.push({ at: round.at, height: highestHead(round) })
  return steps.slice(1).map(({ at: to }, before) => {
    const from = required(steps[before], 'step', before).at
    const fault = partsInside(windows, { from, to }).find(({ compiled }) => !compiled.fault.elsewhere)?.record.fault
    return {
      from,
      to,
      text: `${record.testnet.name} stood still for ${span(to - from)}${fault ? ` (fault ${fault})` : ''}`,
    }
  })
}
