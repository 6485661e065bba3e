// The observer of one existing pod that a Testnet selects. It starts without a configuration. The operator sends it the
// Testnet, and then repeats an *aim*, which says which pod to read. An aim expires unless it is repeated (ADR 28).

import { json, Router } from 'express'
import pLimit from 'p-limit'
import { z } from 'zod'
import { testnetKind } from '../../../api/check/testnet.ts'
import {
  AIM_EVERY_MS,
  AIM_LEASE_MS,
  type ObserverAim,
  type ObserverReport,
  observerAimSchema,
  observerRoutes,
} from '../../../api/cluster/pod-members.ts'
import { checkPlain } from '../../../api/parsing/parse.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { isLoopbackAddress, startAdminServer } from '../../../runtime/http/admin.ts'
import { HttpError } from '../../../runtime/http/errors.ts'
import { expand } from '../../../testnet/expand.ts'
import { observerConfigs } from '../listed/configs.ts'
import { identifyNode, type NotIdentified } from '../listed/identify.ts'
import { serveAttached } from '../listed/serve.ts'
import type { ObservedNode } from '../observed-node.ts'
import { LeasedPort } from './leased-port.ts'

const MAX_BODY_BYTES = 2 * 1_024 * 1_024
/** A node that cannot be read for this long is reported as a problem. */
const ANSWER_WITHIN_MS = 10_000
const CHECK_EVERY_MS = 1_000
/**
 * A runner and the operator both tell the observer which pod to read, and the runner wins. The operator decides again
 * when the runner has missed two calls.
 */
const RUNNER_DECIDES_MS = 2.5 * AIM_EVERY_MS
const FIRST_UNPRIVILEGED_PORT = 1_024

const settingsSchema = z.object({ revision: z.string().max(64), node: z.string(), testnet: z.looseObject({}) })

const connectionProblems = {
  refused: [
    'refuses connections',
    'make its API listen on 0.0.0.0 instead of loopback, or correct `pods.port`; its log shows whether it runs',
  ],
  unanswered: [
    'cannot be reached',
    'let your NetworkPolicies admit the pods with the label app.kubernetes.io/part-of=trellis at that port',
  ],
} as const

export interface PodObserverOptions {
  readonly host: string
  readonly http: number
  readonly admin: number
  readonly token: string
}

interface Observed extends Awaited<ReturnType<typeof serveAttached>> {
  readonly config: ObservedNode
  readonly revision: string
  /** `port` is the port of the pod, and `entry` is the address on loopback that leads to it. */
  readonly port: number
  readonly entry: { readonly host: string; readonly port: number }
}

export class PodObserver {
  readonly #options: PodObserverOptions
  #observed: Observed | undefined
  #reading: ({ readonly key: string; readonly end: AbortController } & ObserverReport) | undefined
  #lease: NodeJS.Timeout | undefined
  #runnerAt = Number.NEGATIVE_INFINITY

  constructor(options: PodObserverOptions) {
    this.#options = options
  }

  /** Opens the administration port. */
  async start(): Promise<void> {
    const routes = Router()
    const inTurn = pLimit(1)
    const put = (path: string, answer: (body: unknown) => unknown) =>
      routes.put(
        path,
        json({ limit: MAX_BODY_BYTES }),
        async ({ body }, response) => void response.json((await answer(body)) ?? null),
      )
    put(observerRoutes.node, body => inTurn(() => this.#configure(settingsSchema.parse(body))))
    put(observerRoutes.aim, body => inTurn(() => this.#applyAim(observerAimSchema.parse(body))))
    put(observerRoutes.silence, body => this.#observed?.attached.confirmSilence(Object(body).hasEnded === true))
    routes.use((request, response, next) => (this.#observed ? this.#observed.routes(request, response, next) : next()))
    await startAdminServer({ ...this.#options, port: this.#options.admin, routes, onDefect: console.error })
  }

  /** Starts to observe the named node of this Testnet, unless the observer already has this revision of it. */
  async #configure({ revision, node, testnet }: z.infer<typeof settingsSchema>): Promise<void> {
    if (revision === this.#observed?.revision) return
    // The rules of a Testnet that selects pods allow no commands and files, so this observer runs and reads none.
    const checked = checkPlain(testnetKind, testnet)
    if ('violations' in checked) throw new HttpError('bad-request', JSON.stringify(checked.violations[0]))
    const group = checked.value.spec.groups.find(({ nodes }) => nodes?.some(({ name }) => name === node))
    const { port } = required(group?.pods, 'the `pods` of node', node)
    const { host, http, admin } = this.#options
    // The forwarded port has the number of the pod's port if possible, because some clients compare the Host header
    // with their own port.
    const isFree = port >= FIRST_UNPRIVILEGED_PORT && port !== http && port !== admin
    const entry = { host: isLoopbackAddress(host) ? host : '127.0.0.1', port: isFree ? port : admin + 1 }
    const places = { dataDirOf: () => '/', commandOf: () => [], urlOf: () => `http://${entry.host}:${entry.port}` }
    const config = required(
      observerConfigs(expand(checked.value), places).find(({ name }) => name === node),
      'the configuration of node',
      node,
    )
    this.#endReading()
    await this.#observed?.close()
    this.#observed = { ...(await serveAttached(config, { host, http })), config, revision, port, entry }
  }

  /**
   * Switches to the pod that the aim names if its sender decides now, and renews the lease of the pod that is being
   * read. Returns what is known about that pod if the aim names it.
   */
  #applyAim({ by, pod, node }: ObserverAim): ObserverReport {
    const observed = this.#observed
    const key = observed && pod && (node ?? observed.config.name) === observed.config.name ? `${pod.uid} ${pod.ip}` : ''
    if (by === 'runner') this.#runnerAt = performance.now()
    if (by === 'runner' || performance.now() - this.#runnerAt > RUNNER_DECIDES_MS) {
      if (key !== this.#reading?.key) this.#endReading()
      if (key && observed && pod && !this.#reading) void this.#readPod(observed, key, pod.ip)
    }
    if (key !== this.#reading?.key) return { revision: observed?.revision }
    clearTimeout(this.#lease)
    this.#lease = setTimeout(() => this.#endReading(), AIM_LEASE_MS)
    return {
      revision: required(observed, 'the observed node').revision,
      identity: this.#reading.identity,
      problem: this.#reading.problem,
    }
  }

  /** Opens the port that leads to the pod. It asks the node who it is at first, and again after each silence. */
  async #readPod({ config, entry, port, attached }: Observed, key: string, host: string): Promise<void> {
    this.#reading = { key, end: new AbortController() }
    const reading = this.#reading
    const { signal } = this.#reading.end
    const { view } = attached.observer
    // The reader takes a closed port for the end of its node, but through the forwarded port it sees only a reset.
    const onRefused = () => attached.observer.watch.startedWith && attached.beginAgain()
    const way = new LeasedPort(entry, { host, port }, onRefused, signal)
    for (let knownAt = Date.now(); !signal.aborted; await pause(CHECK_EVERY_MS, signal)) {
      if (reading.identity && !reading.problem && view.ready()) {
        knownAt = Date.now()
        continue
      }
      try {
        reading.identity = await identifyNode(config, ANSWER_WITHIN_MS, signal)
        const what = view.problem()
        reading.problem = what
          ? { what: `${config.name}: ${what}`, fix: 'see its log, or correct `client.exec`' }
          : undefined
      } catch (error) {
        // A validator that has just started may report no weight yet.
        if (Date.now() - knownAt < ANSWER_WITHIN_MS) continue
        const [state, fix = (error as NotIdentified).fix ?? 'correct `client.exec`'] = way.failure
          ? connectionProblems[way.failure]
          : []
        reading.problem = { what: state ? `${config.name} ${state} at port ${port}` : (error as Error).message, fix }
      }
    }
  }

  /** Closes the port to the pod, and forgets what its node has said. */
  #endReading(): void {
    if (!this.#reading) return
    clearTimeout(this.#lease)
    this.#reading.end.abort()
    this.#reading = undefined
    // The next pod may have any chain.
    required(this.#observed, 'the observed node').attached.beginAgain()
  }
}
