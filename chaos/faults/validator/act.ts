// Runs the fault `validator`. It asks the chain to let each target join, leave, change its weight or return from jail,
// and waits until the chain's validator set shows all these changes.

import { pause } from '../../../foundation/async/pause.ts'
import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { POLL_MS } from '../../history/constants.ts'
import { type CompiledFault, endOf } from '../../model/network/link-rules.ts'
import type { FaultRun, LiveTestnet } from '../fault-run.ts'
import { askedWeight, changeWithinMs, type ValidatorAction } from './action.ts'
import { shownChanges } from './effect.ts'
import { isLostInCrash } from './lost.ts'
import { changeVerbs } from './refusals.ts'
import { type Sending, sendChange } from './send.ts'

type Change = CompiledFault<ValidatorAction>

/**
 * For each run, these nodes have a change in progress. A node never has two at a time, because their order would be
 * unknown.
 */
const changing = new WeakMap<LiveTestnet, Set<string>>()

/** Runs the fault to its end. A change that the set does not show in time is reported as a failure of its node. */
export async function runChange(compiled: Change, run: FaultRun): Promise<void> {
  const { net, signal, now, report } = run
  const { targets, fault } = compiled
  const withinMs = changeWithinMs(fault.action, net.testnet, endOf(net.compiled))
  const deadline = now() + withinMs
  report({ plannedEnd: deadline })
  const busy = changing.getOrInsert(net, new Set())
  const isBusy = (): boolean => targets.some(node => busy.has(node))
  // An `unjail` first waits until its targets are out of the set, because a chain may jail a validator long after its
  // absence.
  const awaitsJail = (): boolean => fault.action.change === 'unjail' && Boolean(whyNotNow(compiled, net))
  if (awaitsJail()) {
    const jailing = net.sampler.until(() => !awaitsJail() || undefined, deadline, signal)
    await net.showWait(`the chain to jail ${listed(targets, 3)}, to begin ${fault.name}`, deadline, jailing)
  }
  while ((isBusy() || awaitsJail()) && now() < deadline && !signal.aborted) await pause(POLL_MS / 2, signal)
  const why = isBusy() ? 'an earlier change of its targets was not over' : whyNotNow(compiled, net)
  if (why !== undefined || signal.aborted) return run.giveUp(why ?? 'the run ended')

  for (const node of targets) busy.add(node)
  const injectedAt = now()
  report({ injectedAt })
  const isShown = (node: string): boolean =>
    shownChanges(injectedAt, compiled, { eras: net.sampler.eras, testnet: net.testnet, faults: net.compiled }).has(node)
  const changes = targets.map(async node => {
    const request = { change: fault.action.change, node, weight: askedWeight(fault.action, node, net.testnet) }
    const sender = net.testnet.nodes.find(({ name }) => name === node)?.changes?.[request.change] ?? 'itself'
    const problem = await sendUntilShown(fault.name, { request, sender, deadline, isShown: () => isShown(node) }, run)
    busy.delete(node)
    const late = `the set did not show the change within ${span(withinMs)} (\`validator.within\`)`
    // In a cluster such as etcd, a member that leaves is killed, removed, and started again as a new node
    // (replace-member.ts). If the last step fails, the set still shows the change, so the problem is reported anyway.
    const isLeftDown = sender === 'member' && request.change === 'leave' && problem
    const message = isShown(node) ? isLeftDown : `${problem ?? 'the request was accepted'}, and ${late}`
    if (message && !signal.aborted) report({ failures: [{ node, message }] })
  })
  const what = `${listed(targets, 3)} to ${changeVerbs[fault.action.change]}`
  await net.showWait(what, deadline, Promise.all(changes))
  report({ liftedAt: now(), endedAt: now() })
}

/** Resolves when the set shows the change or the time is over, with the problem of the last request. */
async function sendUntilShown(fault: string, sending: Sending, run: FaultRun): Promise<string | undefined> {
  const { request, sender, deadline, isShown } = sending
  const { net, signal, now } = run
  // A request is sent again only if it is a transaction, which a node may lose from its mempool in a crash. The other
  // senders (send.ts) need no second try: `all` repeat their votes anyway, and a `member` answers only when its cluster
  // has stored the change.
  const isTransaction = sender === 'itself' || sender === 'another'
  for (;;) {
    const sentAt = now()
    const problem = await sendChange(sending, run)
    if (problem !== undefined && !isShown()) net.note(`${fault}: ${request.node}: ${problem}`)
    const isLost = (): boolean => isTransaction && isLostInCrash(net.sampler.rounds, sentAt, net.testnet)
    const isKnown = await net.sampler.until(() => isShown() || isLost() || undefined, deadline, signal)
    if (!isKnown || isShown()) return problem
    net.note(`${fault}: ${request.node}: the request is sent again, because a node that ended may have lost it`)
  }
}

/** Returns why the set that the chain has now does not allow the change. */
function whyNotNow({ fault, targets }: Change, { sampler }: LiveTestnet): string | undefined {
  const { change } = fault.action
  const weights = sampler.eras.at(-1)?.weights
  if (!weights) return 'no node reports the validator set, which would prove the change (docs/guides/validators.md)'
  const mustBeIn = change === 'leave' || change === 'weight'
  const wrong = targets.find(node => weights.has(node) !== mustBeIn)
  if (wrong === undefined)
    return change === 'leave' && weights.size <= targets.length ? 'no validator would be left' : undefined
  if (change === 'unjail') return `${wrong} was not jailed within \`validator.within\``
  return mustBeIn ? `${wrong} is not in the validator set` : `${wrong} is already in the validator set`
}
