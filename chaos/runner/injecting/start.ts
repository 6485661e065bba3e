// Starts a fault: waits for its time or its trigger, and picks its targets. What happened goes into `record.starts`.

import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { faultTypeOf } from '../../faults/table.ts'
import { reportsRounds } from '../../history/chain/consensus-rounds.ts'
import { validatorsAt } from '../../history/chain/validator-sets.ts'
import { commandRunOf } from '../../history/command-runs.ts'
import { heightAt } from '../../history/rounds.ts'
import type { FaultStart, RecordedEvent } from '../../journal/record.ts'
import { type CompiledFault, isLasting } from '../../model/network/link-rules.ts'
import { longestWaitMs, usualWaitMs } from '../../model/run-length.ts'
import { heaviestNodes, matchingNodes } from '../../model/select.ts'
import { isMomentary, isOverOnceInjected } from '../../model/traits.ts'
import {
  eventTypes,
  holdsDuringDelay,
  holdsNode,
  isSynced,
  type SampledState,
  watchedNodes,
  watchedText,
} from '../../model/triggers.ts'
import { type ExperimentFault, isFailpoint, type Trigger } from '../../model/values.ts'
import { whyUnreachable } from '../observing/client-code.ts'
import type { Session } from '../session.ts'
import type { Failpoint } from './failpoint.ts'
import { type WaitEnd, waitForBoundary } from './start-at-boundary.ts'

/**
 * An event that keeps recurring, such as `signed`, is skipped if it is older than this. It may arrive that late after a
 * pause of its node or a break in the stream. The fault would miss its moment, and a new event will follow.
 */
const STALE_MS = 2_000
/** Clients that have named no next proposer in this many blocks never will. */
const SILENT_BLOCKS = 3
const NO_NEXT_PROPOSER = 'no node reports the next proposer (docs/guides/timing.md)'

type Cause = NonNullable<FaultStart['cause']>
type Picked = NonNullable<FaultStart['picked']>

/**
 * Resolves with true when the fault is due and `session.compiled` has its targets. Resolves with false if the fault
 * cannot begin, or a signal aborts. The caller must have waited for the fault in `when.after`.
 */
export async function waitForStart(
  session: Session,
  compiled: CompiledFault,
  { startedAt, failpoint, calledOff }: { startedAt: number; failpoint: Failpoint; calledOff: AbortSignal | undefined },
): Promise<boolean> {
  const { record, now } = session
  const signal = calledOff ? AbortSignal.any([session.signal, calledOff]) : session.signal
  const { fault } = compiled
  const { when, select } = fault
  if (!when) await pause(startedAt + fault.atMs - now(), signal)
  if (signal.aborted || !(when || select.pick)) return !signal.aborted
  const start = session.recorder.start(fault.name)
  const giveUp = (reason: string): false => {
    if (signal.aborted) return false
    session.recorder.start(fault.name, { failure: reason })
    session.recorder.note(`${fault.name} did not begin: ${reason}`)
    return false
  }
  if (when) {
    const before = record.windows.find(window => window.fault === when.after?.fault)
    const step = when.after && commandRunOf(record, when.after.fault)
    if (step && step.exitCode !== 0) return giveUp(`the step ${step.name} failed`)
    // With `when.after`, this fault waits until the fault `before` is over, and does not begin if that one never was. A
    // fault that is never undone, such as an upgrade, counts as over when all its targets have it.
    const isPermanent = session.compiled.some(
      each => each.fault.name === before?.fault && isLasting(each) && isOverOnceInjected(each.traits),
    )
    const overAt = isPermanent ? before?.injectedAt : before?.liftedAt
    if (when.after && !overAt && !followsMissedFunction(session, when)) return false
    // The trigger counts from the moment when the lifting of `before` began, and not from its end. Otherwise it would
    // miss the events of the nodes that are back first. A repetition also waits for its period to pass.
    const afterAt = before && overAt ? Math.max(overAt, before.plannedStart + (when.after?.periodMs ?? 0)) : now()
    const stageAt = fault.stage
      ? startedAt + fault.stage.atMs
      : required(session.enteredAt('inject'), 'the start of the injection')
    const since = when.after ? afterAt : stageAt
    await pause(since - now(), signal)
    const cause = await waitForCause(session, compiled, when, { since, failpoint, signal })
    if (typeof cause === 'string') return giveUp(cause)
    session.recorder.start(fault.name, { cause })
    // If a failpoint has triggered the fault, it now holds a node. It is released at the first moment at which the
    // fault no longer needs it: before `when.delay`, after that delay, or later in injection.ts. If only the node of
    // the event matters, the other nodes go on right away.
    if (!holdsDuringDelay(when)) await failpoint.release()
    else if (select.pick === 'event-node' || when.event === 'function') failpoint.releaseAllBut(cause.node)
    await pause(cause.at + when.delayMs - now(), signal)
    if (!holdsNode(compiled) && !failpoint.isKept) await failpoint.release()
  }
  if (select.pick && !signal.aborted) {
    const picked = await pickTargets(session, fault, signal, start.cause)
    if (typeof picked === 'string') return giveUp(picked)
    session.recorder.start(fault.name, { picked })
    session.retarget(fault.name)
  }
  const aimed = session.compiledFault(fault.name)
  const failure = signal.aborted ? undefined : await faultTypeOf(fault.action).trigger?.wait(aimed, session)
  if (failure !== undefined) return giveUp(failure)
  return !signal.aborted
}

/**
 * Returns whether the fault waits for a function, and comes after a fault that has waited in vain for another function.
 * It may then begin anyway: such faults follow each other only so that one node is hit at a time, and neither depends
 * on the other.
 */
function followsMissedFunction({ missedFunctions }: Session, { event, name, after }: Trigger): boolean {
  const missed = after && missedFunctions.get(after.fault)
  return event === 'function' && missed !== undefined && missed !== name
}

/** Returns what triggered the fault, or the reason why nothing did. */
async function waitForCause(
  session: Session,
  compiled: CompiledFault,
  when: Trigger,
  { since, failpoint, signal }: { since: number; failpoint: Failpoint; signal: AbortSignal },
): Promise<Cause | string> {
  const { height, event } = when
  const { testnet, now } = session
  const withinMs = longestWaitMs(compiled, session.compiled, testnet)
  if (when.boundary !== undefined) return await waitForBoundary(session, compiled.fault.name, when, withinMs, signal)
  const deadline = now() + withinMs
  const end = { deadline, signal }
  const waitFor = <T>(what: string, wait: Promise<T>): Promise<T> =>
    session.showWait(`${what}, to begin ${compiled.fault.name}`, deadline, wait)
  if (height !== undefined)
    return (await waitFor(`height ${height}`, reachHeight(session, compiled, height, end)))
      ? { at: now(), height }
      : `no node reached height ${height}`
  if (event === undefined) return { at: now() }
  const refusal = isFailpoint(when) && (await failpoint.arm(deadline))
  if (refusal) return refusal
  const { did, heightIn, isIn, recurs } = eventTypes[event]
  const watched = new Map(watchedNodes(compiled.fault, testnet.nodes).map(node => [node.name, node]))
  // This is the highest final height at the start of the wait. Only a higher one counts for the event `finalized`.
  const finalized = session.record.samples.reduce(
    (most, { at, status }) => (at <= since ? Math.max(most, status?.finalized.height ?? 0) : most),
    0,
  )
  // Nodes report most events themselves (`heightIn`). States such as `stalled` (`isIn`) and the event `restarted` show
  // only in the samples.
  const waitForEvent = (): Promise<Cause | undefined> => {
    if (heightIn)
      return findFirstEvent(session, end, ({ node, event: report }) => {
        const watchedNode = watched.get(node)
        if (!watchedNode || report.at < since || (recurs && report.at < now() - STALE_MS)) return undefined
        if (report.kind === 'failpoint' && report.id !== failpoint.id) return undefined
        const held = report.kind === 'failpoint' && { heldAt: report.where }
        const height = heightIn(report, watchedNode, finalized)
        // The node's clock may be a little ahead.
        return height === undefined ? undefined : { at: Math.min(report.at, now()), node, height, ...held }
      })
    if (isIn) return firstInState(session, end, watched, since, state => isIn(state, testnet))
    return firstRestart(session, end, watched, since, restartedFrom(session, compiled) ?? since)
  }
  const cause = await waitFor(`the event \`${event}\``, waitForEvent())
  if (cause) return cause
  // The event has not come. The rest looks for the most helpful reason.
  const isUnobservable =
    event === 'signed' && !session.record.events.some(({ event }) => event.kind === 'block' && event.producer)
  if (isUnobservable) return 'no node reports who produces its blocks (docs/guides/own-client.md)'
  if (event === 'later-round' && !reportsRounds(session.record))
    return 'no node has reported a consensus round: wait for `stalled`, or report `consensus` (docs/guides/own-client.md)'
  const noFunction = !signal.aborted && (await whyUnreachable(session, compiled.fault))
  if (noFunction) return noFunction
  const nobody = watchedText(compiled.fault, testnet.nodes, 'no node', 'none of')
  const missed = `${nobody}${watched.size === 1 ? ' never' : ''} ${did} within ${span(withinMs)} (\`when.within\`)`
  if (event !== 'function' || !when.name) return missed
  session.missedFunctions.set(compiled.fault.name, when.name)
  if (when.during) return missed
  return `${missed}; if only a start calls \`${when.name}\`, write \`during: start\` and add a kill`
}

/**
 * Returns the first result of `find` for the events so far and those that come; undefined at the deadline or after
 * an abort.
 */
async function findFirstEvent<T>(
  { recorder, now }: Session,
  { deadline, signal }: WaitEnd,
  find: (event: RecordedEvent) => T | undefined,
): Promise<T | undefined> {
  let result: T | undefined
  const found = new AbortController()
  const listener = (event: RecordedEvent): void => {
    result ??= find(event)
    if (result !== undefined) found.abort()
  }
  recorder.record.events.forEach(listener)
  recorder.listeners.add(listener)
  await pause(deadline - now(), AbortSignal.any([signal, found.signal]))
  recorder.listeners.delete(listener)
  return result
}

/** Waits for a sample from after `since` in which one of the nodes is in the state. */
function firstInState(
  { sampler }: Session,
  { deadline, signal }: WaitEnd,
  watched: ReadonlyMap<string, unknown>,
  since: number,
  isIn: (state: SampledState) => boolean,
): Promise<Cause | undefined> {
  const heads = new Map<string, { readonly key: string; readonly firstAt: number }>()
  return sampler.until(
    rounds => {
      const round = rounds.at(-1)
      for (const [node, { head, startedAt, consensus }] of round?.digests ?? []) {
        const at = round?.answeredAt.get(node) ?? 0
        if (!watched.has(node) || at < since) continue
        const before = heads.get(node)
        // `stillMs` is the time for which one process has shown the same head. It starts over with a new process,
        // because a node that was down has not stalled.
        const key = `${startedAt} ${head.hash}`
        const firstAt = before?.key === key ? before.firstAt : at
        heads.set(node, { key, firstAt })
        if (isIn({ stillMs: at - firstAt, consensus })) return { at, node, height: head.height }
      }
      return undefined
    },
    deadline,
    signal,
  )
}

/**
 * Returns the start of the fault in `when.after`, if that fault acts only at its start, as a restart does. A quick node
 * answers again before that fault is lifted, so the wait for `restarted` must count new processes from this time on.
 */
function restartedFrom({ compiled, record }: Session, { fault: { when } }: CompiledFault): number | undefined {
  const before = compiled.find(({ fault }) => fault.name === when?.after?.fault)
  if (!before || !isMomentary(before.traits) || before.traits.staggerMs) return undefined
  return record.windows.find(({ fault }) => fault === before.fault.name)?.plannedStart
}

/**
 * Waits until a watched node answers with a new process, which is one that had not answered by the time `from`. The
 * first process of a node that joins late is no restart.
 */
function firstRestart(
  { sampler, recorder, record }: Session,
  { deadline, signal }: WaitEnd,
  watched: ReadonlyMap<string, unknown>,
  since: number,
  from: number,
): Promise<Cause | undefined> {
  const known = new Map<string, number>()
  for (const { node, at, status } of record.samples) if (status && at <= from) known.set(node, status.startedAt)
  const isNew = (node: string, startedAt: number): boolean =>
    startedAt > (known.get(node) ?? from) && startedAt !== recorder.newcomers.byName.get(node)?.startedAt
  return sampler.until(
    rounds => {
      for (const [node, { startedAt, head }] of rounds.at(-1)?.digests ?? [])
        if (watched.has(node) && isNew(node, startedAt))
          return { at: Math.max(startedAt, since), node, height: head.height }
      return undefined
    },
    deadline,
    signal,
  )
}

/**
 * Resolves with true once the chain has reached the height or all targets have halted there, and otherwise with
 * undefined at the deadline.
 */
async function reachHeight(session: Session, compiled: CompiledFault, height: number, { deadline, signal }: WaitEnd) {
  const { sampler, recorder } = session
  const { fault, targets } = compiled
  const highest = (): number => heightAt(sampler.rounds, Number.POSITIVE_INFINITY)
  if (highest() > height)
    recorder.note(`${fault.name} begins immediately: it waits for height ${height}, and the chain is at ${highest()}`)
  // At the height of an upgrade, the old release may exit before a sample shows that block, or refuse to execute it. No
  // sample then has this height, so the halt of all targets counts too.
  const hasHalted = (node: string): boolean => session.halts.some(halt => halt.node === node && halt.height === height)
  // A fault on a link between chains has no targets.
  const haveAllHalted = (): boolean => targets.length > 0 && targets.every(hasHalted)
  return await sampler.until(() => highest() >= height || haveAllHalted() || undefined, deadline, signal)
}

/** Returns the targets, or the reason why there are none. */
async function pickTargets(
  session: Session,
  { select }: ExperimentFault,
  signal: AbortSignal,
  cause?: Cause,
): Promise<Picked | string> {
  const candidates = matchingNodes(session.testnet.nodes, select)
  if (select.pick === 'event-node') return { nodes: [required(cause?.node, 'the node of the event')] }
  if (select.pick === 'next-proposer') return await nextProposer(session, candidates, signal)
  const weights = validatorsAt(session.history())
  const weighed = candidates.map(node => ({ ...node, weight: weights.get(node.name) ?? 0 }))
  const nodes = heaviestNodes(
    weighed.filter(({ name, weight }) => weight > 0 && !session.isStopped(name)),
    select.count,
  ).map(({ name }) => name)
  return nodes.length > 0 ? { nodes } : 'none of the selected nodes is a running validator'
}

/**
 * Waits for a new head after which it is the turn of a running candidate. The head must be younger than half a block
 * interval, or the next block may be on its way already.
 */
async function nextProposer(
  session: Session,
  candidates: Session['testnet']['nodes'],
  signal: AbortSignal,
): Promise<Picked | string> {
  const { testnet, now } = session
  const blocks = session.record.events.flatMap(({ event }) => (event.kind === 'block' && !isSynced(event) ? event : []))
  const isUnreported = blocks.every(block => block.nextProposer === undefined)
  if (isUnreported && new Set(blocks.map(({ height }) => height)).size >= SILENT_BLOCKS) return NO_NEXT_PROPOSER
  const withinMs = usualWaitMs(testnet)
  let newest: { hash: string; nextProposer: string; delayMs: number } | undefined
  let highest = 0
  /**
   * A block's `delayMs` is its age on arrival, by the time in its header. On some chains those times lag, so that every
   * block looks old. The least delay of any block is taken as that lag, and is subtracted.
   */
  let leastDelayMs = Number.POSITIVE_INFINITY
  const deadline = now() + withinMs
  const turn = findFirstEvent(session, { deadline, signal }, ({ event }) => {
    // A `block` event names the next proposer. The `head` event of the same block then shows that its turn has begun.
    if (event.kind === 'block' && event.nextProposer !== undefined && !isSynced(event)) {
      leastDelayMs = Math.min(leastDelayMs, event.delayMs)
      if (event.height > highest) newest = { ...event, nextProposer: event.nextProposer }
    }
    if (event.kind !== 'head' || event.hash !== newest?.hash || event.height <= highest) return undefined
    highest = event.height
    const ageMs = now() - event.at + newest.delayMs - leastDelayMs
    const proposer = newest.nextProposer
    const node = candidates.find(({ validator }) => validator === proposer)
    if (!node || session.isStopped(node.name) || ageMs > testnet.blockIntervalMs / 2) return undefined
    return { nodes: [node.name], height: event.height + 1 }
  })
  const picked = await session.showWait('the turn of a selected validator', deadline, turn)
  if (picked) return picked
  return newest
    ? `within ${span(withinMs)} no new block named a selected, running node as the next proposer`
    : NO_NEXT_PROPOSER
}
