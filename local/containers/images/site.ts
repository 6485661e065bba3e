// The site of a testnet that names images. Each node gets what it would have in a pod (ADR 27).

import { randomBytes } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import type { ContainerCreateOptions } from 'dockerode'
import pLimit from 'p-limit'
import { POD_PORTS } from '../../../api/cluster/pod-layout.ts'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import type { OtherBuild } from '../../../api/control/node-action.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { readSetupArchive, writeSetupArchive } from '../../../clients/setup/archive.ts'
import {
  compressSetup,
  decompressSetup,
  MAX_STORED_SETUP_CHARS,
  SETUP_ROUTE,
  storedSetup,
} from '../../../clients/setup/stored.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { requestText } from '../../../foundation/net/http-request.ts'
import { withBuild } from '../../../testnet/configs/client-arguments.ts'
import { launchedLayer } from '../../../testnet/configs/client-launch.ts'
import { containerConfigs } from '../../../testnet/configs/pod-configs.ts'
import { groupImage, processImages } from '../../../testnet/containers/images.ts'
import { expand } from '../../../testnet/expand.ts'
import { peerPortsOf } from '../../../testnet/network/direct.ts'
import { processGroupsOf } from '../../../testnet/services.ts'
import { relayedTestnet } from '../../other-testnets/plan.ts'
import type { NodeSite, SiteOptions } from '../../site.ts'
import type { NodeRecord } from '../../state/record.ts'
import { nodeConfigFile, nodeDataFolder, writeFileWhole } from '../../state/state-folder.ts'
import type { NodeReports, SupervisedHandle } from '../../supervisor/node-handle.ts'
import { withAddedFiles } from '../added-files.ts'
import { ContainerHandle } from '../container-handle.ts'
import { unlessMissing } from '../engine.ts'
import { EngineSession } from '../engine-session.ts'
import { type ContainerFile, putFiles } from '../files.ts'
import { NODE_OF_CONTAINER_LABEL } from '../labels.ts'
import { ensureImage } from '../pull.ts'
import { engineFailure } from '../testnet-engine.ts'
import { CONTAINER_CONFIG, dataPathsOf, type NodePlacement, planContainer } from './container.ts'
import { createNodeNetwork } from './network.ts'

const MAX_CREATING = 8
const SETUP_POLL_MS = 100

type Config = Partial<SidecarConfig>

export class ImageSite implements NodeSite {
  readonly links: NodeSite['links']
  readonly #options: SiteOptions
  readonly #testnet: Testnet
  readonly #session: EngineSession
  /** The name of the network, with which those of the containers begin. */
  readonly #network: string
  readonly #adminToken = randomBytes(32).toString('hex')
  readonly #handles = new Map<string, ContainerHandle>()
  #hosts: Record<string, string> = {}
  #configs = new Map<string, Config>()
  /** The compressed files of the setup, once it has run. */
  #setup: Buffer | undefined

  constructor(options: SiteOptions) {
    const { record } = options
    this.#options = options
    this.#testnet = record.testnet as Testnet
    this.#network = `trellis-${record.name}-${record.engine!.owner}`
    const gated = record.engine!.appliesLinks ? expand(this.#testnet).nodes : []
    const ports = [...new Set(gated.flatMap(({ client }) => peerPortsOf(client!)))]
    const gateOf = (node: string) => (gated.some(({ name }) => name === node) ? { ports } : undefined)
    this.#session = new EngineSession(options, {
      ownsNodes: true,
      nodesAwaitRules: true,
      gateOf,
    })
    this.links = this.#session.links
  }

  async open(signal: AbortSignal): Promise<void> {
    await this.#build(signal).catch(engineFailure(`start ${this.#options.record.name}`))
  }

  handle(node: NodeRecord, reports: NodeReports): SupervisedHandle {
    const handle = new ContainerHandle(this.#session, node, reports, {
      recreate: build => this.#createNode(node, build),
      prepare: id => this.#startProcesses(node, id),
      beforeStart: id => this.#bringSetup(node, id),
    })
    this.#handles.set(node.name, handle)
    return handle
  }

  readonly accept: NonNullable<NodeSite['accept']> = async ({ port }, take) =>
    void this.#session.agent.accept(port, take)

  markReady(): void {
    for (const handle of this.#handles.values()) handle.markReady()
  }

  close(): Promise<void> {
    return this.#session.close()
  }

  async #build(signal: AbortSignal): Promise<void> {
    const { folder, record } = this.#options
    const names = record.nodes.map(({ name }) => name)
    await this.#session.open()
    // Like processes in namespaces, clients that connect directly cannot reach the internet.
    const network = { Name: this.#network, Internal: record.engine!.appliesLinks }
    this.#hosts = await createNodeNetwork(this.#session, network, names, record.restored && this.#options.warn)
    this.#configs = this.#configsOf(this.#testnet)
    const kept = names
      .values()
      .map(name => readSetupArchive(nodeDataFolder(folder, name)))
      .find(Boolean)
    this.#setup = kept && compressSetup(kept)
    let failure: unknown
    await pLimit(MAX_CREATING).map(record.nodes, async node => {
      if (failure || signal.aborted) return
      try {
        mkdirSync(nodeDataFolder(folder, node.name), { recursive: true, mode: 0o700 })
        await this.#session.forward(node, { ...POD_PORTS, client: this.#configs.get(node.name)!.client?.ports })
        await this.#handles
          .get(node.name)!
          .open(await this.#createNode(node))
          .catch(engineFailure(`start ${node.name}`))
      } catch (error) {
        // The others finish first, so that nothing is created after the removal.
        failure ??= error
      }
    })
    if (failure) throw failure
    await this.#session.returnAddedFiles()
    if (record.regionLinks) await this.#session.agent.linkRegions(record)
  }

  #configsOf(testnet: Testnet): Map<string, Config> {
    const direct = this.#options.record.engine!.appliesLinks
    const input = {
      expanded: expand(relayedTestnet({ ...this.#options.record, testnet })),
      adminToken: this.#adminToken,
      direct,
    }
    return new Map(
      containerConfigs(input, node => this.#hosts[node]!).map(each => [each.name, launchedLayer({ ...each })]),
    )
  }

  async #place({ name, group: groupName, stopTimeoutMs = 0 }: NodeRecord): Promise<NodePlacement> {
    const { spec } = this.#testnet
    const { engine, agent, volumes } = this.#session
    const group = processGroupsOf(spec).find(each => each.name === groupName)!
    // Another image may not know the name of that user.
    const imageUser =
      this.#handles.get(name)!.user ?? (await ensureImage(engine, groupImage(spec, group)!)).Config.User ?? ''
    return {
      spec,
      group,
      name: `${this.#network}-${name}`,
      stopTimeoutMs,
      imageUser,
      toolsVolume: agent.toolsVolume,
      volumeAt: path => volumes.nameOf(name + path.replace(/[^\w-]/g, '.')),
    }
  }

  async #createNode(node: NodeRecord, build?: OtherBuild): Promise<string> {
    const place = await this.#place(node)
    // Podman removes no container while others use its namespaces.
    for (const { name } of processImages(place.group))
      await unlessMissing(this.#session.engine.docker.getContainer(`${place.name}.${name}`).remove({ force: true }))
    const ownName = groupImage(place.spec, place.group)!
    const ownImage = (await ensureImage(this.#session.engine, ownName)).Config
    const Image =
      build?.image ??
      groupImage(place.spec, { ...place.group, ...(build?.release && { release: build.release }) }) ??
      ownName
    const image = (await ensureImage(this.#session.engine, Image)).Config
    const configs = build ? this.#configsOf(withBuild(this.#testnet, build)) : this.#configs
    const config = configs.get(node.name)!
    // Only this user reaches the client's API, so no method is closed.
    const own = config.client && {
      client: { ...config.client, filter: undefined },
      ...(!('clientDir' in config) && { dataPaths: dataPathsOf(place, ownImage) }),
    }
    const content = JSON.stringify({ ...config, ...own })
    writeFileWhole(nodeConfigFile(this.#options.folder, node.name), content)
    // The node's data stay where they are, also under an image that does not declare their volumes.
    const plan = planContainer(place, { ...image, Volumes: { ...ownImage.Volumes, ...image.Volumes } })
    plan.files.push({ path: CONTAINER_CONFIG, content }, ...this.#setupFiles())
    return await this.#create(plan, {
      Image,
      Hostname: node.name,
      Labels: { [NODE_OF_CONTAINER_LABEL]: node.name },
      HostConfig: { NetworkMode: this.#network, Sysctls: { 'net.ipv4.ip_unprivileged_port_start': '0' } },
      NetworkingConfig: {
        EndpointsConfig: { [this.#network]: { IPAMConfig: { IPv4Address: this.#hosts[node.name]! } } },
      },
    })
  }

  /** Starts the containers of the processes that have their own image. They end with that of the node, and it ends with them. */
  async #startProcesses(node: NodeRecord, id: string): Promise<string[]> {
    const place = await this.#place(node)
    const { engine, signal } = this.#session
    const started = processImages(place.group).map(async ({ name, image: Image }) => {
      const plan = planContainer(place, (await ensureImage(engine, Image)).Config, name)
      const HostConfig = { NetworkMode: `container:${id}`, PidMode: `container:${id}` }
      const container = engine.docker.getContainer(await this.#create(plan, { Image, HostConfig }))
      await container.start()
      void Promise.allSettled([
        container.wait({ abortSignal: signal }).then(() => engine.docker.getContainer(id).kill()),
      ])
      return container.id
    })
    return await Promise.all(started)
  }

  /** Creates a container in the place of the one with its name, and with the files that that one has added outside its volumes. */
  async #create({ options, volumes, files }: ReturnType<typeof planContainer>, more: ContainerCreateOptions) {
    const { engine, labels: Labels } = this.#session
    const { docker } = engine
    await Promise.all(volumes.map(({ name: Name }) => docker.createVolume({ Name, Labels })))
    return await withAddedFiles(this.#session, options.name!, async old => {
      await old?.remove({ force: true })
      const HostConfig = { ...options.HostConfig, ...more.HostConfig }
      const created = await docker.createContainer({
        ...options,
        ...more,
        HostConfig,
        Labels: { ...Labels, ...more.Labels },
      })
      await putFiles(engine, created.id, '/', files)
      return created.id
    })
  }

  #setupFiles(): ContainerFile[] {
    return this.#setup ? [{ path: `${storedSetup.folder}/${storedSetup.key}`, content: this.#setup }] : []
  }

  /** Does what the operator does in a cluster: one node runs the setup in its image, and the others start with the result. */
  async #bringSetup(node: NodeRecord, id: string): Promise<void> {
    const { engine, signal } = this.#session
    const { setup } = this.#configs.get(node.name)!.client ?? {}
    if (!setup) return
    if (setup.steps && !this.#setup)
      return void this.#fetchSetup(node).catch(error => this.#options.onLost(`the setup is lost (${error.message})`))
    while (!this.#setup && !signal.aborted) await pause(SETUP_POLL_MS)
    await putFiles(engine, id, '/', this.#setupFiles())
  }

  async #fetchSetup({ address }: NodeRecord): Promise<void> {
    const { folder, record } = this.#options
    const url = `http://${address.host}:${address.admin}${SETUP_ROUTE}`
    const headers = { authorization: `Bearer ${this.#adminToken}`, 'content-type': 'text/plain' }
    const terms = { headers, withinMs: 30_000, maxBytes: MAX_STORED_SETUP_CHARS }
    for (; !this.#setup && !this.#session.signal.aborted; await pause(SETUP_POLL_MS)) {
      const offer = await requestText(url, terms).catch(() => undefined)
      if (offer?.status !== 200) continue
      this.#setup = Buffer.from(offer.text, 'base64')
      const archive = decompressSetup(this.#setup)
      for (const { name } of record.nodes) writeSetupArchive(nodeDataFolder(folder, name), archive)
      await requestText(url, { ...terms, method: 'PUT', body: offer.text })
    }
  }
}
