// Runs an upgrade: finds its height, waits for the first halt, and then gives each target its next release when it
// has halted.

import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { type Halt, highestHaltedHead } from '../../history/nodes/halts.ts'
import type { FaultStart } from '../../journal/record.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { endOf } from '../../model/network/link-rules.ts'
import { giveBuildForGood } from '../families/builds.ts'
import { keepProcessFault } from '../families/processes.ts'
import type { FaultRun, LiveTestnet } from '../fault-run.ts'
import type { UpgradeAction } from './action.ts'
import { haltWithinMs, scheduleOf } from './action.ts'
import { runHaltCommand } from './halt-command.ts'
import { noteAppliedPlan, passProposal } from './proposal.ts'

type Upgrade = CompiledFault<UpgradeAction>

/** Returns the start of the upgrade, which the runner records before it calls this module. */
const startOf = (net: LiveTestnet, name: string) => required(net.findStart(name), 'the start of fault', name)

/** Resolves when the first target has halted, or with the reason why none has. */
export async function beginUpgrade(compiled: Upgrade, net: LiveTestnet): Promise<string | undefined> {
  const { name, action, when } = compiled.fault
  const start = startOf(net, name)
  const deadline = deadlineOf(compiled, net, start)
  const { height, plan, command } = scheduleOf(action, net.testnet)
  const first = action.release ? firstToBegin(net) : undefined
  // First the halt is scheduled: by another upgrade that this one waits for, by a vote on a plan, or by a command. A
  // halt at a fixed height needs none of these.
  if (first !== undefined && first !== name) {
    await net.sampler.until(() => net.findStart(first)?.upgrade ?? net.findStart(first)?.failure, deadline, net.signal)
  } else if (plan !== undefined) {
    const passing = passProposal(net, { ...action, plan }, start, deadline)
    const failure = await net.showWait(`the vote on the plan ${plan}`, deadline, passing)
    if (failure !== undefined) return failure
  } else if (command !== undefined) {
    const failure = await runHaltCommand(net, command, start)
    if (failure !== undefined) return failure
  }
  // If this fault has scheduled nothing, its halt is at its own `height`, or else that of the upgrade which it follows.
  const before = net.findStart(first ?? when?.after?.fault)?.upgrade
  const upgrade = start.upgrade ?? (height && height !== before?.height ? { height } : before)
  if (!upgrade) return `${first} has not scheduled the halt`
  net.reportStart(name, { upgrade })
  const halting = whyNoHalt(compiled, net, compiled.targets)
  return await net.showWait(`the halt at height ${upgrade.height}, to begin ${name}`, deadline, halting)
}

/**
 * Among the upgrades that take their halt from the Testnet, returns the name of the first to begin. That one schedules
 * the halt for all.
 */
function firstToBegin(net: LiveTestnet): string | undefined {
  const begun = net.compiled.flatMap(({ fault, traits }) => {
    const cause = traits.halt && traits.release && net.findStart(fault.name)?.cause
    return cause ? { name: fault.name, at: cause.at + (fault.when?.delayMs ?? 0) } : []
  })
  return begun.toSorted((a, b) => a.at - b.at)[0]?.name
}

/** Gives each target its next release once it has halted, or waits for a target that restarts by itself. */
export function runUpgrade(compiled: Upgrade, run: FaultRun): Promise<void> {
  const { net, processes } = run
  const { name, action } = compiled.fault
  const changesBuild = compiled.traits.process === 'replace'
  const { plan } = required(startOf(net, name).upgrade, 'the halt of fault', name)
  return keepProcessFault(compiled, run, {
    // Each node is upgraded at its own halt. A node that is cut off reaches the height only through others, which may
    // have to be running again for that.
    whyNotDue: async node => {
      const why = await whyNoHalt(compiled, net, [node])
      if (why !== undefined || changesBuild) return why
      const isOver = () => net.halts.every(halt => halt.node !== node || halt.to <= run.now()) || undefined
      await net.sampler.until(
        isOver,
        run.now() + required(action.backWithinMs, '`backWithin` of fault', name),
        run.signal,
      )
      return undefined
    },
    inject: async (node, until) => (changesBuild ? await giveBuildForGood(run, node, until, action) : undefined),
    // This is called at the end of the run, so even a late node has had time to apply the plan. `restore` affects only
    // a pod, which returns to the build of its Testnet. Other nodes keep the new release.
    lift: async node => {
      if (plan !== undefined && run.window.injectedAt !== null) await noteAppliedPlan(run, node, plan)
      if (changesBuild) await processes.restore(node)
    },
  })
}

/** Returns the time by which the vote must be over and all targets must have halted. */
function deadlineOf({ fault }: Upgrade, { compiled: all, testnet }: LiveTestnet, { cause }: FaultStart): number {
  const { at } = required(cause, 'the cause of fault', fault.name)
  const { delayMs } = required(fault.when, 'the trigger of fault', fault.name)
  return at + delayMs + haltWithinMs(fault.action, testnet, endOf(all))
}

/**
 * Waits until one of the nodes has halted. Resolves with the reason when one has passed the height instead, or the time
 * is over.
 */
async function whyNoHalt(compiled: Upgrade, net: LiveTestnet, nodes: readonly string[]): Promise<string | undefined> {
  const { sampler, testnet, signal } = net
  const start = startOf(net, compiled.fault.name)
  const { height } = required(start.upgrade, 'the halt of fault', start.fault)
  // A node that was wiped syncs again, and halts at this height a second time. So a halt that belongs to another
  // upgrade does not count.
  const isOwn = (halt: Halt): boolean => halt.height === height && (halt.fault ?? start.fault) === start.fault
  const halted = (): string[] => net.halts.filter(isOwn).map(({ node }) => node)
  const hasHalted = (): boolean => halted().some(node => nodes.includes(node))
  const beyond = () =>
    sampler.rounds
      .slice(-1)
      .find(({ at }) => at >= (start.cause?.at ?? 0))
      ?.views.find(view => nodes.includes(view.name) && view.height > highestHaltedHead(height, testnet))
  await sampler.until(() => hasHalted() || beyond(), deadlineOf(compiled, net, start), signal)
  if (hasHalted()) return undefined
  if (signal.aborted) return 'the run ended before its halt'
  const what = `${halted().length === 0 ? 'no node halted' : 'no halt was seen'} at height ${height}`
  const view = beyond()
  if (view) return `${what}, and ${view.name} went on to height ${view.height}`
  const limit = span(haltWithinMs(compiled.fault.action, testnet, endOf(net.compiled)))
  return `${what} within ${limit} (\`upgrade.within\`), and the highest head is at ${highestHead(sampler.lastAnswered)}`
}
