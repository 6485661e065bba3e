// The site of a testnet whose containers Compose starts. Several testnets may share one project. The first of them then
// starts and removes all containers, and each testnet supervisor controls only its own nodes. See ADR 26 and ADR 27.
// A *site* (`NodeSite`) starts and controls the nodes in one kind of place. A *member* is one container of the project.

import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { timeoutsOf } from '../../../api/client/exec.ts'
import { POD_PORTS } from '../../../api/cluster/pod-layout.ts'
import { SUPERVISOR_PORT } from '../../../api/cluster/pod-supervisor.ts'
import type { OtherBuild } from '../../../api/control/node-action.ts'
import { isAmongScripts, isPathWord } from '../../../api/testnet/scripts.ts'
import { sharingProject } from '../../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { observerConfigs } from '../../../clients/observer/listed/configs.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { readyPollMs } from '../../../runtime/readiness.ts'
import { selectedPorts } from '../../../testnet/attached.ts'
import { scriptPlace } from '../../../testnet/containers/container-layout.ts'
import { expand } from '../../../testnet/expand.ts'
import { findSettings } from '../../../testnet/secrets.ts'
import { LocalError } from '../../errors.ts'
import { memberNames, neighboursOf } from '../../network/neighbours.ts'
import { secretsOfProject, secretsOfSetupServices } from '../../secrets/containers.ts'
import { noteSecrets } from '../../secrets/known.ts'
import type { NodeSite, SiteOptions } from '../../site.ts'
import { readyTimeoutMs } from '../../start/ready-timeout.ts'
import { nodeConfigText } from '../../state/node-config.ts'
import { type NodeRecord, restoresFailure } from '../../state/record.ts'
import {
  engineFolder,
  nodeConfigFile,
  nodeFolder,
  readJson,
  testnetFolder,
  writeFileWhole,
} from '../../state/state-folder.ts'
import { programOutput } from '../../supervisor/local-node.ts'
import type { GateTerms } from '../agent/protocol.ts'
import { ContainerHandle } from '../container-handle.ts'
import { EngineSession } from '../engine-session.ts'
import { readSmallFile } from '../files.ts'
import { forgetAddedFiles, retireContainer, returnAddedFiles } from '../kept-data.ts'
import { ensureImage } from '../pull.ts'
import { engineFailure, removeFromEngine } from '../testnet-engine.ts'
import { mountsWithin, TestnetVolumes } from '../volumes.ts'
import { type ComposeProject, OUTSIDE_ADVICE, SHOWN_LINES } from './command.ts'
import { composeMachine, putState } from './data.ts'
import { deriveProject } from './derive.ts'
import { entrypointConfig } from './entrypoint-config.ts'
import { isolationProblems } from './isolation.ts'
import {
  type ComposeMember,
  type ComposeModel,
  type ComposeMount,
  composeMembers,
  gracePeriodMs,
  restartPolicyOf,
  tmpfsPaths,
} from './model.ts'
import { type DataLayout, dataLayoutOf, namedDataPaths, writablePaths } from './mounts.ts'
import { refuseProject } from './problems.ts'
import { composeProjectOf } from './resolve.ts'
import { openProject, PROJECT_LABEL, type PreparedProject, prepareProject, SERVICE_LABEL } from './start.ts'
import { effectiveProcess, STATE_MOUNT, withSupervisor } from './supervised-service.ts'

/** If containers share a network namespace, the ports of their sidecars are this far apart. */
const PORT_STEP = 10

/** What the testnet that starts a project leaves in its folder for the others. */
type SharedProject = PreparedProject & { readonly adminToken: string }

/**
 * Returns the site of a testnet with `spec.compose`. Its `open` starts the project, or joins it if another testnet has.
 */
export function composeSite(options: SiteOptions): NodeSite {
  const { folder, record, warn } = options
  const testnet = record.testnet as Testnet
  const testnets = [testnet, ...sharingProject(testnet)]
  const { startedBy = record.name, connectOutside } = required(testnet.spec.compose, 'spec.compose')
  /** The image of the next release. The previous release is the one that the project itself starts. */
  const nextImage = testnet.spec.releases?.next?.image
  const starterFolder = testnetFolder(dirname(folder), startedBy)
  const sharedFile = join(starterFolder, 'project.json')
  /** This file exists once the setup services have made the data. */
  const layoutFile = join(engineFolder(folder), 'mounts.json')
  const keptLayout = readJson(layoutFile) as DataLayout | undefined
  const handles = new Map<string, ContainerHandle>()
  /** The members whose containers were replaced, with the other build if they have one. */
  const builds = new Map<string, OtherBuild | undefined>()
  /** The further mounts of the members whose other image declares volumes inside theirs. */
  const innerMounts = new Map<string, ComposeMount[]>()
  const hosts: Record<string, string> = {}
  const expansions = new Map(testnets.map(each => [each, expand(each)]))
  let isStarting = true
  let model: ComposeModel
  let members: ComposeMember[]
  let shared: SharedProject
  let project: ReturnType<typeof openProject>

  const scriptPath = ({ metadata, spec }: Testnet, path: string): string =>
    `.scripts/${metadata.name}/${scriptPlace(required(spec.scripts, 'spec.scripts of', metadata.name), path)}`
  const nodeOf = (name: string) =>
    expansions
      .values()
      .flatMap(({ nodes }) => nodes)
      .find(node => node.name === name)
  const memberOf = (name: string) =>
    required(
      members.find(member => member.name === name),
      'the member',
      name,
    )
  const handleOf = (name: string) => required(handles.get(name), 'the handle of node', name)
  const session = new EngineSession(options, { ownsNodes: true, gateOf })

  /**
   * Returns the node's *gate*, the kernel rules that keep peers from it while it starts. A starting node may give up if
   * its signer, its database or another chain is silent, so the gate never blocks those.
   */
  function gateOf(node: string): GateTerms | undefined {
    if (!nodeOf(node) || testnet.spec.dependsOn) return undefined
    const needed = required(testnet.spec.compose?.others, 'spec.compose.others').filter(({ neededBy }) =>
      neededBy.includes(node),
    )
    return { ports: [], spared: needed.map(({ name }) => name) }
  }

  /** Returns the ports of the member's sidecar and node supervisor inside its container. */
  function portsOf(member: ComposeMember) {
    const shift = PORT_STEP * members.filter(({ namespace }) => namespace === member.namespace).indexOf(member)
    const { p2p, http, admin } = POD_PORTS
    return { p2p: p2p + shift, http: http + shift, admin: admin + shift, supervisor: SUPERVISOR_PORT + shift }
  }

  /** Returns the image of the member's present build, and how its program is started and stopped. */
  function processOf({ name, written, image: own }: ComposeMember) {
    const build = builds.get(name)
    const image = build?.image ?? (build?.release === 'next' ? nextImage : undefined) ?? own
    const args = build?.args ?? written.command ?? null
    const { Config } = required(shared.images[image], 'image', image)
    const { command, stopSignal } = effectiveProcess({ ...written, command: args }, Config)
    const { exec } = nodeOf(name)?.client?.settings ?? {}
    const stopTimeoutMs = Math.max(timeoutsOf(exec).stopTimeoutMs, nodeOf(name) ? 0 : gracePeriodMs(written))
    return { image, Config, start: { command, stopSignal: exec?.stopSignal ?? stopSignal, stopTimeoutMs } }
  }

  /** Returns the private copy of the project, with a node supervisor in each container but the setup services. */
  function derived(): ComposeModel {
    return deriveProject(model, project.plan, shared.place, (member, service) => {
      if (member.isSetup) return service
      const { name } = member
      const { image, Config, start } = processOf(member)
      // At the first start, Compose decides when a service starts. A replaced container waits, because its link rules
      // must be installed first.
      const supervisor = {
        port: portsOf(member).supervisor,
        stopTimeoutMs: start.stopTimeoutMs,
        awaitsStart: builds.has(name),
      }
      const volumes = [...(service.volumes ?? []), ...(innerMounts.get(name) ?? [])]
      return withSupervisor({ ...service, image, volumes }, Config, { name, supervisor })
    })
  }

  /**
   * Returns the configurations of these sidecars as files for the state volume. Those of this testnet are also written
   * into its folder.
   */
  function configFiles(names: readonly string[], owner = testnet) {
    const expanded = required(expansions.get(owner), 'the expansion of testnet', owner.metadata.name)
    const { scripts = [] } = owner.spec
    const { adminToken } = shared
    const dataDirOf = (name: string): string => `${STATE_MOUNT}/${name}`
    const observers = observerConfigs(expanded, {
      dataDirOf,
      commandOf: (_, command) =>
        command.map((word, index) =>
          isPathWord(word, index) && isAmongScripts(scripts, word) ? `${STATE_MOUNT}/${scriptPath(owner, word)}` : word,
        ),
      urlOf: node => `http://127.0.0.1:${required(selectedPorts(node), 'the ports of node', node.name).api}`,
    })
    return names.map(name => {
      const member = memberOf(name)
      const { supervisor: _, ...ports } = portsOf(member)
      const group = owner.spec.groups.find(({ nodes }) => nodes?.some(node => node.name === name))
      const named = group ? namedDataPaths(group, member) : []
      const { dataPaths, sharedPaths } = writablePaths(project.plan, member, named)
      const config = entrypointConfig(expanded, {
        name,
        adminToken,
        hosts,
        dataDir: dataDirOf(name),
        listen: { host: '127.0.0.1', ...ports },
        ...processOf(member).start,
        dataPaths: [...dataPaths, ...named],
        sharedPaths,
        observed: observers.find(each => each.name === name)?.client,
        restarts: restartPolicyOf(member.written) !== 'no',
        tmpfs: tmpfsPaths(member.written),
      })
      const content = nodeConfigText(config)
      if (owner === testnet) {
        mkdirSync(nodeFolder(folder, name), { recursive: true, mode: 0o700 })
        writeFileSync(nodeConfigFile(folder, name), content, { mode: 0o600 })
      }
      return { path: `${name}.json`, content }
    })
  }

  /** Returns the mounts that keep the member's data visible under its present image. */
  function innerMountsOf(member: ComposeMember): Promise<ComposeMount[]> {
    const declared = Object.keys(processOf(member).Config.Volumes ?? {})
    const mounts = required(project.plan.mounts.get(member), 'the mounts of', member.key)
    const volumes = new TestnetVolumes(session.engine, shared.place.labels)
    return Array.fromAsync(mountsWithin(declared, mounts), async ({ place, target, read_only }) => {
      const source = await volumes.folderAt(place)
      return { type: 'bind', source, target, read_only, bind: { create_host_path: true } }
    })
  }

  /** Replaces the member's container by one with this build, which does not run yet. Returns its id. */
  async function recreate(member: ComposeMember, build: OtherBuild | undefined): Promise<string> {
    const guest = members.find(other => other !== member && !other.isSetup && other.namespace === member.key)
    if (guest) throw new Error(`${guest.service} would lose the network of ${member.service}`)
    if (build?.image) shared.images[build.image] = await ensureImage(session.engine, build.image)
    builds.set(member.name, build)
    await putState(session.engine, shared.writer, configFiles([member.name]))
    innerMounts.set(member.name, await innerMountsOf(member))
    // All containers belong to the testnet that has started the project, and so do their files.
    const starter = { engine: session.engine, labels: shared.place.labels, folder: starterFolder }
    await retireContainer(starter, member.name)
    const ids = await project.up(derived(), ['--no-start', '--no-deps', member.key])
    await returnAddedFiles(starter, member.name)
    return required(ids.get(member.key), 'the container of', member.key)
  }

  /** Waits until all nodes pass the test. @throws LocalError when that takes too long, or a node cannot run */
  async function untilAll(passes: (node: NodeRecord) => Promise<boolean>, signal: AbortSignal): Promise<void> {
    const began = Date.now()
    const nodes = record.nodes.filter(({ name }) => nodeOf(name))
    for (const node of nodes)
      for (; !signal.aborted && !(await passes(node)); await pause(readyPollMs(Date.now() - began))) {
        const failed = nodes.find(({ name }) => handleOf(name).status.state === 'failed')
        const { name } = failed ?? node
        const found: { state: string; reason?: string; waitsFor?: string | undefined } | undefined =
          await handleOf(name).readiness()
        const cannotRun = failed !== undefined || found?.state === 'unable'
        if (!cannotRun && Date.now() < began + readyTimeoutMs(testnet)) continue
        const reason = handleOf(name).status.reason ?? found?.reason ?? found?.waitsFor ?? 'it does not answer'
        const fix = failed
          ? `see whether Compose alone can run it; ${OUTSIDE_ADVICE}`
          : 'check `containers.port` and `client.exec`, or raise its `startTimeout`'
        throw new LocalError(
          cannotRun ? 'node-failed' : 'not-ready',
          `${name} did not start: ${reason}`,
          fix,
          programOutput(folder, name).slice(-SHOWN_LINES),
        )
      }
  }

  /** Prepares and starts the whole project. Returns the ids of its containers by the keys of their members. */
  async function startProject(read: ComposeProject, signal: AbortSignal): Promise<Map<string, string>> {
    const { engine, labels, agent } = session
    const terms = { labels, connectOutside, signal, progress: warn }
    const { place, ...prepared } = await prepareProject(engine, read, members, terms, keptLayout)
    const volumes = { ...place.volumes, tools: { Name: agent.toolsVolume } }
    shared = { ...prepared, place: { ...place, volumes }, adminToken: randomBytes(32).toString('hex') }
    if (testnets[1]) writeFileSync(sharedFile, JSON.stringify(shared), { mode: 0o600 })
    project = openProject(engine, read, members, shared, signal)
    const files = testnets.flatMap(each => [
      ...memberNames(each).map(path => ({ path, mode: 0o777 })),
      ...(each.spec.scripts ?? []).map(({ path, text = '', executable }) => ({
        path: scriptPath(each, path),
        content: text,
        mode: executable ? 0o555 : 0o444,
      })),
      ...configFiles(memberNames(each), each),
    ])
    await putState(engine, shared.writer, files)
    if (keptLayout) {
      await project.up(derived(), ['--no-start'])
      await returnAddedFiles(session)
    } else await forgetAddedFiles(folder)
    const ids = await project.up(derived(), ['--detach', '--no-recreate'])
    if (!keptLayout) writeFileWhole(layoutFile, JSON.stringify(dataLayoutOf(project.plan)))
    return ids
  }

  /** Joins the project that another testnet has started. Returns the ids as `startProject` does. */
  function joinProject(read: ComposeProject, signal: AbortSignal): Promise<Map<string, string>> {
    shared = readJson(sharedFile) as SharedProject
    project = openProject(session.engine, read, members, shared, signal)
    configFiles(memberNames(testnet))
    session.events.on('container', (id, action) => {
      if (id === shared.writer && /^(destroy|remove)$/.test(action) && !signal.aborted)
        options.onLost(`the Compose project has ended with ${startedBy}`)
    })
    return project.ids()
  }

  /**
   * Lets the engine agent follow the addresses of the other testnets' containers, also when they are replaced. It
   * writes no rules in them.
   */
  async function trackNeighbours(ids: ReadonlyMap<string, string>): Promise<void> {
    const neighbours = neighboursOf(testnet).flatMap(memberNames).map(memberOf)
    session.events.on('container', (id, action, details) => {
      const member = neighbours.find(({ key }) => key === details[SERVICE_LABEL])
      if (member && action === 'start' && details[PROJECT_LABEL] === shared.place.project)
        session.agent.track(member.name, id).catch(error => session.signal.aborted || options.onLost(error.message))
    })
    const tracked = neighbours.map(({ name, key }) => {
      const id = ids.get(key)
      // A container that is being replaced has no id now, and is tracked at its start.
      return id === undefined ? undefined : session.agent.track(name, id)
    })
    await Promise.all(tracked)
  }

  /** Starts or joins the project, connects to this testnet's containers, and waits until its nodes are ready. */
  async function open(signal: AbortSignal): Promise<void> {
    // A first start that was killed may have left half of the data.
    if (!keptLayout) await removeFromEngine(folder, record, false)
    const opened = session.open()
    const [read] = await Promise.all([
      composeProjectOf(testnet, record.file, process.env).finally(() => opened),
      opened,
    ])
    model = read.model
    // The files may have changed since the testnet was resolved.
    refuseProject(isolationProblems(model, composeMachine(process.env)))
    const isSettings = findSettings(testnet)
    noteSecrets(folder, secretsOfProject(model, process.env, isSettings))
    members = composeMembers(
      model,
      testnets.flatMap(({ spec }) => spec.groups),
    )
    const names = new Set(members.flatMap(({ name, isSetup }) => (isSetup ? [] : name)))
    if (names.symmetricDifference(new Set(testnets.flatMap(memberNames))).size > 0)
      throw new LocalError(
        'refused',
        'the services of the Compose project have changed since it was read',
        'run it again',
      )
    // An image that is missing must show now, and not in the middle of a run.
    const next = nextImage && {
      [nextImage]: await ensureImage(session.engine, nextImage, 'IfNotPresent', warn, signal),
    }
    const ids = await (startedBy === record.name ? startProject : joinProject)(read, signal)
    if (!keptLayout) noteSecrets(folder, await secretsOfSetupServices(session.engine, members, ids, isSettings))
    Object.assign(shared.images, next)
    const connect = async (node: NodeRecord): Promise<void> => {
      const member = memberOf(node.name)
      const { http, admin } = portsOf(member)
      await session.forward(node, { http, admin, client: selectedPorts(nodeOf(node.name)) })
      await handleOf(node.name)
        .open(required(ids.get(member.key), 'the container of', member.key))
        .catch(engineFailure(`start ${member.service}`))
    }
    // The services connect first, because the gate of a node needs their addresses.
    await Promise.all(record.nodes.filter(({ name }) => !nodeOf(name)).map(connect))
    await Promise.all(record.nodes.filter(({ name }) => nodeOf(name)).map(connect))
    await trackNeighbours(ids)
    // Nodes that are restored from a failure need not answer, because their identities were saved.
    if (restoresFailure(record)) return
    await untilAll(async ({ name }) => (await handleOf(name).readiness())?.state === 'ready', signal)
  }

  return {
    open: signal => open(signal).catch(engineFailure(`start ${record.name}`)),
    readFile: (id, path) => readSmallFile(session.engine, id, path),
    async identified(identified) {
      expansions.set(testnet, identified)
      await putState(session.engine, shared.writer, configFiles(identified.nodes.map(({ name }) => name)))
      if (restoresFailure(record)) return
      await untilAll(async ({ name, address: { host, http } }) => {
        const answer = fetch(`http://${host}:${http}/status`, { signal: AbortSignal.timeout(readyTimeoutMs(testnet)) })
        return (await answer.then(it => it.text()).catch(() => '')).includes(
          `"peerId":${JSON.stringify(required(nodeOf(name), 'node', name).peerId)}`,
        )
      }, session.signal)
    },
    handle(node, reports) {
      const container: typeof reports.container = change => {
        if (change.container?.host) hosts[node.name] = change.container.host
        reports.container(change)
      }
      let isNoted = nodeOf(node.name) !== undefined
      const exits: typeof reports.exits = ended => {
        reports.exits(ended)
        const failure = isStarting && !isNoted && ended.find(({ code, askedBy }) => code !== 0 && !askedBy)
        if (!failure) return
        isNoted = true
        warn(`the service ${node.name} ${failure.reason}; the start does not wait for it`)
      }
      const handle = new ContainerHandle(
        session,
        node,
        { ...reports, container, exits },
        {
          recreate: build => recreate(memberOf(node.name), build),
          port: () => portsOf(memberOf(node.name)).supervisor,
        },
      )
      return handles.getOrInsert(node.name, handle)
    },
    links: session.links,
    markReady() {
      isStarting = false
      for (const handle of handles.values()) handle.markReady()
    },
    close: () => session.close(),
  }
}
