// Asks the nodes about the code of their clients: whether it has the functions at which failpoints wait, and which
// parts have run.

import { type Coverage, mergeCoverage } from '../../../api/observing/coverage.ts'
import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { watchedNodes } from '../../model/triggers.ts'
import { type ExperimentFault, isFirst, writtenName } from '../../model/values.ts'
import type { Session } from '../session.ts'

/** A node needs some seconds to read a large program. */
const READ_WITHIN_MS = 30_000

/**
 * Returns why none of the watched nodes can reach the function for which the fault waits, with the fix. Returns
 * undefined if one can.
 */
export async function whyUnreachable(session: Session, fault: ExperimentFault): Promise<string | undefined> {
  const { testnet, clients, signal } = session
  const name = fault.when?.name
  if (name === undefined) return undefined
  const running = watchedNodes(fault, testnet.nodes).filter(node => !session.isStopped(node.name))
  const asked = [...Map.groupBy(running, ({ group }) => group).values()].map(([first]) =>
    // The nodes of a group run the same program, so one of each is asked. One that does not answer gives no reason, and
    // so counts as able to reach the function.
    clients
      .get(required(first, 'the first node of a group').name)
      ?.whyNoFunction(name, { signal, timeoutMs: READ_WITHIN_MS })
      .catch(() => undefined),
  )
  const reasons = await Promise.all(asked)
  return reasons.every(Boolean) ? reasons[0] : undefined
}

/**
 * Returns the reason of `whyUnreachable` for each of these faults that has one. The runner calls this before the first
 * fault.
 */
export async function unknownFunctions(session: Session, faults: readonly CompiledFault[]): Promise<string[]> {
  // If a fault changes the build, the function may exist only in the other build.
  if (session.compiled.some(({ traits }) => traits.process === 'replace' || traits.release)) return []
  const problems = faults.map(async ({ fault }) => {
    const why = isFirst(fault) && (await whyUnreachable(session, fault))
    return why ? `fault ${writtenName(fault)}: ${why}` : []
  })
  return (await Promise.all(problems)).flat()
}

/** Records what has run on all nodes together, if the testnet has coverage. */
export async function recordCoverage(session: Session): Promise<void> {
  const { testnet, clients, recorder, signal } = session
  if (!testnet.hasCoverage) return
  const since = Math.floor(session.enteredAt('inject') ?? session.now())
  let coverage: Coverage = { programs: [], unseen: [] }
  const silent: string[] = []
  // The nodes are asked one after the other, because each answer takes megabytes.
  for (const { name } of testnet.nodes.filter(
    ({ name, processes }) => processes && !recorder.newcomers.isAwaited(name),
  )) {
    const own = await clients
      .get(name)
      ?.coverage(since, { signal, ...(!session.isStopped(name) && { timeoutMs: READ_WITHIN_MS }) })
      .catch(() => undefined)
    if (own) coverage = mergeCoverage(coverage, own)
    else silent.push(name)
  }
  const missing = `the code that ran only on ${listed(silent)} is missing, because no answer came from there at the end`
  recorder.set({ coverage: mergeCoverage(coverage, { programs: [], unseen: silent.length > 0 ? [missing] : [] }) })
}
