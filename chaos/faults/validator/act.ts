// Asks the chain for the change of each target, and waits until its set shows them all.

import { span } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import { pause } from '../../../foundation/pause.ts'
import { POLL_MS } from '../../history/constants.ts'
import { type CompiledFault, endOf } from '../../model/link-rules.ts'
import type { FaultRun, LiveTestnet } from '../fault-run.ts'
import { askedWeight, changeWithinMs, type ValidatorAction } from './action.ts'
import { shownChanges } from './effect.ts'
import { changeVerbs } from './refusals.ts'
import { sendChange } from './send.ts'
import { reportedSets } from './sets.ts'

type Change = CompiledFault<ValidatorAction>

/** The nodes of each run whose change is on its way. Two changes of one node never are, because their order would be unknown. */
const changing = new WeakMap<LiveTestnet, Set<string>>()

export async function runChange(compiled: Change, run: FaultRun): Promise<void> {
  const { net, signal, now, report } = run
  const { targets, fault } = compiled
  const withinMs = changeWithinMs(fault.action, net.testnet, endOf(net.compiled))
  const deadline = now() + withinMs
  report({ plannedEnd: deadline })
  const busy = changing.getOrInsert(net, new Set())
  const isBusy = (): boolean => targets.some(node => busy.has(node))
  // A chain may jail a validator long after its absence.
  const mustWait = (): boolean => isBusy() || (fault.action.change === 'unjail' && Boolean(whyNotNow(compiled, net)))
  while (mustWait() && now() < deadline && !signal.aborted) await pause(POLL_MS / 2, signal)
  const why = isBusy() ? 'an earlier change of its targets was not over' : whyNotNow(compiled, net)
  if (why !== undefined || signal.aborted) return run.giveUp(why ?? 'the run ended')

  for (const node of targets) busy.add(node)
  const injectedAt = now()
  report({ injectedAt })
  const isShown = (node: string): boolean =>
    shownChanges(injectedAt, compiled, { rounds: net.sampler.rounds, testnet: net.testnet, faults: net.compiled }).has(
      node,
    )
  const changes = targets.map(async node => {
    const request = { change: fault.action.change, node, weight: askedWeight(fault.action, node, net.testnet) }
    const sender = net.testnet.nodes.find(({ name }) => name === node)?.changes?.[request.change] ?? 'itself'
    const problem = await sendChange({ request, sender, deadline, isShown: () => isShown(node) }, run)
    if (problem !== undefined && !isShown(node)) net.note(`${fault.name}: ${node}: ${problem}`)
    await net.sampler.until(() => isShown(node) || undefined, deadline, signal)
    busy.delete(node)
    const late = `the set did not show the change within ${span(withinMs)} (\`validator.within\`)`
    // The set also shows the leave of a member that could not be added again.
    const isLeftDown = sender === 'member' && request.change === 'leave' && problem
    const message = isShown(node) ? isLeftDown : `${problem ?? 'the request was accepted'}, and ${late}`
    if (message && !signal.aborted) report({ failures: [{ node, message }] })
  })
  const what = `${listed(targets, 3)} to ${changeVerbs[fault.action.change]}`
  await net.showWait(what, deadline, Promise.all(changes))
  report({ liftedAt: now(), endedAt: now() })
}

/** Returns why the set that the chain has now does not allow the change. */
function whyNotNow({ fault, targets }: Change, { sampler, testnet }: LiveTestnet): string | undefined {
  const { change } = fault.action
  const weights = reportedSets(sampler.rounds, testnet).at(-1)?.weights
  if (!weights) return 'no node reports the validator set, which would prove the change (docs/guides/validators.md)'
  const mustBeIn = change === 'leave' || change === 'weight'
  const wrong = targets.find(node => weights.has(node) !== mustBeIn)
  if (wrong === undefined)
    return change === 'leave' && weights.size <= targets.length ? 'no validator would be left' : undefined
  if (change === 'unjail') return `${wrong} was not jailed within \`validator.within\``
  return mustBeIn ? `${wrong} is not in the validator set` : `${wrong} is already in the validator set`
}
