// Makes a reorg of a given depth, in three steps. First all producers stop on one block. Then, behind a partition, each
// side builds its branch to a given height. Finally the partition ends.
//
// The *losers* are the nodes that give up their branch for that of the *winners*. The *maker* is the one loser that
// produces blocks.

import type { BlockRef } from '../../../api/observing/observation.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { heightAt } from '../../history/rounds.ts'
import { inFlightMs } from '../../history/spans.ts'
import type { NodeChain } from '../../model/chain/convergence.ts'
import { type CompiledFault, rowId } from '../../model/network/link-rules.ts'
import { ALLOWANCE_MS, LEASE_MS, limitAfterFaultsMs, RENEW_MS } from '../../model/run-length.ts'
import { linkActuator } from '../families/links.ts'
import type { FaultRun, LiveTestnet } from '../fault-run.ts'
import type { ReorgAction } from './roles.ts'
import { producersAmong, type ReorgRoles, rolesIn } from './roles.ts'

/** Services get this long to read the branch that is to be lost. Libraries such as ethers poll every 4 s. */
const SERVICES_READ_MS = 4_500

/** The heights at which a producer may produce blocks. */
interface Heights {
  readonly from?: number
  readonly to?: number
}

export async function runReorg(compiled: CompiledFault<ReorgAction>, run: FaultRun): Promise<void> {
  const { net, window, signal } = run
  const { action: size, name, repetition } = compiled.fault
  const cut = (ended: AbortSignal): Promise<void> => run.keepInForce(linkActuator(compiled, run), { signal: ended })
  const roles = rolesIn(compiled, net.testnet)
  const producers = new Producers(run, rowId(net.experiment.name, repetition?.of ?? name))
  const deadline = window.plannedStart + required(compiled.fault.durationMs, 'the time limit of fault', name)
  const fork = await stopOnOneBlock(net, producers, deadline, signal)
  if (fork) {
    run.report({ reorg: { fork } })
    const ended = new AbortController()
    const either = AbortSignal.any([signal, ended.signal])
    const steps = [cut(either), buildBranches(run, roles, size, producers, deadline, either)]
    await Promise.all(steps.map(step => step.finally(() => ended.abort())))
    run.report({ plannedEnd: Math.min(window.plannedEnd, window.liftedAt ?? window.plannedEnd) })
  } else {
    // The fault counts as one that could not begin, like one whose event never came. The run can then still fail, as it
    // should if the nodes disagree because earlier faults have split the network for good.
    run.giveUp('the nodes did not agree on a block from which to fork')
  }
  // The losers must not lengthen their own branch, or the reorg would be deeper. So they may not produce the block
  // right above its tip. The winning branch is longer, so they can produce again as soon as they have switched.
  const lost = window.reorg?.lost
  await producers.release(lost ? roles.losers : [], { from: (lost?.height ?? 0) + 2 }, run.onLasting)
}

/**
 * Stops the producers, and returns the block on which all running nodes have come to rest. While their heads differ, it
 * allows one more height at a time.
 */
async function stopOnOneBlock(
  net: LiveTestnet,
  producers: Producers,
  deadline: number,
  signal: AbortSignal,
): Promise<BlockRef | undefined> {
  const { sampler, now, testnet } = net
  const names = testnet.nodes.map(({ name }) => name)
  while (now() < deadline && !signal.aborted) {
    const to = heightAt(sampler.rounds, Number.POSITIVE_INFINITY) + 1
    await producers.allow(names, { to })
    const since = now()
    const atRest = () => {
      // Two rounds of samples must agree, because a client may have been producing a block when its limit came.
      const [first, last] = sampler.rounds.slice(-2).map(({ at, views }) => at >= since && headOf(net, names, views))
      return first && last && first.hash === last.hash && last.height >= to ? last : undefined
    }
    await sampler.until(rounds => heightAt(rounds, Number.POSITIVE_INFINITY) >= to || undefined, deadline, signal)
    const patienceMs = inFlightMs(testnet.blockIntervalMs) + 3 * sampler.intervalMs
    const fork = await sampler.until(atRest, Math.min(deadline, now() + patienceMs), signal)
    if (fork) return fork
  }
  return undefined
}

/** Resolves when both branches are complete and noted in the window, at the deadline, or when the signal aborts. */
async function buildBranches(
  { net, window, report }: FaultRun,
  { losers, maker, winners }: ReorgRoles,
  { depth, newBlocks }: ReorgAction,
  producers: Producers,
  deadline: number,
  signal: AbortSignal,
): Promise<void> {
  const { sampler } = net
  const reorg = required(window.reorg, 'the fork of the reorg')
  const until = <T>(find: (views: readonly NodeChain[]) => T | undefined) =>
    sampler.until(rounds => find(rounds.at(-1)?.views ?? []), deadline, signal)
  const workOf = async (node: string): Promise<bigint> => {
    const status = await net
      .clientOf(node)
      .status({ signal })
      .catch(() => undefined)
    return BigInt(status?.head.work ?? 0)
  }
  await producers.allow([...losers, ...winners], { to: reorg.fork.height })
  if (!(await until(() => window.injectedAt ?? undefined))) return
  await producers.allow(maker === undefined ? [] : [maker], { to: reorg.fork.height + depth })
  // Where the difficulty adapts, the longer branch may have less work, and the losers would not switch to it. The
  // winners then add one block at a time until it has more.
  for (let to = reorg.fork.height + newBlocks; ; to++) {
    await producers.allow(winners, { to })
    const tips = await until(views => {
      const lost = headOf(net, losers, views)
      const winner = views.find(({ name, height }) => winners.includes(name) && height >= to)
      return lost && lost.height >= reorg.fork.height + depth && winner ? { lost, winner } : undefined
    })
    if (!tips) return
    const { lost, winner } = tips
    const [lostWork, work] = await Promise.all([
      workOf(required(maker, 'the producer of the losing branch')),
      workOf(winner.name),
    ])
    if (lostWork > 0 && work <= lostWork) continue
    report({
      reorg: {
        ...reorg,
        lost,
        won: { hash: required(winner.recent[0], 'the head of', winner.name), height: winner.height },
      },
    })
    const isUsed = net.testnet.nodes.some(({ name, services }) => losers.includes(name) && services?.length)
    if (isUsed) await sampler.until(() => undefined, Math.min(deadline, net.now() + SERVICES_READ_MS), signal)
    return
  }
}

/**
 * Returns the head that these nodes share, or undefined if they differ. Nodes that a fault has stopped do not count.
 */
function headOf(net: LiveTestnet, nodes: readonly string[], views: readonly NodeChain[]): BlockRef | undefined {
  const byName = new Map(views.map(view => [view.name, view]))
  const [first, ...others] = nodes.filter(node => !net.isStopped(node)).map(node => byName.get(node))
  const hash = first?.recent[0]
  return hash && others.every(view => view?.recent[0] === hash) ? { hash, height: first.height } : undefined
}

/**
 * Limits the heights at which each producer may make blocks, under leases. A node that misses a limit gets it with the
 * next renewal.
 */
class Producers {
  readonly #net: LiveTestnet
  readonly #machines: FaultRun['target']['machines']
  readonly #id: string
  readonly #limits = new Map<string, Heights>()
  readonly #released = new AbortController()
  /** Each node gets one request at a time, so that an old limit cannot overtake a new one. */
  readonly #requests = new Map<string, Promise<unknown>>()

  constructor({ net, target }: FaultRun, id: string) {
    this.#machines = target.machines
    this.#net = net
    this.#id = id
    void this.#renew()
  }

  /** Allows the producers among these nodes to make blocks only at these heights. */
  async allow(nodes: readonly string[], heights: Heights): Promise<void> {
    const names = producersAmong(this.#net.testnet.nodes).flatMap(({ name }) => (nodes.includes(name) ? name : []))
    for (const name of names) this.#limits.set(name, heights)
    await Promise.all(names.map(name => this.#put(name, LEASE_MS)))
  }

  /** Ends all limits. Only the nodes in `kept` get `heights` as a new limit, which lasts until the heal is over. */
  async release(kept: readonly string[], heights: Heights, onLasting: FaultRun['onLasting']): Promise<void> {
    const { experiment } = this.#net
    this.#released.abort()
    await Promise.all(
      [...this.#limits.keys()].map(async node => {
        if (!kept.includes(node)) return await this.#end(node)
        this.#limits.set(node, heights)
        await this.#put(node, limitAfterFaultsMs(experiment.heal) + ALLOWANCE_MS)
        onLasting(() => this.#end(node))
      }),
    )
  }

  /** Renews the leases of all limits, until `release` is called. */
  async #renew(): Promise<void> {
    const { signal } = this.#released
    for (await pause(RENEW_MS, signal); !signal.aborted; await pause(RENEW_MS, signal))
      await Promise.all([...this.#limits.keys()].map(node => this.#put(node, LEASE_MS)))
  }

  /** Sends the node its current limit, with a lease of `lastsMs`. */
  #put(node: string, lastsMs: number): Promise<void> {
    const { now } = this.#net
    return this.#enqueue(node, options => {
      const limit = { kind: 'production', id: this.#id, ...this.#limits.get(node) } as const
      return this.#machines.put(node, { ...limit, endsAt: Math.ceil(now() + lastsMs) }, options)
    })
  }

  /** Removes the node's limit. */
  #end(node: string): Promise<void> {
    return this.#enqueue(node, options => this.#machines.end(node, this.#id, options))
  }

  /** Makes the request once the node's earlier requests have ended. It ignores errors. */
  async #enqueue(node: string, request: (options: { signal: AbortSignal }) => Promise<unknown>): Promise<void> {
    const before = this.#requests.get(node) ?? Promise.resolve()
    const done = before.then(() => request({ signal: new AbortController().signal })).catch(() => {})
    this.#requests.set(node, done)
    await done
  }
}
