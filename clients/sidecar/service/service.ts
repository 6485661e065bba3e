// Holds what a sidecar does differently when it runs a *service*, a program beside the chain such as an indexer. It
// waits for the service's nodes, passes on their URLs and keys, and reads the service instead of a chain
// (docs/guides/services.md).

import { Router } from 'express'
import { accessVariables, type ChainAccess, type ChainParameters, nodeVariables } from '../../../api/access.ts'
import { fill } from '../../../api/client/placeholders.ts'
import type { ServiceConfig, SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import type { LinkClass } from '../../../api/control/link.ts'
import { MAX_STATUS_BYTES, readNodeStatus } from '../../../api/observing/read-node.ts'
import { findUnknownVariable, isNodeName, variablesToSuggest } from '../../../api/testnet/service.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { requestText } from '../../../foundation/net/http-request.ts'
import { required } from '../../../foundation/required.ts'
import { ConfigError } from '../../../runtime/config.ts'
import { HttpError } from '../../../runtime/http/errors.ts'
import { textQuery } from '../../../runtime/http/input.ts'
import type { NodeControl } from '../../../runtime/http/view.ts'
import type { LinkRows } from '../../../runtime/links/link-rows.ts'
import type { ChainApi, ChainApiParts } from '../../observer/chain-api.ts'
import { QUERY_WITHIN_MS } from '../../observer/query-limit.ts'
import type { Client } from '../../presets/client.ts'
import { servedEndpoints } from '../../presets/endpoints.ts'
import type { ClientConnections } from '../network/connections.ts'
import { ClientRelays } from '../network/relays.ts'
import { readOutputs } from './outputs.ts'
import { ServiceReader } from './reader.ts'

const POLL_EVERY_MS = 250
/**
 * A service with relays waits this long before it starts. Its relays lose their link rules when its process ends, and
 * the runner sends them again within this time. Otherwise a restarted service could pass through a partition.
 */
const ROWS_WITHIN_MS = 1_500

type UsedNode = ServiceConfig['uses'][number]

export class ServiceClient {
  readonly #parts: Pick<ChainApiParts, 'node' | 'log'> & { readonly config: SidecarConfig }
  readonly #service: ServiceConfig
  /** This is undefined until the nodes have answered. */
  #reader: ServiceReader | undefined
  /** These are the link rules, if relays apply them. */
  #relayed: LinkRows | undefined
  #hasAnswered = false
  #startedAt = 0
  #outputs: ReturnType<typeof readOutputs> | undefined

  /**
   * This reads the service as a chain that never has a block, so that the sidecar's status shows its process like that
   * of a node.
   */
  readonly api: ChainApi = {
    reportsBlocks: false,
    head: async () => {
      // The first call comes after `prepare`.
      this.#outputs ??= readOutputs(this.#parts.config.dataDir)
      return { height: 0, version: '', ...(await this.#startProblem()), ...this.#outputs }
    },
    blocks: async () => [],
    transactions: async () => [],
    peers: async () => undefined,
    pool: async () => ({ count: 0, bytes: 0 }),
    start: async () => {
      this.#startedAt = Date.now()
    },
  }

  constructor(parts: Pick<ChainApiParts, 'node' | 'log'> & { readonly config: SidecarConfig }) {
    this.#parts = parts
    this.#service = required(parts.config.service, 'the configuration of the service')
  }

  createRelays(links: LinkRows): ClientConnections {
    const { config } = this.#parts
    this.#relayed = links
    return new ClientRelays({
      config,
      links,
      listen: config.listen,
      nodes: () => [],
      onChange: () => {},
      isStarting: () => false,
    })
  }

  /** Returns whether the relays drop the traffic with this node in either direction. */
  #isCut({ peerId }: { readonly peerId: string }): boolean {
    return (['in', 'out'] as const).some(direction => this.#relayed?.effect({ host: '', peerId }, direction).link.drop)
  }

  /**
   * Returns the control of the link rules. A node does not shape the traffic of its endpoints, so the relays also apply
   * each rule to the way back.
   */
  linkControl(links: LinkRows): NodeControl['faults'] {
    const bothWays = (each: LinkClass): LinkClass[] => (each.link.drop ? [each] : [each, { ...each, direction: 'in' }])
    return {
      apply: row => links.apply({ ...row, classes: row.classes.flatMap(bothWays) }),
      remove: id => links.remove(id),
      clear: () => links.clear(),
      find: id => links.find(id),
      status: options => links.status(options),
    }
  }

  /**
   * Waits until each node has been ready and reachable, and then puts their variables into the configuration of the
   * client.
   * @throws ConfigError for a placeholder that is no variable
   */
  async awaitNodes(connections: ClientConnections, signal: AbortSignal): Promise<void> {
    const { node, config, log } = this.#parts
    const { uses } = this.#service
    // The connections of a node are held at its start, so that a sync cannot hide a loss of data. A service has no
    // peers, so its connections open immediately.
    connections.open()
    if (uses.length === 0) {
      this.#reader = new ServiceReader({ node, config }, {})
      return
    }
    log.info('waiting for its nodes', { nodes: uses.map(({ name }) => name) })
    if (this.#relayed) await pause(ROWS_WITHIN_MS, signal)
    const reported = await Promise.all(uses.map(used => this.#untilReady(used, signal)))
    const [parameters] = reported
    if (!parameters || signal.aborted) return
    const preset = await presetOf(this.#service.chain)
    const nodes = uses.map(({ name, endpoints }, index) =>
      isNodeName(name)
        ? { name, endpoints: servedEndpoints(endpoints, preset, parameters) }
        : { name, endpoints, outputs: reported[index] },
    )
    const first = required(nodes[0], 'the first used node')
    const variables = {
      TRELLIS_NODE: first.name,
      ...accessVariables(await accessOf(config, preset, parameters), first.endpoints),
      ...nodeVariables(nodes),
    }
    const { command, prepare, env, files } = config.client
    const { progress, compare } = this.#service
    const texts = { client: { command, prepare, env, files }, requests: { progress, compare } }
    const unknown = findUnknownVariable(texts, variables)
    if (unknown) {
      const known = variablesToSuggest({ ...variables, ...env })
      throw new ConfigError(`{${unknown}} is not a variable of this service; write one of ${known.join(', ')}`)
    }
    const client = fill(texts.client, variables)
    Object.assign(config.client, client, { env: { ...variables, ...client.env } })
    this.#reader = new ServiceReader({ node, config }, fill(texts.requests, variables, ['height']))
  }

  /**
   * Returns the route at which a runner reads the service. The parameter `node` says which of its nodes to compare
   * it with.
   */
  routes(): Router {
    return Router().get('/v1/service', async (request, response) => {
      const node = textQuery(request, 'node')
      const used = this.#service.uses.find(({ name }) => name === node)
      if (node && !used) throw new HttpError('not-found', 'the service does not use this node', 'node')
      if (!this.#reader) throw new HttpError('busy', 'it waits for its nodes, and has not started')
      response.json(await this.#reader.read(used))
    })
  }

  /** Returns the parameters of the node's chain; undefined when the signal aborts before. */
  async #untilReady(used: UsedNode, signal: AbortSignal): Promise<ChainParameters | undefined> {
    const get = (path: string) =>
      requestText(used.statusUrl + path, { signal, withinMs: QUERY_WITHIN_MS, maxBytes: MAX_STATUS_BYTES })
    for (; !signal.aborted; await pause(POLL_EVERY_MS, signal)) {
      try {
        // In a namespace, a partition blocks these requests. With relays they bypass the link rules, so the cut is
        // checked here.
        if (this.#isCut(used) || (await get('/readyz')).status !== 200) continue
        return readNodeStatus((await get('/status')).text).parameters ?? {}
      } catch {
        // The node does not listen yet.
      }
    }
    return undefined
  }

  /**
   * Returns why the service is not ready yet. It is ready once `progress` has answered, and is never restarted for a
   * later silence, which a fault may cause.
   */
  async #startProblem(): Promise<{ problem?: string; isCatchingUp?: true }> {
    const why = this.#hasAnswered ? undefined : await this.#reader?.whyNoProgress()
    this.#hasAnswered = why === undefined
    if (why === undefined) return {}
    const { startTimeoutMs } = this.#parts.config.client
    if (this.#startedAt === 0 || Date.now() - this.#startedAt < startTimeoutMs)
      return { problem: why, isCatchingUp: true }
    return { problem: `${why}; if it needs more than ${startTimeoutMs / 1_000} s to start, raise its \`startTimeout\`` }
  }
}

/** Returns the client of the chain; undefined for Trellis' own node. */
async function presetOf({ client, exec }: ServiceConfig['chain']): Promise<Client | undefined> {
  if (!client) return undefined
  const { anyProgram } = await import('../../presets/exec.ts')
  const { withExec } = await import('../../families/with-exec.ts')
  return withExec(
    client === 'exec' ? anyProgram({}) : (await import('../../families/presets.ts')).clients[client],
    exec,
  )
}

/** Returns the chain's id and accounts as `trellis env` does, from the parameters that a node reports. */
async function accessOf(
  { testnet, service }: SidecarConfig,
  preset: Client | undefined,
  reported: ChainParameters,
): Promise<ChainAccess> {
  const { chain } = required(service, 'the configuration of the service')
  const { chainId = chain.chainId, ...parameters } = reported
  return { testnet, chainId, parameters, accounts: chain.accounts ?? (await preset?.accounts?.(reported)) ?? [] }
}
