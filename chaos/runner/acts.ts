// How to inject each kind of fault into one node and lift it again. fault.ts decides when.

import type { HostFault, HostFaultStatus } from '../../api/host-faults.ts'
import type { FaultStatus } from '../../api/observation.ts'
import { failsWrites, type ProcessAction } from '../faults/table.ts'
import { type CompiledFault, rowsOf } from '../link-rules.ts'
import { type FaultWindow, MAX_HOST_COUNTERS } from '../record.ts'
import { ALLOWANCE_MS } from '../run-length.ts'
import { attackStore } from './attack-store.ts'
import type { Processes } from './processes.ts'
import type { ChaosTarget, FaultStore, ProcessAct } from './target.ts'
import { elapse } from './time.ts'

/** Injection fails when a node has not accepted its row within this time. */
const INJECT_TIMEOUT_MS = 3_000
/** Shorter, for nodes that another fault has stopped and that do not answer: they are retried. */
const STOPPED_TIMEOUT_MS = 1_000
const RETRY_MS = 200
const MAX_LISTED_LINKS = 20_000

export interface FaultActuator {
  readonly targets: readonly string[]
  /**
   * Injects the fault into a node, where it ends at `until` unless it is lifted before. Resolves with what was done to the
   * process, for faults on processes. Rejects with the reason when the node did not apply it.
   */
  inject(node: string, until: number): Promise<ProcessAct | undefined>
  /** Rejects with the reason when the node still has the fault. */
  lift(node: string): Promise<void>
  /**
   * Extends the lease of a fault, or injects it again into a node that lost it. Never rejects. Absent for faults without
   * leases: repeating those would be another fault, so the record must name them before they are injected.
   */
  readonly renew?: (node: string, until: number) => Promise<void>
  /** True when the lease does not outlast the fault, so that it must be renewed as soon as the end is known. */
  readonly endsWithLease?: boolean
  /** Takes over a fault that an earlier runner injected and did not lift. */
  readonly adopt?: (node: string, until: number) => void
}

export interface ActuatorContext {
  readonly target: ChaosTarget
  readonly processes: Processes
  readonly window: FaultWindow
  /** Id of the fault's rows, or of what its nodes hold. */
  readonly id: string
  readonly now: () => number
  /** True while another fault keeps the node from answering; it gets its row once it is back. */
  readonly isStopped: (node: string) => boolean
  /** True while a fault keeps the node's process dead, or stops it until the end of the run. */
  readonly isDown: (node: string) => boolean
  /** True for a node that joins later and has not started yet. */
  readonly isAwaited: (node: string) => boolean
  /** True when the testnet no longer exists. */
  readonly isGone: () => boolean
}

export function actuatorOf(compiled: CompiledFault, context: ActuatorContext): FaultActuator {
  const { target, id, window } = context
  const { fault, targets } = compiled
  const { action } = fault
  switch (action.kind) {
    case 'kill':
    case 'pause':
    case 'restart':
    case 'replace':
      return onceJoined(processAct(action, targets, context.processes), context.isAwaited)
    case 'partition':
    case 'latency':
    case 'bandwidth':
    case 'loss':
    case 'corruption': {
      const rows = rowsOf(compiled, target.testnet.nodes, id, 0)
      const item = (node: string, endsAt: number) => ({ ...rows.get(node)!, endsAt })
      return leasedActuator([...rows.keys()], target.links, item, context, (node, status) => {
        addCounters(window, node, status)
        if (status.failure !== undefined) window.failures.push({ node, message: status.failure })
      })
    }
    case 'run':
      throw new Error('a step is not injected into nodes: runStep runs it')
    case 'attack': {
      const { strategy, tactic, requestsPerSecond } = action
      const order = (_node: string, endsAt: number) => ({
        id,
        strategy,
        tactic,
        requestsPerSecond,
        victims: [...targets],
        endsAt,
      })
      return leasedActuator(target.testnet.attackers ?? [], attackStore(target.nodes, window), order, context)
    }
    case 'clock':
      return leasedActuator(targets, target.machines, (_node, endsAt) => ({ ...action, id, endsAt }), context)
    case 'cpu':
    case 'disk': {
      // A node may be too slow under a CPU limit to handle the request that lifts it, or crash at each start while it cannot write.
      const endsWithLease = action.kind === 'cpu' || failsWrites(action)
      const end = (): number =>
        window.injectedAt === null ? context.now() + window.plannedEnd - window.plannedStart : window.plannedEnd
      const item = (_node: string, until: number): HostFault => ({
        ...action,
        id,
        endsAt: endsWithLease ? Math.min(until, Math.ceil(end())) : until,
      })
      const counted = (node: string, status: HostFaultStatus): void => setHostCounters(window, node, status)
      // The supervisor may have given up on a node that could not write. The user asks whether it works once it can.
      const revive = failsWrites(action) ? (node: string) => context.processes.reviveCrashed(node) : undefined
      return leasedActuator(targets, withFinalZeros(target.machines), item, context, counted, { endsWithLease, revive })
    }
  }
}

/** Adds to the counters of the node's earlier processes. */
export function addCounters({ counters }: FaultWindow, node: string, status: FaultStatus): void {
  const used = status.links.filter(
    ({ heldBytes, delayedBytes, leakedBytes }) => heldBytes + delayedBytes + leakedBytes > 0,
  )
  const known = counters.find(entry => entry.node === node)
  const links = [...(known?.links ?? []), ...used.map(link => ({ ...link }))].slice(0, MAX_LISTED_LINKS)
  if (known) known.links = links
  else counters.push({ node, links })
}

/** Ignores counters of 0 until the fault ends: only the last ones can show that it has done nothing, and a node may never report them. */
const withFinalZeros = (store: ChaosTarget['machines']): Omit<ChaosTarget['machines'], 'inForce'> => ({
  put: async (...args) => {
    const status = await store.put(...args)
    return status && status.stoppedMs + status.delayedCalls + status.failedCalls > 0 ? status : undefined
  },
  end: (...args) => store.end(...args),
})

/** Keeps the newest counters of each process of the node. */
function setHostCounters(window: FaultWindow, node: string, { id: _, ...status }: HostFaultStatus): void {
  const others = (window.machines ?? []).filter(other => other.node !== node || other.since !== status.since)
  window.machines = [...others, { node, ...status }].slice(0, MAX_HOST_COUNTERS)
}

/** For link rows, faults of machines and attacks, which a store holds for each node under a lease. */
function leasedActuator<Item extends { readonly id: string; readonly endsAt: number }, Status>(
  targets: readonly string[],
  store: Omit<FaultStore<Item, Status>, 'inForce'>,
  item: (node: string, endsAt: number) => Item,
  { id, now, target, isStopped, isDown, isGone }: ActuatorContext,
  counted: (node: string, status: Status) => void = () => {},
  { endsWithLease = false, revive = async (_node: string): Promise<void> => {} } = {},
): FaultActuator {
  const lifting = new AbortController()
  // Faults must be lifted even when the run was aborted.
  const always = new AbortController().signal
  /** By node, the latest end of the fault's lease: after that it need not be lifted. */
  const lapses = new Map<string, number>()
  /** Lifting waits for these: a row must not arrive after its removal. */
  const renewals = new Map<string, Promise<void>>()
  /** For nodes that were stopped when the fault began: whether they accepted it later. */
  const late = new Map<string, Promise<boolean>>()
  const put = async (node: string, until: number, signal: AbortSignal, timeoutMs: number): Promise<void> => {
    const leased = item(node, Math.ceil(until))
    lapses.set(node, Math.max(lapses.get(node) ?? 0, Math.min(until, leased.endsAt)))
    const status = await store.put(node, leased, { signal, timeoutMs })
    if (status) counted(node, status)
  }
  const putWhenBack = async (node: string): Promise<boolean> => {
    while (!lifting.signal.aborted) {
      try {
        await put(node, lapses.get(node) ?? now(), lifting.signal, STOPPED_TIMEOUT_MS)
        return true
      } catch {
        await elapse(RETRY_MS, lifting.signal)
      }
    }
    return false
  }
  const end = async (node: string): Promise<void> => {
    // A node that was stopped for the whole time had no traffic to act on.
    if ((await late.get(node)) === false && isStopped(node)) return
    // The row of a node that does not answer ends with its lease: there is no need to retry after that.
    // No packet of a node that is down waits for it, so the heal must not either. Only a net agent can answer for it.
    while (!isDown(node) || target.fidelity === 'kernel') {
      try {
        const status = await store.end(node, id, { signal: always })
        if (status) counted(node, status)
        return
      } catch {
        // A node that only the end of its lease sets free needs time to report its counters.
        const left = (lapses.get(node) ?? 0) + (endsWithLease ? ALLOWANCE_MS : 0) - now()
        if (left <= 0 || isGone() || isDown(node)) return
        await revive(node)
        await elapse(Math.min(RETRY_MS, left), always)
      }
    }
  }
  return {
    targets,
    endsWithLease,
    inject: async (node, until) => {
      if (!isStopped(node)) {
        try {
          await put(node, until, always, INJECT_TIMEOUT_MS)
          return undefined
        } catch (error) {
          if (!isStopped(node)) throw error
        }
      }
      lapses.set(node, until)
      late.set(node, putWhenBack(node))
      return undefined
    },
    renew: async (node, until) => {
      // One at a time for each node: an answer may take longer than the renewal interval.
      if (lifting.signal.aborted || renewals.has(node)) return
      const renewal = put(node, until, lifting.signal, INJECT_TIMEOUT_MS)
        .catch(() => {})
        .finally(() => renewals.delete(node))
      renewals.set(node, renewal)
      await renewal
    },
    lift: async node => {
      lifting.abort()
      await renewals.get(node)
      await end(node)
      await revive(node)
    },
  }
}

function processAct(action: ProcessAction, targets: readonly string[], processes: Processes): FaultActuator {
  /** Identifies this fault among others on the same node. */
  const ends = new Map<string, number>()
  switch (action.kind) {
    case 'kill': {
      const options = { how: action.how, loss: action.wipe ? ({ kind: 'wipe' } as const) : action.loss }
      return {
        targets,
        inject: async (node, until) => {
          ends.set(node, until)
          return await processes.kill(node, until, options)
        },
        lift: async node => await processes.revive(node, ends.get(node) ?? 0),
        adopt: (node, until) => {
          ends.set(node, until)
          processes.adopt(node, 'kill', until)
        },
      }
    }
    case 'pause':
      return {
        targets,
        inject: async (node, until) => {
          ends.set(node, until)
          return await processes.pause(node, until)
        },
        lift: async node => await processes.resume(node, ends.get(node) ?? 0),
        adopt: (node, until) => {
          ends.set(node, until)
          processes.adopt(node, 'pause', until)
        },
      }
    case 'restart':
      return { targets, inject: async node => await processes.restart(node), lift: async () => {} }
    case 'replace':
      return {
        targets,
        inject: async (node, until) => await processes.replace(node, until, action),
        lift: async node => (action.keep ? undefined : await processes.restore(node)),
      }
  }
}

/** Refuses nodes that have not joined yet: they have no process to act on. */
function onceJoined(act: FaultActuator, isAwaited: (node: string) => boolean): FaultActuator {
  const refused = new Set<string>()
  return {
    ...act,
    inject: async (node, until) => {
      if (!isAwaited(node)) return await act.inject(node, until)
      refused.add(node)
      throw new Error('it has not joined yet: select other nodes, or begin the fault later')
    },
    lift: async node => {
      if (!refused.has(node)) await act.lift(node)
    },
  }
}
