// The failpoint for which a fault waits: armed at the nodes where its event counts, and released once the fault is injected (ADR 121).
import { type FailpointTerms, failpointFields } from '../../api/failpoints.ts'
import type { FaultActuator } from '../faults/fault-run.ts'
import { type CompiledFault, rowId } from '../model/link-rules.ts'
import { endsProcess } from '../model/traits.ts'
import { watchedNodes } from '../model/triggers.ts'
import { NodeRefused } from '../target/node-client.ts'
import { reasonOf } from '../target/reason.ts'
import { leasedActuator } from './leases.ts'
import type { Session } from './session.ts'

export class Failpoint {
  /** It differs from that of the fault, which may have a lease in the same nodes. */
  readonly id: string
  readonly #session: Session
  readonly #compiled: CompiledFault
  #lease: FaultActuator | undefined
  #released: Promise<unknown> | undefined

  constructor(session: Session, compiled: CompiledFault) {
    this.#session = session
    this.#compiled = compiled
    this.id = `${rowId(session.experiment.name, compiled.fault.name)}.when`
  }

  /** Arms it until this time. Resolves with the reason if a node refuses it. */
  async arm(until: number): Promise<string | undefined> {
    const session = this.#session
    const { fault } = this.#compiled
    const { id } = this
    const terms: FailpointTerms = Object.fromEntries(
      Object.entries(fault.when!).filter(([field]) => Object.hasOwn(failpointFields, field)),
    )
    const targets = watchedNodes(fault, session.testnet.nodes).map(({ name }) => name)
    const silent = new Set<string>()
    const isStopped = (node: string): boolean => silent.has(node) || session.isStopped(node)
    const lease = leasedActuator(
      {
        targets,
        store: session.target.machines,
        item: (_, endsAt) => ({ ...terms, kind: 'failpoint', id, endsAt }) as const,
      },
      { ...session.nodeStates, isStopped, id, now: session.now, target: session.target },
    )
    this.#lease = lease
    session.renewals.set(id, async node => void (targets.includes(node) && (await lease.renew!(node, until))))
    const refusals = targets.map(async node => {
      try {
        return void (await lease.inject(node, until))
      } catch (error) {
        if (error instanceof NodeRefused) return `${node} has refused the failpoint: ${reasonOf(error)}`
        // It may just be starting after the fault before, and gets the failpoint as soon as it answers.
        silent.add(node)
        return void (await lease.inject(node, until))
      }
    })
    return (await Promise.all(refusals)).find(Boolean)
  }

  /** Disarms it, and lets the nodes continue that it holds. Never rejects. */
  release(): Promise<unknown> {
    const lease = this.#lease
    this.#session.renewals.delete(this.id)
    this.#released ??= Promise.allSettled(lease?.targets.map(node => lease.lift(node)) ?? [])
    return this.#released
  }
}

/** Records the calls of one restarted client of each group, if its writes were watched. A search takes its crash points from them. */
export async function recordDiskCalls(session: Session): Promise<void> {
  const { compiled, testnet, clients, recorder, signal } = session
  const hit = new Set(compiled.flatMap(({ traits, targets }) => (endsProcess(traits) ? targets : [])))
  // A wipe takes the counts with it.
  for (const { traits, targets } of compiled) if (traits.loses === 'chain') for (const name of targets) hit.delete(name)
  const nodes = testnet.nodes.filter(({ name, processes }) => processes && hit.has(name) && !session.isStopped(name))
  const answers = [...Map.groupBy(nodes, ({ group }) => group).values()].map(async ([first]) => {
    const report = await clients
      .get(first!.name)
      ?.machine({ signal }, true)
      .catch(() => undefined)
    return report?.diskCalls?.length ? [{ node: first!.name, calls: report.diskCalls }] : []
  })
  const diskCalls = (await Promise.all(answers)).flat()
  if (diskCalls.length > 0) recorder.set({ diskCalls })
}
