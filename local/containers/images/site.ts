// The site of a testnet that names images. Each node gets what it would have in a pod (ADR 27).
// A *site* (`NodeSite`) starts and controls the nodes in one kind of place, here in containers of Docker or Podman.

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
import { required } from '../../../foundation/required.ts'
import { withBuild } from '../../../testnet/configs/client-arguments.ts'
import { launchedLayer } from '../../../testnet/configs/client-launch.ts'
import { containerConfigs } from '../../../testnet/configs/pod-configs.ts'
import { groupImage, processImages } from '../../../testnet/containers/images.ts'
import { expand } from '../../../testnet/expand.ts'
import { peerPortsOf } from '../../../testnet/network/direct.ts'
import { applicationPorts } from '../../../testnet/network/filter-ports.ts'
import { processGroupsOf } from '../../../testnet/services.ts'
import { relayedTestnet } from '../../other-testnets/plan.ts'
import type { NodeSite, SiteOptions } from '../../site.ts'
import { nodeConfigText } from '../../state/node-config.ts'
import type { NodeRecord } from '../../state/record.ts'
import { recordedEngine } from '../../state/record.ts'
import { nodeConfigFile, nodeDataFolder, writeFileWhole } from '../../state/state-folder.ts'
import type { NodeReports, SupervisedHandle } from '../../supervisor/node-handle.ts'
import { ContainerHandle } from '../container-handle.ts'
import { EngineSession } from '../engine-session.ts'
import { type ContainerFile, putFiles } from '../files.ts'
import { retireContainer, returnAddedFiles } from '../kept-data.ts'
import { NODE_OF_CONTAINER_LABEL } from '../labels.ts'
import { ensureImage } from '../pull.ts'
import { engineFailure } from '../testnet-engine.ts'
import { mountsWithin } from '../volumes.ts'
import { CONTAINER_CONFIG, dataPathsOf, type NodePlacement, planContainer } from './container.ts'
import { createNodeNetwork } from './network.ts'

const MAX_CREATING = 8
const SETUP_POLL_MS = 100

type Config = Partial<SidecarConfig>

const volumeKey = (node: string, path: string): string => node + path.replace(/[^\w-]/g, '.')

/** Creates a network for the testnet, and a container with volumes for each node. */
export class ImageSite implements NodeSite {
  readonly links: NodeSite['links']
  readonly #options: SiteOptions
  readonly #testnet: Testnet
  readonly #session: EngineSession
  /** The name of the testnet's network. The names of its containers begin with it. */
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
    this.#network = `trellis-${record.name}-${recordedEngine(record).owner}`
    const gated = recordedEngine(record).appliesLinks ? expand(this.#testnet).nodes : []
    const ports = [
      ...new Set(gated.flatMap(({ name, client }) => peerPortsOf(required(client, 'the client of node', name)))),
    ]
    const gateOf = (node: string) => (gated.some(({ name }) => name === node) ? { ports } : undefined)
    this.#session = new EngineSession(options, {
      ownsNodes: true,
      nodesAwaitRules: true,
      gateOf,
    })
    this.links = this.#session.links
  }

  async open(signal: AbortSignal): Promise<void> {
    await this.#createAll(signal).catch(engineFailure(`start ${this.#options.record.name}`))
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

  /** Starts the engine agent, creates the network, and starts the containers. The nodes in them do not start yet. */
  async #createAll(signal: AbortSignal): Promise<void> {
    const { folder, record } = this.#options
    const names = record.nodes.map(({ name }) => name)
    await this.#session.open()
    // Like processes in namespaces, clients that connect directly cannot reach the internet.
    const network = { Name: this.#network, Internal: recordedEngine(record).appliesLinks }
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
        await this.#forwardPorts(node)
        await this.#handleOf(node.name)
          .open(await this.#createNode(node))
          .catch(engineFailure(`start ${node.name}`))
      } catch (error) {
        // The error is thrown only after the other nodes have finished, so that nothing is created after the clean-up.
        failure ??= error
      }
    })
    if (failure) throw failure
    if (record.regionLinks) await this.#session.agent.linkRegions(record)
  }

  /** Forwards the node's ports from this machine. A port with a filter leads only to that. */
  #forwardPorts(node: NodeRecord): Promise<void> {
    const { ports, filterPorts } = this.#configOf(node.name).client ?? {}
    const address = { ...node.address, client: applicationPorts(node.address.client) }
    return this.#session.forward({ ...node, address }, { ...POD_PORTS, client: { ...ports, ...filterPorts } })
  }

  #handleOf(node: string): ContainerHandle {
    return required(this.#handles.get(node), 'the handle of node', node)
  }

  #hostOf(node: string): string {
    return required(this.#hosts[node], 'the address of node', node)
  }

  #configOf(node: string): Config {
    return required(this.#configs.get(node), 'the configuration of node', node)
  }

  /** Computes the configuration of each node and service, by its name. */
  #configsOf(testnet: Testnet): Map<string, Config> {
    const direct = recordedEngine(this.#options.record).appliesLinks
    const input = {
      expanded: expand(relayedTestnet({ ...this.#options.record, testnet })),
      adminToken: this.#adminToken,
      direct,
      isOnOneMachine: true,
    }
    return new Map(
      containerConfigs(input, node => this.#hostOf(node)).map(each => [each.name, launchedLayer({ ...each })]),
    )
  }

  async #placementOf({ name, group: groupName, stopTimeoutMs = 0 }: NodeRecord): Promise<NodePlacement> {
    const { spec } = this.#testnet
    const { engine, agent, volumes } = this.#session
    const group = required(
      processGroupsOf(spec).find(each => each.name === groupName),
      'group',
      groupName,
    )
    // The numeric user of the node's first container is preferred, because another image may not know the user's name.
    const imageUser =
      this.#handleOf(name).user ??
      (await ensureImage(engine, required(groupImage(spec, group), 'the image of group', groupName))).Config.User ??
      ''
    return {
      spec,
      group,
      name: `${this.#network}-${name}`,
      stopTimeoutMs,
      imageUser,
      toolsVolume: agent.toolsVolume,
      volumeAt: path => volumes.nameOf(volumeKey(name, path)),
    }
  }

  /** Creates the node's container, with its own build or with `build`, and returns its id. It does not run yet. */
  async #createNode(node: NodeRecord, build?: OtherBuild): Promise<string> {
    const place = await this.#placementOf(node)
    // Podman removes no container while others use its namespaces.
    for (const { name } of processImages(place.group)) await retireContainer(this.#session, `${node.name}.${name}`)
    const ownName = required(groupImage(place.spec, place.group), 'the image of node', node.name)
    const ownImage = (await ensureImage(this.#session.engine, ownName)).Config
    const Image =
      build?.image ??
      groupImage(place.spec, { ...place.group, ...(build?.release && { release: build.release }) }) ??
      ownName
    const image = (await ensureImage(this.#session.engine, Image)).Config
    const configs = build ? this.#configsOf(withBuild(this.#testnet, build)) : this.#configs
    const config = required(configs.get(node.name), 'the configuration of node', node.name)
    // Without ports of its own, a filter would close what is closed only in a cluster.
    const own = config.client && {
      client: { ...config.client, filter: config.client.filterPorts && config.client.filter },
      ...(!('clientDir' in config) && { dataPaths: dataPathsOf(place, ownImage) }),
    }
    const content = nodeConfigText({ ...config, ...own })
    writeFileWhole(nodeConfigFile(this.#options.folder, node.name), content)
    const declared = Object.keys(image.Volumes ?? {})
    // The node's data stay where they are, also under an image that declares other volumes.
    const plan = planContainer(place, { ...image, Volumes: ownImage.Volumes }, { declared })
    const mounts = plan.volumes.map(({ path }) => ({ target: path, place: volumeKey(node.name, path) }))
    for (const inner of mountsWithin(declared, mounts))
      plan.options.HostConfig?.Binds?.push(`${await this.#session.volumes.folderAt(inner.place)}:${inner.target}`)
    plan.files.push({ path: CONTAINER_CONFIG, content }, ...this.#setupFiles())
    return await this.#create(node.name, plan, {
      Image,
      Hostname: node.name,
      HostConfig: { NetworkMode: this.#network, Sysctls: { 'net.ipv4.ip_unprivileged_port_start': '0' } },
      NetworkingConfig: {
        EndpointsConfig: { [this.#network]: { IPAMConfig: { IPv4Address: this.#hostOf(node.name) } } },
      },
    })
  }

  /**
   * Starts the containers of the further processes that have their own image. If one of the node's containers ends, all
   * of them end.
   */
  async #startProcesses(node: NodeRecord, id: string): Promise<string[]> {
    const place = await this.#placementOf(node)
    const { engine, signal } = this.#session
    const started = processImages(place.group).map(async ({ name, image: Image }) => {
      const plan = planContainer(place, (await ensureImage(engine, Image)).Config, { process: name })
      const HostConfig = { NetworkMode: `container:${id}`, PidMode: `container:${id}` }
      const created = await this.#create(`${node.name}.${name}`, plan, { Image, HostConfig })
      const container = engine.docker.getContainer(created)
      await container.start()
      void Promise.allSettled([
        container.wait({ abortSignal: signal }).then(() => engine.docker.getContainer(id).kill()),
      ])
      return container.id
    })
    return await Promise.all(started)
  }

  /**
   * Creates the container of a node or of a further process, and returns its id. It replaces an earlier one, and takes
   * over the files that this has added outside its volumes.
   */
  async #create(name: string, plan: ReturnType<typeof planContainer>, more: ContainerCreateOptions): Promise<string> {
    const { options, volumes, files } = plan
    const { engine, labels } = this.#session
    await Promise.all(volumes.map(({ name: Name }) => engine.docker.createVolume({ Name, Labels: labels })))
    await retireContainer(this.#session, name)
    const { id } = await engine.docker.createContainer({
      ...options,
      ...more,
      HostConfig: { ...options.HostConfig, ...more.HostConfig },
      Labels: { ...labels, [NODE_OF_CONTAINER_LABEL]: name },
    })
    await putFiles(engine, id, '/', files)
    await returnAddedFiles(this.#session, name)
    return id
  }

  #setupFiles(): ContainerFile[] {
    return this.#setup ? [{ path: `${storedSetup.folder}/${storedSetup.key}`, content: this.#setup }] : []
  }

  /**
   * Gives the node the files of the *setup*, which are made once for the whole testnet, such as the genesis. As in a
   * cluster, one node runs the setup in its image, and the others wait here for the result.
   */
  async #bringSetup(node: NodeRecord, id: string): Promise<void> {
    const { engine, signal } = this.#session
    const { setup } = this.#configOf(node.name).client ?? {}
    if (!setup) return
    if (setup.steps && !this.#setup)
      return void this.#fetchSetup(node).catch(error => this.#options.onLost(`the setup is lost (${error.message})`))
    while (!this.#setup && !signal.aborted) await pause(SETUP_POLL_MS)
    await putFiles(engine, id, '/', this.#setupFiles())
  }

  /** Polls the node that runs the setup until it offers the files, stores them for all nodes, and confirms that. */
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
