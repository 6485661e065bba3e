// Asks the chain for the change of each target, and waits until its set shows them all.

import { REFUSED_FOR_NOW } from '../../../api/governance.ts'
import { CHANGE_WITHIN_MS, type ChangeRequest } from '../../../api/validator-changes.ts'
import { span } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import { pause } from '../../../foundation/pause.ts'
import { POLL_MS } from '../../history/constants.ts'
import { highestOf } from '../../model/convergence.ts'
import { type CompiledFault, endOf } from '../../model/link-rules.ts'
import { reasonOf } from '../../target/reason.ts'
import type { FaultRun, LiveTestnet } from '../fault-run.ts'
import { askedWeight, changeWithinMs, type ValidatorAction } from './action.ts'
import { changesSince } from './effect.ts'
import { changeVerbs } from './refusals.ts'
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
    changesSince(injectedAt, compiled, { rounds: net.sampler.rounds, testnet: net.testnet, faults: net.compiled }).has(
      node,
    )
  const changes = targets.map(async node => {
    const request = { change: fault.action.change, node, weight: askedWeight(fault.action, node, net.testnet) }
    const problem = await askUntilShown(request, () => isShown(node), deadline, run)
    busy.delete(node)
    if (isShown(node) || signal.aborted) return
    const limit = `the set did not show it within ${span(withinMs)} (\`validator.within\`)`
    report({
      failures: [{ node, message: problem ? `${problem}, and ${limit}` : `the change was sent, but ${limit}` }],
    })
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

/**
 * Sends the request, and resolves with its last error when the set shows the change or the time is over. A request that has failed
 * may still take effect, so only a vote and a request that was refused for now are sent again.
 */
async function askUntilShown(request: ChangeRequest, isShown: () => boolean, deadline: number, run: FaultRun) {
  const { net, signal, now } = run
  const sender = net.testnet.nodes.find(({ name }) => name === request.node)?.changes?.[request.change]
  const send = (node: string, sent = request, timeoutMs = CHANGE_WITHIN_MS + POLL_MS): Promise<string | undefined> =>
    net
      .clientOf(node)
      .changeValidator(sent, { signal, timeoutMs })
      .then(() => undefined, reasonOf)
  let problem: string | undefined = 'no node that could send the change was running'
  let dueAt = 0
  while (!isShown() && now() < deadline && !signal.aborted) {
    const senders = now() < dueAt ? [] : sendersOf(request.node, sender, net)
    if (senders.length > 0) {
      const errors = await Promise.all(senders.map(node => send(node, request, sender === 'all' ? POLL_MS : undefined)))
      problem = errors.includes(undefined) ? undefined : errors[0]
      const isRepeated = sender === 'all' || problem?.includes(REFUSED_FOR_NOW)
      dueAt = isRepeated ? now() + Math.max(POLL_MS, net.testnet.blockIntervalMs) : Infinity
    }
    await pause(POLL_MS / 4, signal)
  }
  if (sender === 'all')
    await Promise.all(
      sendersOf(request.node, sender, net).map(node => send(node, { ...request, isWithdrawn: true }, POLL_MS)),
    )
  return problem
}

/** Returns the nodes that send the change of this one. They run, and have answered in the last round. */
function sendersOf(node: string, sender: string | undefined, net: LiveTestnet): string[] {
  const able = new Set(net.testnet.nodes.flatMap(({ name, changes }) => (changes ? name : [])))
  const running = (net.sampler.rounds.at(-1)?.views ?? []).filter(({ name }) => able.has(name) && !net.isStopped(name))
  const others = running.filter(({ name }) => name !== node)
  if (sender === 'another' && others.length > 0) return [highestOf(others).name]
  return running.flatMap(({ name }) => (sender === 'all' || name === node ? name : []))
}
