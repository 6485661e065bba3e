// A failpoint holds a client at a call to the disk, a log line or a function, so that a fault can hit at exactly that
// moment. The runner arms it at the nodes where the fault's event counts, and releases it once the fault is injected
// (ADR 20).

import { type FailpointTerms, failpointFields, MAX_HOLD_MS } from '../../../api/experiment/failpoints.ts'
import { required } from '../../../foundation/required.ts'
import type { FaultActuator } from '../../faults/fault-run.ts'
import { faultTypeOf } from '../../faults/table.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { endsProcess } from '../../model/traits.ts'
import { failpointId, watchedNodes } from '../../model/triggers.ts'
import { NodeRefused } from '../../target/node-client.ts'
import { reasonOf } from '../../target/reason.ts'
import type { Session } from '../session.ts'
import { leasedActuator } from './leases.ts'

export class Failpoint {
  readonly id: string
  /** True if the client stays held until the end of the fault. */
  readonly isKept: boolean
  readonly #session: Session
  readonly #compiled: CompiledFault
  #lease: FaultActuator | undefined
  readonly #released = new Map<string, Promise<unknown>>()

  constructor(session: Session, compiled: CompiledFault) {
    this.#session = session
    this.#compiled = compiled
    this.id = failpointId(session.experiment.name, compiled.fault.name)
    this.isKept = faultTypeOf(compiled.fault.action).keepsFailpoint === true
  }

  /** Arms the failpoint for a wait until `deadline`. Resolves with the reason if a node refuses it. */
  async arm(deadline: number): Promise<string | undefined> {
    const session = this.#session
    const { fault } = this.#compiled
    const { id } = this
    const when = required(fault.when, 'the trigger of fault', fault.name)
    const terms: FailpointTerms = Object.fromEntries(
      Object.entries(when).filter(([field]) => Object.hasOwn(failpointFields, field)),
    )
    const plannedMs = when.delayMs + (this.isKept ? (fault.durationMs ?? 0) : 0)
    // Only a failpoint at a function has a `name`. It holds a single thread, for the planned time plus a margin.
    const ofThread = terms.name === undefined ? undefined : { holdMs: Math.ceil(plannedMs) + MAX_HOLD_MS }
    // The function may be reached just before the deadline, and the node releases the thread when the lease ends. So
    // the lease lasts for one whole hold beyond the deadline.
    const until = deadline + (ofThread?.holdMs ?? 0)
    const targets = watchedNodes(fault, session.testnet.nodes).map(({ name }) => name)
    const silent = new Set<string>()
    const isStopped = (node: string): boolean => silent.has(node) || session.isStopped(node)
    const lease = leasedActuator(
      {
        targets,
        store: session.target.machines,
        item: (_, endsAt) => ({ ...terms, ...ofThread, kind: 'failpoint', id, endsAt }) as const,
      },
      { ...session.nodeStates, isStopped, id, now: session.now, target: session.target },
    )
    this.#lease = lease
    session.renewals.set(id, async node => void (targets.includes(node) && (await lease.renew(node, until))))
    const refusals = targets.map(async node => {
      try {
        return void (await lease.inject(node, until))
      } catch (error) {
        if (error instanceof NodeRefused) return `${node} has refused the failpoint: ${reasonOf(error)}`
        // The node has not answered, perhaps because it is starting after the previous fault. It now counts as stopped,
        // so that the second `inject` keeps retrying in the background until the node answers.
        silent.add(node)
        return void (await lease.inject(node, until))
      }
    })
    return (await Promise.all(refusals)).find(Boolean)
  }

  /** Disarms the failpoint, and lets the nodes that it holds continue. It never rejects. */
  async release(): Promise<void> {
    await Promise.all(this.#lease?.targets.map(node => this.#releaseNode(node)) ?? [])
  }

  /** Begins to release all nodes except `kept`, which reached the failpoint first. */
  releaseAllBut(kept: string | undefined): void {
    // The renewal arms the failpoint again in a node that has restarted. It ends here, because the fault may restart
    // `kept`, whose new process must not be held a second time.
    this.#session.renewals.delete(this.id)
    for (const node of this.#lease?.targets ?? []) if (node !== kept) void this.#releaseNode(node)
  }

  #releaseNode(node: string): Promise<unknown> {
    this.#session.renewals.delete(this.id)
    return this.#released.getOrInsertComputed(node, () =>
      required(this.#lease, 'the lease of the failpoint')
        .lift(node)
        .catch(() => {}),
    )
  }
}

/**
 * Records the calls to the disk, such as writes and syncs, that one restarted client of each group has made. Only a
 * client whose writes were watched has them. A search later crashes clients at these calls.
 */
export async function recordDiskCalls(session: Session): Promise<void> {
  const { compiled, testnet, clients, recorder, signal } = session
  const hit = new Set(compiled.flatMap(({ traits, targets }) => (endsProcess(traits) ? targets : [])))
  // A wipe also deletes the counts of the calls.
  for (const { traits, targets } of compiled) if (traits.loses === 'chain') for (const name of targets) hit.delete(name)
  const nodes = testnet.nodes.filter(({ name, processes }) => processes && hit.has(name) && !session.isStopped(name))
  const answers = [...Map.groupBy(nodes, ({ group }) => group).values()].map(async ([first]) => {
    const { name } = required(first, 'the first node of a group')
    const report = await clients
      .get(name)
      ?.machine({ signal }, true)
      .catch(() => undefined)
    return report?.diskCalls?.length ? [{ node: name, calls: report.diskCalls }] : []
  })
  const diskCalls = (await Promise.all(answers)).flat()
  if (diskCalls.length > 0) recorder.set({ diskCalls })
}
