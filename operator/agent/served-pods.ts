// Keeps the kernel links (`KernelLinks`) of each pod on this machine that a runner has named. It also remembers which
// callers and pods the API server has confirmed.

import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { isIPv4 } from 'node:net'
import { join } from 'node:path'
import { pause } from '../../foundation/async/pause.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { StoredFormat } from '../../foundation/stored-format.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { type MachineLine, PodDelays } from '../../runtime/network/delay-line/pod-delays.ts'
import { toolsIn } from '../../runtime/network/kernel.ts'
import { KernelLinks } from '../../runtime/network/kernel-links.ts'
import { DEFAULT_MAX_LEASE_MS } from '../../runtime/network/limits.ts'
import { REMOVE_GATE } from '../../runtime/network/nftables/gate.ts'
import { type Primitive, tryPrimitives, withDelayLine } from '../../runtime/network/preflight.ts'
import type { ContainerOrder, PodReference } from '../../runtime/network/protocol.ts'
import type { AgentAdmitted, AgentRequest } from '../../runtime/network/server.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { GROUP_LABEL, nodeOfPod } from '../build/names.ts'
import type { AgentAdmission, AgentCaller } from './admission.ts'
import { ContainerSignals } from './container-signals.ts'
import { openPodNetwork, type PodNetwork } from './pod-network.ts'

/** A caller that changes rules is checked again after this time. */
const CONFIRMED_FOR_MS = 20_000
const MAX_CALLERS = 1_024
/** At most this many tokens are checked at a time, because anybody who reaches the port can cause a check. */
const MAX_CHECKS = 32
/** At most this many pods are served. A kubelet runs 110 by default. */
const MAX_PODS = 1_024
const SWEEP_EVERY_MS = 5_000
const DRAIN_POLL_MS = 100
const CONFIRM_WITHIN_MS = 500
/** The suffix of the file that stores a `PodPlace`, from which the next net agent finds the pod. */
const PLACE = '.place'
const placeFormat = new StoredFormat({ name: 'served pod' })
/** An unused state file is deleted after this time, by which all its leases have ended. */
const STATE_LASTS_MS = 2 * DEFAULT_MAX_LEASE_MS

/** What the net agent must know to serve a pod. It is stored in a file, so that a successor can take the pod over. */
interface PodPlace extends PodReference, Pick<ServedPod, 'testnet' | 'until'> {
  readonly address: string
  /** True if the Testnet has made the pod, and false if it only selects the pod. */
  readonly isOwned: boolean
  readonly labels: Readonly<Record<'namespace' | 'testnet' | 'group' | 'node', string>>
}

interface ServedPod {
  readonly links: KernelLinks
  readonly network: PodNetwork
  readonly delays: PodDelays | undefined
  /** The uid of its Testnet. */
  readonly testnet: string
  /** The latest end of the runs that have named the pod, in milliseconds since the epoch. */
  until: number
  /** Only a selected pod has these two fields: the run that may change it, and the time of the last request. */
  confirmedRun?: string | undefined
  usedAt?: number
}

export interface ServedPodsParts {
  readonly admission: Pick<AgentAdmission, 'callerOf' | 'targetOf'>
  /** This folder outlasts the process and the pod of the net agent. */
  readonly stateFolder: string
  /** The path of the program that freezes containers. */
  readonly nativeProgram: string
  readonly primitives: readonly Primitive[]
  /** The delay line, which is present only where the kernel lacks netem. */
  readonly line: MachineLine | undefined
  readonly log: Log
}

export class ServedPods {
  readonly #parts: ServedPodsParts
  /** The confirmed callers, by their token. */
  readonly #callers = new RecentMap<string, { readonly caller: AgentCaller; readonly at: number }>(MAX_CALLERS)
  readonly #checks = new Map<string, Promise<AgentCaller>>()
  /** The served pods, by their uid. */
  readonly #served = new Map<string, ServedPod>()
  readonly #opening = new Map<string, Promise<ServedPod>>()
  readonly #signals: ContainerSignals
  #primitives: readonly Primitive[]
  #trial: Promise<void> | undefined
  #isDraining = false

  constructor(parts: ServedPodsParts) {
    this.#parts = parts
    this.#primitives = parts.primitives
    this.#signals = new ContainerSignals(parts.nativeProgram)
    const sweep = () => this.#sweep().catch(error => parts.log.warn('could not clean up', { error: String(error) }))
    setInterval(sweep, SWEEP_EVERY_MS).unref()
  }

  get links(): KernelLinks[] {
    return [...this.#served.values()].map(({ links }) => links)
  }

  /** Takes over the pods of a net agent that was killed, because their rules must end even if no runner calls. */
  async recover(): Promise<void> {
    const { stateFolder, log } = this.#parts
    const takeOver = (name: string) =>
      readFile(join(stateFolder, name), 'utf8')
        .then(text => this.#open(placeFormat.open(JSON.parse(text), name) as PodPlace, true))
        .catch(error => log.warn('could not take over a pod', { file: name, error: String(error) }))
    const names = await readdir(stateFolder)
    await Promise.all(names.filter(name => name.endsWith(PLACE)).map(takeOver))
  }

  /**
   * Shuts down cleanly, because no other net agent may come after this one. It refuses new faults and renewals, waits
   * until the granted leases are over, and removes everything that is left in the pods. A runner can still lift its
   * faults in the meantime.
   */
  async drain(): Promise<void> {
    const { stateFolder } = this.#parts
    this.#isDraining = true
    const isIdle = () => this.#opening.size === 0 && this.#signals.isIdle && this.links.every(links => links.isIdle)
    do await pause(DRAIN_POLL_MS)
    while (!isIdle())
    await Promise.all([...this.#served.keys()].map(uid => this.#release(uid)))
    for (const name of await readdir(stateFolder)) await rm(join(stateFolder, name), { force: true })
  }

  #refuseWhileDraining(): void {
    if (this.#isDraining) throw new HttpError('unavailable', 'the net agent is shutting down')
  }

  /** Returns the kernel links of the pod, if the caller may use them. @throws HttpError, KernelRefused */
  async admit({ token, pod, changes }: AgentRequest): Promise<AgentAdmitted> {
    const caller = await this.#callerOf(token, changes)
    const known = caller.testnets.map(({ uid }) => this.#current(pod.uid, uid)).find(Boolean)
    if (changes || !known) this.#refuseWhileDraining()
    const served = known ?? (await this.#open(await this.#placeOf(caller, pod)))
    served.until = Math.max(served.until, caller.notAfter)
    const admitted = { links: served.links, run: caller.run, notAfter: caller.notAfter }
    const isSelected = caller.testnets.some(({ uid, selecting }) => uid === served.testnet && selecting.length > 0)
    if (!isSelected && !served.usedAt) return admitted
    served.usedAt = Date.now()
    if (changes) await this.#confirm(served, caller, pod)
    const container = {
      send: async (order: ContainerOrder) => {
        await this.#parts.admission.targetOf(caller, pod, order.id)
        return await this.#signals.send(pod.uid, caller.run, order)
      },
      renew: (leaseMs: number) => this.#signals.renew(pod.uid, caller.run, leaseMs),
      thaw: () => this.#signals.thaw(pod.uid, caller.run),
    }
    return { ...admitted, container }
  }

  /** Tests the kernel's features again, because an administrator may have loaded a module. */
  retryPrimitives(): Promise<void> {
    this.#trial ??= tryPrimitives().then(primitives => {
      this.#primitives = primitives
      this.#trial = undefined
    })
    return this.#trial
  }

  /**
   * Returns the runner that has this token, from the cache if possible. A cached runner may renew its faults while the
   * API server is unreachable. It may also lift them after its experiment was deleted, until a refused check removes it
   * from the cache.
   */
  async #callerOf(token: string, changes: boolean): Promise<AgentCaller> {
    const known = this.#callers.get(token)
    if (known && known.caller.notAfter > Date.now()) {
      if (!changes || performance.now() - known.at < CONFIRMED_FOR_MS) return known.caller
      // The request does not wait for the check, because a slow API server must not let a lease expire. A refusal
      // applies to the next request.
      void this.#check(token).catch(() => {})
      return known.caller
    }
    return await this.#check(token)
  }

  /** Asks the API server which runner has this token, and caches the answer. Concurrent calls share one check. */
  async #check(token: string): Promise<AgentCaller> {
    if (!this.#checks.has(token) && this.#checks.size >= MAX_CHECKS)
      throw new HttpError('unavailable', `${MAX_CHECKS} tokens are already being checked`)
    return await this.#checks.getOrInsertComputed(token, async () => {
      try {
        const caller = await this.#parts.admission.callerOf(token)
        this.#callers.set(token, { caller, at: performance.now() })
        return caller
      } catch (error) {
        if (!(error instanceof HttpError && error.code === 'unavailable')) this.#callers.delete(token)
        throw error
      } finally {
        this.#checks.delete(token)
      }
    })
  }

  /**
   * Returns the pod if it is already served for this testnet. The machine and the testnet of a pod never change, so one
   * check is enough for all runs on that testnet.
   */
  #current(uid: string, testnet: string): ServedPod | undefined {
    const served = this.#served.get(uid)
    return served?.testnet === testnet && served.network.isCurrent() ? served : undefined
  }

  /**
   * Checks a selected pod again, because its labels and the consent of its namespace can change. A slow API server must
   * not let a lease expire, so a run that was confirmed before waits only briefly.
   */
  async #confirm(served: ServedPod, caller: AgentCaller, pod: PodReference): Promise<void> {
    const wasConfirmed = served.confirmedRun === caller.run
    const check = this.#parts.admission.targetOf(caller, pod).then(
      () => {
        served.confirmedRun = caller.run
      },
      error => {
        if (wasConfirmed && error instanceof HttpError && error.code === 'unavailable') return
        served.confirmedRun = undefined
        throw error
      },
    )
    await (wasConfirmed ? Promise.race([check, pause(CONFIRM_WITHIN_MS)]) : check)
  }

  /** Checks that the caller may act on the pod, and writes the pod's `PodPlace` into the state folder. */
  async #placeOf(caller: AgentCaller, reference: PodReference): Promise<PodPlace> {
    const { pod, testnet, group: selected } = await this.#parts.admission.targetOf(caller, reference)
    const { metadata, status } = pod
    const { namespace } = caller
    const [group = '', node] = selected
      ? [selected.name, metadata.name]
      : [metadata.labels?.[GROUP_LABEL], nodeOfPod(testnet.name, metadata)]
    const labels = { namespace, testnet: testnet.name, group, node }
    const place = {
      ...reference,
      address: status?.podIP ?? '',
      testnet: testnet.uid,
      until: caller.notAfter,
      labels,
      isOwned: !selected,
    }
    await writeFile(join(this.#parts.stateFolder, `${reference.uid}${PLACE}`), JSON.stringify(placeFormat.stamp(place)))
    return place
  }

  /** Starts to serve the pod in its network namespace. `isLeftOver` means that an earlier net agent has served it. */
  async #open(
    { name, uid, address, testnet, until, labels, isOwned }: PodPlace,
    isLeftOver = false,
  ): Promise<ServedPod> {
    const { stateFolder, line, log } = this.#parts
    const open = async (): Promise<ServedPod> => {
      const known = this.#current(uid, testnet)
      if (known) return known
      this.#refuseWhileDraining()
      await this.#release(uid)
      if (this.#served.size >= MAX_PODS) throw new HttpError('unavailable', `${MAX_PODS} pods are already served`)
      const network = await openPodNetwork(uid, address)
      const delays = line && isIPv4(network.address) ? new PodDelays(line, network) : undefined
      if (isLeftOver) await delays?.close(true)
      const own = log.child({ namespace: labels.namespace, pod: name })
      try {
        const links = await KernelLinks.start({
          namespace: network.file,
          stateFile: join(stateFolder, uid),
          maxLeaseMs: DEFAULT_MAX_LEASE_MS,
          primitives: () => (delays ? withDelayLine(this.#primitives) : this.#primitives),
          delays,
          labels,
          log: (message, fields) => own.warn(message, fields),
        })
        const served = { links, network, delays, testnet, until, ...(isLeftOver && !isOwned && { usedAt: Date.now() }) }
        this.#served.set(uid, served)
        own.info('serving a pod', { testnet: labels.testnet })
        return served
      } catch (error) {
        await delays?.close()
        network.close()
        throw error
      }
    }
    return await this.#opening.getOrInsertComputed(uid, () => open().finally(() => this.#opening.delete(uid)))
  }

  /** Stops serving the pod, and removes what the net agent has put into its network namespace. */
  async #release(uid: string): Promise<void> {
    const served = this.#served.get(uid)
    if (!served) return
    this.#served.delete(uid)
    // No tool may run after the descriptor is closed, because its number may then mean another pod.
    await served.links.stop()
    await served.delays?.close()
    await toolsIn(served.network.file)('nft', ['-f', '-'], REMOVE_GATE).catch(error =>
      this.#parts.log.warn('could not remove the gate', { error: String(error) }),
    )
    served.network.close()
  }

  /** Releases the pods that are gone or no longer used, and deletes old state files. */
  async #sweep(): Promise<void> {
    for (const [uid, { links, network, delays, until, usedAt = Infinity }] of this.#served) {
      // The device of the delay line is removed from a selected pod as soon as its last packets have arrived.
      const lastUse = delays?.hasDevice ? Math.min(until, usedAt) : until
      if (!network.isCurrent() || (links.isIdle && Date.now() > lastUse + SWEEP_EVERY_MS)) await this.#release(uid)
    }
    for (const name of await readdir(this.#parts.stateFolder)) {
      const file = join(this.#parts.stateFolder, name)
      const changedAt = (await stat(file).catch(() => undefined))?.mtimeMs ?? Date.now()
      const isUsed = [this.#served, this.#opening].some(pods => pods.has(name.replace(PLACE, '')))
      if (!isUsed && Date.now() - changedAt > STATE_LASTS_MS) await rm(file, { force: true })
    }
  }
}
