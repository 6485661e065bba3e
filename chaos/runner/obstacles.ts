// Finds the obstacles of a run as the runner sees them. These are the ones that the plan finds
// (chaos/experiment/obstacles.ts), and those that only the running nodes can show.

import type { Lacks } from '../../api/abilities.ts'
import { hostAbilities, lacksOfHost } from '../../api/control/host-faults.ts'
import { findObstacles, nodesInvolved, obstacleText, whyImpossible } from '../experiment/obstacles.ts'
import { needsOf } from '../faults/needs.ts'
import { testnetLinkOf } from '../faults/network/link.ts'
import type { RunHistory } from '../history/history.ts'
import type { IntendedRun } from '../model/intended-run.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import { writtenName } from '../model/values.ts'
import { CANNOT_PASS, findGapObstacles, foreseeGaps, lacksWithoutWatch } from '../verdict/foresight.ts'
import { unknownFunctions } from './observing/client-code.ts'
import type { Session } from './session.ts'

const withoutKernel: Lacks = {
  packets: {
    reason: 'the kernel does not apply the link rules of this run',
    fix: 'write `injector: kernel`, which uses the kernel or says what it lacks',
  },
}

/** Returns the session's run in the form that the checks of the plan take. */
const runOf = ({ experiment, compiled, testnet, target, shared }: Session): IntendedRun => ({
  experiment,
  compiled,
  testnet,
  isScripted: shared.playScript !== undefined,
  hasOwnWorkload: target.ownWorkload !== undefined,
})

/**
 * Returns the run together with all abilities that its nodes lack. It asks each node at which one of these faults needs
 * an ability of the host.
 */
async function withLiveLacks(session: Session, compiled: readonly CompiledFault[]): Promise<IntendedRun> {
  const { processClients, target, testnet, signal } = session
  const asked = compiled.flatMap(fault => {
    const needs = needsOf(fault, testnet.nodes.length)
    return hostAbilities.filter(need => needs.includes(need)).flatMap(need => nodesInvolved(need, fault, testnet))
  })
  const ofHosts = new Map<string, Lacks>()
  await Promise.all(
    [...new Set(asked)].map(async node => {
      // A node that does not answer is assumed to lack nothing. Its silence is reported elsewhere.
      const report = await processClients
        .get(node)
        ?.machine({ signal })
        .catch(() => undefined)
      if (!report) return
      const unwatched = report.ranUnwatched && lacksWithoutWatch(testnet, node)
      ofHosts.set(node, { ...unwatched, ...lacksOfHost(report.unsupported, node) })
    }),
  )
  const lacksOf = (node: string): Lacks => ({
    ...(target.fidelity === 'userspace' && withoutKernel),
    ...ofHosts.get(node),
    ...target.lacksOf(node),
  })
  return { ...runOf(session), lacksOf }
}

/** Returns a message for each fault that should hit nodes of this testnet and hits none. */
const withoutTargets = (compiled: readonly CompiledFault[]): string[] =>
  compiled
    .filter(each => each.targets.length === 0 && !each.fault.elsewhere && !testnetLinkOf(each))
    .map(({ fault }) => `fault ${fault.name}: hits no node of the testnet; fix its selection`)

/**
 * Returns the obstacles if there are any. Otherwise it asks the nodes, and returns a message for each fault that waits
 * for a function which their clients do not have.
 */
const withUnknownFunctions = async (session: Session, faults: readonly CompiledFault[], obstacles: string[]) =>
  obstacles.length > 0 ? obstacles : await unknownFunctions(session, faults)

/** Returns why the run cannot be made on the nodes as they are. */
export async function runProblems(session: Session): Promise<string[]> {
  const run = await withLiveLacks(session, session.compiled)
  return [
    ...withoutTargets(session.compiled),
    ...(await withUnknownFunctions(session, session.compiled, findObstacles(run).map(obstacleText))),
  ]
}

/** Returns why a fault that a script has added cannot be injected. What the earlier faults have done counts too. */
export async function faultProblems(session: Session, added: CompiledFault): Promise<string[]> {
  const run = await withLiveLacks(session, [added])
  const own = whyImpossible(added, run).map(text => ({ fault: writtenName(added.fault), text }))
  return [...withoutTargets([added]), ...(await withUnknownFunctions(session, [added], own.map(obstacleText)))]
}

/** Returns the gaps that will keep the run from passing. The history of the steady state shows more of them. */
export const gapProblems = (session: Session, steady?: RunHistory): string[] =>
  findGapObstacles(runOf(session), steady).map(obstacleText)

/** Returns why the run has no generator of transactions although it needs one. */
export const generatorProblems = ({ workload: { whyNoGenerator } }: Session): string[] =>
  whyNoGenerator === undefined ? [] : [`${CANNOT_PASS}, because no transactions can be generated: ${whyNoGenerator}`]

/** Returns whether the run would be refused if no node named a final block before its first fault. */
export const needsFinalBlock = (session: Session): boolean =>
  session.testnet.finality === 'reported' &&
  foreseeGaps(runOf(session), session.history()).some(({ id }) => id === 'fork')

/**
 * Returns a message for each repeated check whose first try, which comes before any fault, has not succeeded. Such a
 * check can show nothing about the faults, so the run is refused.
 */
export const brokenChecks = ({ record, signal }: Session): string[] =>
  (record.checks ?? []).flatMap(({ name, problem, passes, misses: [miss] }) => {
    if (problem && !signal.aborted) return `${CANNOT_PASS}, because the check ${name} ${problem}; correct or remove it`
    if (!miss || passes.length > 0) return []
    const end = miss.problem ?? (miss.exitCode === undefined ? 'timed out' : 'failed')
    const output = miss.output ? `: ${miss.output.trim()}` : ''
    return `${CANNOT_PASS}, because the check ${name} ${end} before any fault${output}; make it hold on the healthy chain, or remove its \`every\``
  })
