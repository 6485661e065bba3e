// The lifecycle of the testnet supervisor: it starts the nodes, serves the control endpoint, runs until it is stopped,
// and ends the nodes. Their data are kept, except at the end of a ttl and when the owner of a temporary testnet is
// gone.

import type { Server } from 'node:net'
import { hasListedNodes } from '../../api/testnet/attached.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { alarmAt } from '../../foundation/async/alarm.ts'
import { required } from '../../foundation/required.ts'
import { upAdvice } from '../advice.ts'
import { LocalError } from '../errors.ts'
import { runsPrograms, withoutKnownSecrets } from '../secrets/known.ts'
import { type NodeSite, processSite, type SiteOptions } from '../site.ts'
import { discardUnused, isUnused, keepFromNowOn } from '../state/own-folder.ts'
import { hasAttachedNodes, readRecord, type TestnetRecord } from '../state/record.ts'
import { testnetFolder } from '../state/state-folder.ts'
import { isUnproven } from '../state/testnets.ts'
import { clearEngine, deleteTestnet } from '../stop/delete-testnet.ts'
import { leaveStopped } from '../stop/stop-testnet.ts'
import { serveControl } from './control.ts'
import { awaitJoins } from './joining.ts'
import type { LocalMetrics } from './metrics.ts'
import { scrapeTargets, writeTargets } from './targets-file.ts'
import { TestnetSupervisor } from './testnet-supervisor.ts'

export type EndCause = 'signal' | 'request' | 'ttl'

export interface SuperviseOptions {
  readonly root: string
  readonly name: string
  /** Time for all nodes to get ready. */
  readonly readyTimeoutMs: number
  /** With true, the first node that cannot run ends the start, and the testnet is deleted. */
  readonly needsAllNodes?: boolean
  /** Aborted to stop the testnet in order. */
  readonly stop: AbortSignal
  /** Aborted to kill the nodes instead of waiting for a clean end. */
  readonly force?: AbortSignal
  /** Whether the testnet exists only for its owner, so that nobody would resume it. That ends when it is detached. */
  readonly isTemporary?: () => boolean
  /** Is called at the end. If it returns true, the testnet is deleted with its data. */
  readonly isUnwanted?: () => boolean
  readonly onChange?: (record: TestnetRecord) => void
  readonly onReady?: (record: TestnetRecord) => void
  readonly warn: (message: string) => void
}

/**
 * Resolves with the cause of the end when no process is left. Throws LocalError when the nodes did not get ready; then
 * no process is left either. A folder that never had a chain is removed, any other is kept for the next `up`.
 */
export async function supervise(options: SuperviseOptions): Promise<EndCause> {
  const { root, name, stop, warn } = options
  const folder = testnetFolder(root, name)
  const record = readRecord(folder)
  if (record === undefined)
    throw new LocalError('not-found', `there is no testnet ${name} to run`, 'start it with `trellis up FILE`')
  const lost = new AbortController()
  const site = await chooseSite({
    folder,
    record,
    warn,
    keepsData: () => !options.isTemporary?.(),
    onLost: what => lost.abort(processLost(record, what)),
  })
  const supervisor = new TestnetSupervisor({
    folder,
    record,
    site,
    warn,
    ...(options.onChange && { onChange: options.onChange }),
  })
  const requested = new AbortController()
  const relays = record.relays && new (await import('../../runtime/wire/testnet-relays.ts')).TestnetRelays()
  const requiredRelays = () => required(relays, 'the relays of testnet', name)
  let control: Server | undefined
  let metrics: LocalMetrics | undefined
  options.force?.addEventListener('abort', () => void supervisor.stop(true))
  const timeUp = new AbortController()
  const cancelAlarm = record.endsAt === undefined ? () => {} : alarmAt(record.endsAt, () => timeUp.abort())
  const ended = AbortSignal.any([stop, requested.signal, timeUp.signal, lost.signal])
  let failure: unknown
  const isListed = hasListedNodes((record.testnet as Partial<Testnet>).spec ?? { groups: [] })
  try {
    await site.open(ended)
    for (const relay of record.relays ?? []) {
      if (!site.accept) throw new Error('this site has no relays to other testnets')
      await site.accept(relay.at, inner => void requiredRelays().carry(inner, relay))
    }
    if (isListed) {
      const { identifyNodes } = await import('../attached/configs.ts')
      const { testnet, expanded } = await identifyNodes(folder, supervisor.record, site, ended)
      supervisor.setIdentities(testnet, expanded.nodes)
      await site.identified?.(expanded)
    }
    await supervisor.bringJumps()
    ended.throwIfAborted()
    supervisor.start()
    control = await serveControl(folder, {
      record: () => supervisor.record,
      stop: () => requested.abort(),
      act: (node, action, terms) => supervisor.act(node, action, terms),
      links: (call, request) => site.links(call, request),
      putRelayRow: row => void requiredRelays().rows.apply(row),
      endRelayRow: id => requiredRelays().endRow(id),
    })
    const { serveMetrics } = await import('./metrics.ts')
    metrics = await serveMetrics(folder, supervisor)
    // The addresses do not change while a testnet supervisor runs.
    writeTargets(folder, scrapeTargets(supervisor.record, metrics.port))
    await supervisor.ready(options.readyTimeoutMs, ended, options.needsAllNodes)
    if (record.restored) await (await import('../saved/restore.ts')).checkRestored(folder, supervisor.record, ended)
    ended.throwIfAborted()
    if (record.restored) keepFromNowOn(folder)
    options.onReady?.(supervisor.record)
    void awaitJoins(supervisor, ended)
    if (!ended.aborted) await new Promise(resolve => ended.addEventListener('abort', resolve, { once: true }))
  } catch (error) {
    if (!ended.aborted) failure = error
  }
  failure ??= lost.signal.reason
  // The owner cannot do this, because the folder that notes the secrets may be gone by then.
  if (failure && runsPrograms(record)) failure = withoutKnownSecrets(folder, supervisor.record, failure)
  // The orderly end that follows reports its processes as lost too.
  const whatWasLost: string | undefined = lost.signal.reason?.message
  cancelAlarm()
  const lacksNeededNode =
    options.needsAllNodes === true && failure instanceof LocalError && failure.code === 'node-failed'
  await supervisor.stop(lacksNeededNode || options.force?.aborted)
  control?.close()
  await metrics?.close()
  await relays?.stop()
  await site.close()
  let by: EndCause = 'signal'
  if (requested.signal.aborted) by = 'request'
  else if (timeUp.signal.aborted && !stop.aborted) by = 'ttl'
  // Restored data must not be resumed until they have been checked. Deleting them loses nothing, because the saved file
  // has them. An attached testnet has no data, but its record must tell why it was lost.
  const keepsNothing = isUnproven({ folder, record }) || (hasAttachedNodes(record) && !whatWasLost)
  const isDeleted =
    (by === 'ttl' && failure === undefined) ||
    (keepsNothing && by !== 'request') ||
    lacksNeededNode ||
    options.isUnwanted?.()
  if (isDeleted || (by !== 'request' && isUnused(folder)))
    await clearEngine(folder, record).catch(error => warn(error.message))
  if (isDeleted) deleteTestnet(folder)
  else if (by === 'request' || !discardUnused(folder))
    leaveStopped(folder, { ...supervisor.record, reason: whatWasLost })
  if (failure !== undefined) throw failure
  return by
}

/** Returns the site at which the record's nodes run. The code for container engines is loaded only if it is needed. */
async function chooseSite(options: SiteOptions): Promise<NodeSite> {
  if (!options.record.engine) return processSite(options)
  if ((options.record.testnet as Testnet).spec.compose)
    return (await import('../containers/compose/site.ts')).composeSite(options)
  if (hasAttachedNodes(options.record)) return (await import('../containers/attached/site.ts')).attachedSite(options)
  return new (await import('../containers/images/site.ts')).ImageSite(options)
}

const processLost = (record: TestnetRecord, what: string): LocalError =>
  new LocalError('no-network', `${what}, and all nodes with it`, upAdvice(record))
