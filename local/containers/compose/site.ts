// The site of a testnet whose containers Compose starts (ADR 117).

import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { timeoutsOf } from '../../../api/exec.ts'
import { POD_PORTS } from '../../../api/pod-layout.ts'
import { SUPERVISOR_PORT } from '../../../api/pod-supervisor.ts'
import { isAmongScripts, isPathWord } from '../../../api/scripts.ts'
import type { Testnet } from '../../../api/testnet.ts'
import { observerConfigs } from '../../../clients/observer/listed/configs.ts'
import { pause } from '../../../foundation/pause.ts'
import { readyPollMs } from '../../../runtime/readiness.ts'
import type { OtherBuild } from '../../../runtime/supervisor/command-line.ts'
import { selectedPorts } from '../../../testnet/attached.ts'
import { scriptPlace } from '../../../testnet/container-layout.ts'
import { expand } from '../../../testnet/expand.ts'
import { LocalError } from '../../errors.ts'
import { readyTimeoutMs } from '../../ready-timeout.ts'
import type { NodeRecord } from '../../record.ts'
import type { NodeSite, SiteOptions } from '../../site.ts'
import { nodeConfigFile, nodeFolder, projectSecretsFile, writeFileWhole } from '../../state-folder.ts'
import { programOutput } from '../../supervised-node.ts'
import { withAddedFiles } from '../added-files.ts'
import { EngineSession } from '../engine-session.ts'
import { ensureImage } from '../pull.ts'
import { SupervisedContainer } from '../supervised.ts'
import { engineFailure } from '../testnet-engine.ts'
import { toolkitHasTracer } from '../toolkit.ts'
import { OUTSIDE_ADVICE, SHOWN_LINES } from './command.ts'
import { deriveProject } from './derive.ts'
import { entrypointConfig } from './entrypoint-config.ts'
import {
  type ComposeMember,
  type ComposeModel,
  composeMembers,
  gracePeriodMs,
  projectSecrets,
  restartPolicyOf,
  tmpfsPaths,
} from './model.ts'
import { writablePaths } from './mounts.ts'
import { composeProjectOf } from './resolve.ts'
import { prepareProject } from './start.ts'
import { effectiveProcess, STATE_MOUNT, withSupervisor } from './supervised-service.ts'

/** Containers that share a network namespace have our ports this far apart. */
const PORT_STEP = 10

export function composeSite(options: SiteOptions): NodeSite {
  const { folder, record, warn } = options
  const testnet = record.testnet as Testnet
  const adminToken = randomBytes(32).toString('hex')
  const handles = new Map<string, SupervisedContainer>()
  /** The members whose containers were replaced, with the other build if they have one. */
  const builds = new Map<string, OtherBuild | undefined>()
  const hosts: Record<string, string> = {}
  let expanded = expand(testnet)
  let model: ComposeModel
  let members: ComposeMember[]
  let project: Awaited<ReturnType<typeof prepareProject>>

  const { scripts = [] } = testnet.spec
  const scriptPath = (path: string): string => `.scripts/${scriptPlace(scripts, path)}`
  const nodeOf = (name: string) => expanded.nodes.find(node => node.name === name)
  const memberOf = (name: string) => members.find(member => member.name === name)!
  // The gate holds all traffic of a starting node, which may give up when its signer or its database is silent.
  const needsService = (node: string): boolean =>
    testnet.spec.compose!.others!.some(
      it => it.neededBy.includes(node) && handles.get(it.name)!.status.state !== 'stopped',
    )
  const gatePorts = (name: string) => (nodeOf(name) && !needsService(name) ? [] : undefined)
  const session = new EngineSession(options, { hasTools: true, gatePorts })

  function portsOf(member: ComposeMember) {
    const shift = PORT_STEP * members.filter(({ namespace }) => namespace === member.namespace).indexOf(member)
    const { p2p, http, admin } = POD_PORTS
    return { p2p: p2p + shift, http: http + shift, admin: admin + shift, supervisor: SUPERVISOR_PORT + shift }
  }

  function processOf({ name, written, image: own }: ComposeMember) {
    const { image = own, args = written.command ?? null } = builds.get(name) ?? {}
    const { Config } = project.images.get(image)!
    const { command, stopSignal } = effectiveProcess({ ...written, command: args }, Config)
    const { exec } = nodeOf(name)?.client?.settings ?? {}
    const stopTimeoutMs = Math.max(timeoutsOf(exec).stopTimeoutMs, nodeOf(name) ? 0 : gracePeriodMs(written))
    return { image, Config, start: { command, stopSignal: exec?.stopSignal ?? stopSignal, stopTimeoutMs } }
  }

  function derived(): ComposeModel {
    const volumes = { ...project.place.volumes, tools: { Name: session.agent.toolsVolume! } }
    return deriveProject(model, project.plan, { ...project.place, volumes }, (member, service) => {
      if (member.isSetup) return service
      const [{ name }, { image, Config, start }] = [member, processOf(member)]
      // At first Compose decides when a service starts. Later its link rules must be in place before.
      const supervisor = {
        port: portsOf(member).supervisor,
        stopTimeoutMs: start.stopTimeoutMs,
        awaitsStart: builds.has(name),
      }
      return withSupervisor({ ...service, image }, Config, {
        name,
        supervisor,
        hasTracer: toolkitHasTracer(session.engine),
      })
    })
  }

  /** Returns the configurations of these sidecars as files of the state, and keeps copies in the testnet's folder. */
  function configFiles(nodes: readonly { readonly name: string }[]) {
    const dataDirOf = (name: string): string => `${STATE_MOUNT}/${name}`
    const observers = observerConfigs(expanded, {
      dataDirOf,
      commandOf: (_, command) =>
        command.map((word, index) =>
          isPathWord(word, index) && isAmongScripts(scripts, word) ? `${STATE_MOUNT}/${scriptPath(word)}` : word,
        ),
      urlOf: node => `http://127.0.0.1:${selectedPorts(node)!.api}`,
    })
    return nodes.map(({ name }) => {
      const member = memberOf(name)
      const { supervisor: _, ...ports } = portsOf(member)
      const config = entrypointConfig(expanded, {
        ...{ name, adminToken, hosts, dataDir: dataDirOf(name), listen: { host: '127.0.0.1', ...ports } },
        ...{
          ...processOf(member).start,
          ...writablePaths(project.plan, member, nodeOf(name)?.client?.settings.dataPaths),
        },
        observed: observers.find(each => each.name === name)?.client,
        restarts: restartPolicyOf(member.written) !== 'no',
        tmpfs: tmpfsPaths(member.written),
      })
      const content = JSON.stringify(config)
      mkdirSync(nodeFolder(folder, name), { recursive: true, mode: 0o700 })
      writeFileSync(nodeConfigFile(folder, name), content, { mode: 0o600 })
      return { path: `${name}.json`, content }
    })
  }

  async function recreate(member: ComposeMember, build: OtherBuild | undefined): Promise<string> {
    const guest = members.find(other => other !== member && !other.isSetup && other.namespace === member.key)
    if (guest) throw new Error(`${guest.service} would lose the network of ${member.service}`)
    if (build?.image) project.images.set(build.image, await ensureImage(session.engine, build.image))
    builds.set(member.name, build)
    await project.putState(configFiles([member]))
    return (await project.up(derived(), ['--no-start', '--no-deps', '--force-recreate', member.key])).get(member.key)!
  }

  /** Waits until all nodes pass the test. @throws LocalError when that takes too long, or a service cannot run */
  async function untilAll(passes: (node: NodeRecord) => Promise<boolean>, signal: AbortSignal): Promise<void> {
    const began = Date.now()
    for (const node of record.nodes.filter(({ name }) => nodeOf(name)))
      for (; !signal.aborted && !(await passes(node)); await pause(readyPollMs(Date.now() - began))) {
        const failed = record.nodes.find(({ name }) => handles.get(name)!.status.state === 'failed')
        const { name } = failed ?? node
        const found: { state: string; reason?: string; waitsFor?: string | undefined } | undefined = await handles
          .get(name)!
          .readiness()
        if (!failed && found?.state !== 'unable' && Date.now() < began + readyTimeoutMs(testnet)) continue
        const reason = handles.get(name)!.status.reason ?? found?.reason ?? found?.waitsFor ?? 'it does not answer'
        const fix = failed
          ? `see whether Compose alone can run it; ${OUTSIDE_ADVICE}`
          : 'check `containers.port` and `client.exec`, or raise its `startTimeout`'
        throw new LocalError(
          'node-failed',
          `${name} did not start: ${reason}`,
          fix,
          programOutput(folder, name).slice(-SHOWN_LINES),
        )
      }
  }

  async function open(signal: AbortSignal): Promise<void> {
    const opened = session.open()
    const [read] = await Promise.all([
      composeProjectOf(testnet, record.file, process.env).finally(() => opened),
      opened,
    ])
    model = read.model
    writeFileWhole(projectSecretsFile(folder), JSON.stringify(projectSecrets(model)))
    members = composeMembers(model, testnet.spec.groups)
    const names = new Set(members.flatMap(({ name, isSetup }) => (isSetup ? [] : name)))
    if (names.symmetricDifference(handles).size > 0)
      throw new LocalError(
        'refused',
        'the services of the Compose project have changed since it was read',
        'run it again',
      )
    project = await prepareProject(session.engine, read, members, {
      labels: session.labels,
      connectOutside: testnet.spec.compose!.connectOutside,
      signal,
      progress: warn,
    })
    await project.putState([
      ...record.nodes.map(({ name }) => ({ path: name, mode: 0o777 })),
      ...scripts.map(({ path, text = '', executable }) => ({
        path: scriptPath(path),
        content: text,
        mode: executable ? 0o555 : 0o444,
      })),
      ...configFiles(record.nodes),
    ])
    const ids = await project.up(derived(), ['--detach'])
    const connect = async (node: NodeRecord): Promise<void> => {
      const member = memberOf(node.name)
      const { http, admin } = portsOf(member)
      await session.forward(node, { http, admin, client: selectedPorts(nodeOf(node.name)) })
      await handles
        .get(node.name)!
        .open(ids.get(member.key)!)
        .catch(engineFailure(`start ${member.service}`))
    }
    // The states of the services decide which nodes get a gate.
    await Promise.all(record.nodes.filter(({ name }) => !nodeOf(name)).map(connect))
    await Promise.all(record.nodes.filter(({ name }) => nodeOf(name)).map(connect))
    await untilAll(async ({ name }) => (await handles.get(name)!.readiness())?.state === 'ready', signal)
  }

  return {
    open: signal => open(signal).catch(engineFailure(`start ${record.name}`)),
    async identified(identified) {
      expanded = identified
      await project.putState(configFiles(expanded.nodes))
      await untilAll(async ({ name, address: { host, http } }) => {
        const answer = fetch(`http://${host}:${http}/status`, { signal: AbortSignal.timeout(readyTimeoutMs(testnet)) })
        return (await answer.then(it => it.text()).catch(() => '')).includes(
          `"peerId":${JSON.stringify(nodeOf(name)!.peerId)}`,
        )
      }, session.signal)
    },
    handle(node, reports) {
      const container: typeof reports.container = change => {
        if (change.container?.host) hosts[node.name] = change.container.host
        reports.container(change)
      }
      const handle = new SupervisedContainer(
        session,
        node,
        { ...reports, container },
        {
          recreate: (build, oldId) => withAddedFiles(session, oldId, () => recreate(memberOf(node.name), build)),
          port: () => portsOf(memberOf(node.name)).supervisor,
        },
      )
      return handles.getOrInsert(node.name, handle)
    },
    links: session.links,
    markReady() {
      for (const handle of handles.values()) handle.markReady()
    },
    close: () => session.close(),
  }
}
