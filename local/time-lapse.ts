// A testnet in a time lapse. Its nodes and the runner count in the chain's time, and the supervisor and the kernel in true time.

import { isAttached } from '../api/attached.ts'
import { type Link, linkValue, linkWith } from '../api/link.ts'
import { runsClients, type Testnet } from '../api/testnet.ts'
import type { ChaosTarget, Lifecycle } from '../chaos/target/target.ts'
import { type TimeLapse, toChainTime, toTrueTime } from '../foundation/time-lapse.ts'
import { usesEngine } from '../testnet/images.ts'
import { LocalError } from './errors.ts'
import { limitsOf } from './limits.ts'
import { unsupportedHere } from './program.ts'

/** @throws LocalError when the testnet cannot run in a time lapse on this machine */
export function checkTimeLapse(testnet: Testnet): void {
  const { metadata, spec } = testnet
  const refuse = (why: string, fix = 'run it without one'): never => {
    throw new LocalError('refused', `${metadata.name} cannot run in a time lapse: ${why}`, fix)
  }
  if (!runsClients(spec)) refuse('that is for the clients of other projects', 'use --simulated')
  if (spec.compose) refuse('it runs a Compose project')
  if (isAttached(spec)) refuse('Trellis did not start its nodes')
  if (usesEngine(spec)) refuse('its nodes are containers')
  if (spec.chain.execution) refuse("its consensus is Trellis' own node")
  if (spec.services?.length) refuse('it has services')
  const limited = spec.groups.find(({ name }) => limitsOf(testnet, name)?.cpu)
  if (limited) refuse(`the group ${limited.name} has \`resources.limits.cpu\``)
  const problem = unsupportedHere(spec).clock
  if (problem) refuse(problem.replace('this fault', 'that'))
}

/** Returns what the kernel must do so that the nodes see this link. */
export const trueLink = (link: Link, factor: number): Link =>
  linkWith({
    ...link,
    delayMs: linkValue(link, 'delayMs') / factor,
    jitterMs: linkValue(link, 'jitterMs') / factor,
    rate: linkValue(link, 'rate') * factor,
  })

/** Returns the target for a runner that counts in the chain's time. */
export function inTimeLapse(target: ChaosTarget, timeLapse: TimeLapse): ChaosTarget {
  const { links, lifecycle, exits } = target
  const put: typeof links.put = (node, { id, endsAt, classes }, options) => {
    const faster = classes.map(each => ({ ...each, link: trueLink(each.link, timeLapse.factor) }))
    return links.put(node, { id, endsAt: toTrueTime(timeLapse, endsAt), classes: faster }, options)
  }
  const end: typeof links.end = (node, id, { liftedAt, ...options }) =>
    links.end(node, id, { ...options, ...(liftedAt && { liftedAt: toTrueTime(timeLapse, liftedAt) }) })
  return {
    ...target,
    timeLapse,
    // Relays are a part of the sidecars, which are in the time lapse themselves.
    links: target.fidelity === 'kernel' ? { ...links, put, end } : links,
    lifecycle: lifecycle && withTrueEnds(lifecycle, timeLapse),
    exits: exits && (() => exits().map(exit => ({ ...exit, at: toChainTime(timeLapse, exit.at) }))),
  }
}

const withTrueEnds = (lifecycle: Lifecycle, lapse: TimeLapse): Lifecycle => ({
  ...lifecycle,
  kill: (node, options) => lifecycle.kill(node, { ...options, until: toTrueTime(lapse, options.until) }),
  pause: (node, until, signal) => lifecycle.pause(node, toTrueTime(lapse, until), signal),
  restart: (node, signal, build) =>
    lifecycle.restart(node, signal, build && { ...build, until: toTrueTime(lapse, build.until) }),
})
