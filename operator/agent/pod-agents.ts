// Keeps one `Agent` for each pod of this machine that a runner has named, and remembers what the API server has confirmed.

import { readdir, rm, stat } from 'node:fs/promises'
import { isIPv4 } from 'node:net'
import { join } from 'node:path'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { Agent } from '../../runtime/network/agent.ts'
import { DEFAULT_MAX_LEASE_MS } from '../../runtime/network/limits.ts'
import { type MachineLine, PodDelays } from '../../runtime/network/pod-delays.ts'
import { type Primitive, tryPrimitives, withDelayLine } from '../../runtime/network/preflight.ts'
import type { PodReference } from '../../runtime/network/protocol.ts'
import type { AgentAdmitted, AgentRequest } from '../../runtime/network/server.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { GROUP_LABEL, nodeOfPod } from '../build/names.ts'
import type { AgentAdmission, AgentCaller } from './admission.ts'
import { openPodNetwork, type PodNetwork } from './pod-network.ts'

/** A caller that changes rules is checked again after this time. */
const CONFIRMED_FOR_MS = 20_000
const MAX_CALLERS = 1_024
/** Checks of tokens at the same time. Anybody who reaches the port can cause one. */
const MAX_CHECKS = 32
/** A kubelet runs 110 pods by default. */
const MAX_PODS = 1_024
const SWEEP_EVERY_MS = 10_000
/** A state file without an agent is of no use when all its leases have ended. */
const STATE_LASTS_MS = 2 * DEFAULT_MAX_LEASE_MS

interface ServedPod {
  readonly agent: Agent
  readonly network: PodNetwork
  readonly delays: PodDelays | undefined
  /** The uid of its Testnet. */
  readonly testnet: string
  /** The latest end of the runs that have named it. */
  until: number
}

export interface PodAgentsParts {
  readonly admission: Pick<AgentAdmission, 'callerOf' | 'targetOf'>
  /** Outlasts the agent's process and pod. */
  readonly stateFolder: string
  readonly primitives: readonly Primitive[]
  /** Present where it takes the place of netem. */
  readonly line: MachineLine | undefined
  readonly log: Log
}

export class PodAgents {
  readonly #parts: PodAgentsParts
  /** By token. */
  readonly #callers = new RecentMap<string, { readonly caller: AgentCaller; readonly at: number }>(MAX_CALLERS)
  readonly #checks = new Map<string, Promise<AgentCaller>>()
  /** By uid. */
  readonly #served = new Map<string, ServedPod>()
  readonly #opening = new Map<string, Promise<ServedPod>>()
  #primitives: readonly Primitive[]
  #trial: Promise<void> | undefined

  constructor(parts: PodAgentsParts) {
    this.#parts = parts
    this.#primitives = parts.primitives
    const sweep = () => this.#sweep().catch(error => parts.log.warn('could not clean up', { error: String(error) }))
    setInterval(sweep, SWEEP_EVERY_MS).unref()
  }

  get agents(): Agent[] {
    return [...this.#served.values()].map(({ agent }) => agent)
  }

  /** Returns the agent of the pod, if the caller may use it. @throws HttpError, KernelRefused */
  async admit({ token, pod, changes }: AgentRequest): Promise<AgentAdmitted> {
    const caller = await this.#callerOf(token, changes)
    const served = this.#current(pod.uid, caller) ?? (await this.#open(caller, pod))
    served.until = Math.max(served.until, caller.notAfter)
    return { agent: served.agent, run: caller.run, notAfter: caller.notAfter }
  }

  /** Tries the kernel again, because an administrator may have loaded a module. */
  retryPrimitives(): Promise<void> {
    this.#trial ??= tryPrimitives().then(primitives => {
      this.#primitives = primitives
      this.#trial = undefined
    })
    return this.#trial
  }

  /** A runner that was confirmed once may still lift its faults after its experiment was deleted, and renew them while the API server is away. */
  async #callerOf(token: string, changes: boolean): Promise<AgentCaller> {
    const known = this.#callers.get(token)
    if (known && known.caller.notAfter > Date.now()) {
      if (!changes || performance.now() - known.at < CONFIRMED_FOR_MS) return known.caller
      // The request does not wait, because a slow API server must not let a lease expire. A refusal applies to the next one.
      void this.#check(token).catch(() => {})
      return known.caller
    }
    return await this.#check(token)
  }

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

  /** The machine and the testnet of a pod never change, so one check is enough for all runs on that testnet. */
  #current(uid: string, { testnet }: AgentCaller): ServedPod | undefined {
    const served = this.#served.get(uid)
    return served?.testnet === testnet.uid && served.network.isCurrent() ? served : undefined
  }

  async #open(caller: AgentCaller, reference: PodReference): Promise<ServedPod> {
    const { admission, stateFolder, line, log } = this.#parts
    const { metadata, status } = await admission.targetOf(caller, reference)
    const uid = metadata.uid!
    const open = async (): Promise<ServedPod> => {
      const known = this.#current(uid, caller)
      if (known) return known
      await this.#release(uid)
      if (this.#served.size >= MAX_PODS) throw new HttpError('unavailable', `${MAX_PODS} pods are already served`)
      const network = await openPodNetwork(uid, status?.podIP ?? '')
      const delays = line && isIPv4(network.address) ? new PodDelays(line, network) : undefined
      const { namespace, experiment, testnet } = caller
      const own = log.child({ namespace, pod: metadata.name })
      const [group = '', node] = [metadata.labels?.[GROUP_LABEL], nodeOfPod(testnet.name, metadata)]
      try {
        const agent = await Agent.start({
          namespace: network.file,
          stateFile: join(stateFolder, uid),
          maxLeaseMs: DEFAULT_MAX_LEASE_MS,
          primitives: () => (delays ? withDelayLine(this.#primitives) : this.#primitives),
          delays,
          labels: { namespace, testnet: testnet.name, group, node },
          log: (message, fields) => own.warn(message, fields),
        })
        const served = { agent, network, delays, testnet: testnet.uid, until: caller.notAfter }
        this.#served.set(uid, served)
        own.info('serving a pod', { experiment })
        return served
      } catch (error) {
        await delays?.close()
        network.close()
        throw error
      }
    }
    return await this.#opening.getOrInsertComputed(uid, () => open().finally(() => this.#opening.delete(uid)))
  }

  async #release(uid: string): Promise<void> {
    const served = this.#served.get(uid)
    if (!served) return
    this.#served.delete(uid)
    // No tool may run after the descriptor is closed, because its number may then mean another pod.
    await served.agent.stop()
    await served.delays?.close()
    served.network.close()
  }

  async #sweep(): Promise<void> {
    for (const [uid, { network, until }] of this.#served)
      if (!network.isCurrent() || Date.now() > until + SWEEP_EVERY_MS) await this.#release(uid)
    for (const name of await readdir(this.#parts.stateFolder)) {
      const file = join(this.#parts.stateFolder, name)
      const changedAt = (await stat(file).catch(() => undefined))?.mtimeMs ?? Date.now()
      const isUsed = this.#served.has(name) || this.#opening.has(name)
      if (!isUsed && Date.now() - changedAt > STATE_LASTS_MS) await rm(file, { force: true })
    }
  }
}
