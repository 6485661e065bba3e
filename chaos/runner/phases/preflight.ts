// Checks, before any fault, that every node that has joined answers on both ports and is the expected node.

import { mergeJumps } from '../../../api/control/time-jumps.ts'
import { hasFinishedTask } from '../../../api/observing/node-exit.ts'
import type { JoinTime } from '../../../api/testnet/join-time.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { commandsOf } from '../../experiment/resolve.ts'
import { recordedPayers } from '../../faults/payers.ts'
import { allFaultTypes } from '../../faults/table.ts'
import { isOverdue } from '../../history/nodes/newcomers.ts'
import { withServicesAsNodes } from '../../history/nodes/services.ts'
import type { RunRecord } from '../../journal/record.ts'
import { rowId } from '../../model/network/link-rules.ts'
import { servicesOf } from '../../model/select.ts'
import { writtenName } from '../../model/values.ts'
import { reasonOf } from '../../target/reason.ts'
import { requireCommands } from '../../target/target.ts'
import { runProblems } from '../obstacles.ts'
import type { Session } from '../session.ts'

/** The experiment cannot run on this testnet. This is a problem of usage or of the environment, and not a verdict. */
export class PreflightFailed extends Error {
  readonly problems: readonly string[]
  /** True if a busy machine can cause the problems, so that they may be gone on a quieter one. */
  readonly mayBeOfSlowness: boolean
  constructor(problems: readonly string[], { mayBeOfSlowness = false } = {}) {
    super(problems.join('\n'))
    this.name = 'PreflightFailed'
    this.problems = problems
    this.mayBeOfSlowness = mayBeOfSlowness
  }
}

/**
 * Adds to the refusal the user's accounts from which the run has spent, because no verdict will name them. There is one
 * record for each chain, and the first has the bridges.
 */
export function withPayers(refusal: PreflightFailed, records: readonly RunRecord[]): PreflightFailed {
  const routes = records[0]?.routes ?? []
  const spent = records.flatMap(record => {
    const chain = records.length > 1 ? ` (${record.testnet.name})` : ''
    return recordedPayers(record, routes).map(payer => `before it refused the run, Trellis spent from ${payer}${chain}`)
  })
  return spent.length > 0 ? new PreflightFailed([...refusal.problems, ...spent], refusal) : refusal
}

/**
 * The preflight waits this long for silent nodes, because those that the previous experiment stopped or replaced may
 * still be starting.
 */
const STARTING_MS = 20_000
const RETRY_MS = 250

/**
 * Checks the nodes, and ends any link rules and host faults that an earlier run of the experiment has left. It resolves
 * early if the signal aborts.
 * @throws PreflightFailed with all problems, including the given `gaps`.
 */
export async function preflight(session: Session, gaps: readonly string[]): Promise<void> {
  const { signal, now } = session
  await Promise.all(allFaultTypes.map(({ cleanUp }) => cleanUp?.(session))).catch(error => {
    throw new PreflightFailed([reasonOf(error)])
  })
  const deadline = now() + Math.max(STARTING_MS, session.target.startsWithinMs ?? 0)
  for (;;) {
    const { problems, awaited, mayPass } = await inspectNodes(session, gaps)
    if (problems.length === 0 || signal.aborted) return
    const whyGone = await session.target.gone?.().catch(() => undefined)
    if (whyGone) throw new PreflightFailed([whyGone])
    if (!mayPass || now() >= deadline) throw new PreflightFailed(problems.sort())
    session.waitUntil(deadline, `${listed(awaited)} to answer`)
    await pause(RETRY_MS, signal)
  }
}

/** Prepares the steps and checks. A script may bring steps later. Throws PreflightFailed when they cannot run. */
export async function prepareCommands({ experiment, target, signal }: Session, isScripted: boolean): Promise<void> {
  const all = commandsOf(experiment)
  const { checks = [] } = experiment
  const hasAny = all.length + checks.length > 0
  if (!hasAny && !isScripted && !target.ownWorkload) return
  try {
    if (hasAny && !target.commands) throw new Error('they need processes or pods')
    const once = commandsOf({ faults: experiment.faults, checks: checks.filter(({ everyMs }) => !everyMs) })
    await target.commands?.prepare(once, signal)
    for (const { node, request } of checks) {
      if (request) requireCommands(target).sender(request, node ?? '')
    }
  } catch (error) {
    if (!signal.aborted) throw new PreflightFailed([`steps and checks cannot run: ${reasonOf(error)}`])
  }
}

interface Inspection {
  readonly problems: string[]
  /** These nodes should answer on both ports, and do not. */
  readonly awaited: string[]
  /** True if those nodes are the only problem, so that waiting may help. */
  readonly mayPass: boolean
}

/** Asks each node and service once, ends the leftovers of an earlier run there, and returns all problems. */
async function inspectNodes(session: Session, gaps: readonly string[]): Promise<Inspection> {
  const { testnet, processClients: clients, compiled, experiment, target, signal, now } = session
  const problems = [...gaps]
  const ours = new Set(
    compiled.flatMap(({ fault }) => [fault.name, writtenName(fault)]).map(name => rowId(experiment.name, name)),
  )
  const stores = [target.links, ...(compiled.some(({ traits }) => traits.leasesHostFault) ? [target.machines] : [])]
  let highest = 0
  const silent: SilentNode[] = []
  const closedPorts = new Map<string, string>()
  await Promise.all(
    [...testnet.nodes, ...withServicesAsNodes(testnet).nodes].map(async ({ name, peerId, joins }) => {
      const client = clients.get(name)
      const service = servicesOf(testnet.nodes).find(each => each.name === name)
      // Only a service that the Testnet does not describe, as in a Compose project, has `neededBy`. It may be a one-off
      // task, or unable to run in Trellis' private copy of the project. So it must answer only if a fault targets it.
      const isRequired = !service?.neededBy || compiled.some(({ targets }) => targets.includes(name))
      if (service?.mayFinish && hasFinishedTask(target.exits().filter(({ node }) => node === name)))
        return isRequired && problems.push(`${name} has finished, so no fault can hit it; select a service that runs`)
      if (!client) return problems.push(`${name}: its address is unknown; start it or remove it from the testnet`)
      try {
        const status = await client.status({ signal })
        highest = Math.max(highest, status.head.height)
        if (status.timeJumps)
          session.recorder.set({ timeJumps: mergeJumps(session.record.timeJumps, status.timeJumps) })
        if (status.testnet !== testnet.name || status.name !== name || status.peerId !== peerId) {
          problems.push(
            `${name}: ${client.endpoint.statusUrl} belongs to another node (${status.name} in ${status.testnet}); stop that process`,
          )
        }
      } catch (error) {
        if (isRequired) silent.push({ name, joins, url: client.endpoint.statusUrl, reason: reasonOf(error) })
        return
      }
      try {
        for (const store of stores) {
          for (const id of await store.inForce(name, { signal }))
            if (ours.has(id)) await store.end(name, id, { signal })
        }
      } catch (error) {
        if (isRequired)
          closedPorts.set(name, `${name}: administration port ${client.endpoint.adminUrl}: ${reasonOf(error)}`)
      }
    }),
  )
  problems.push(...(await runProblems(session)))
  // In a later round of a soak test, a silent node is no reason to refuse the run. It may have crashed since the
  // previous round, and the judge must report that as a failure.
  if (session.record.previous) return { problems, awaited: [], mayPass: false }
  // A node that joins later may be silent until its height or time to join is clearly past.
  const missing = silent.filter(({ joins }) => !joins || isOverdue(joins, highest, now(), testnet.blockIntervalMs))
  return {
    problems: [...problems, ...closedPorts.values(), ...(missing.length > 0 ? [silenceText(missing)] : [])],
    awaited: [...missing.map(({ name }) => name), ...closedPorts.keys()].sort(),
    mayPass: problems.length === 0,
  }
}

interface SilentNode {
  readonly name: string
  readonly joins: JoinTime | undefined
  readonly url: string
  readonly reason: string
}

/** Returns one sentence for all nodes that do not answer, with the reason of the first. */
export function silenceText(nodes: readonly Omit<SilentNode, 'joins'>[]): string {
  const [{ name, url, reason } = { name: '', url: '', reason: '' }] = nodes
  return nodes.length === 1
    ? `${name}: ${url} does not answer: ${reason}; see its log`
    : `${listed(nodes.map(each => each.name))} do not answer; ${name} at ${url}: ${reason}; see their logs`
}
