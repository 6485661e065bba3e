// Plans the containers of a node that runs from an image. They are the counterpart of the node's pod in a cluster.
// Pure.
import type { ContainerCreateOptions, ImageInspectInfo } from 'dockerode'
import { DATA_DIR, keeperSocket, SCRIPTS_FOLDER, TOOLS_FOLDER } from '../../../api/cluster/pod-layout.ts'
import { mergePodOptions } from '../../../api/cluster/pod-options.ts'
import { mergeResources } from '../../../api/cluster/pod-settings.ts'
import { SUPERVISOR_PORT } from '../../../api/cluster/pod-supervisor.ts'
import { SUPERVISOR_BYTES } from '../../../api/control/out-of-memory.ts'
import { runsClients, type Testnet } from '../../../api/testnet/testnet.ts'
import { memoryBytes, milliCores } from '../../../api/values/quantity.ts'
import { supervisorEnvironment } from '../../../runtime/supervisor/become-supervisor.ts'
import { layoutVariables, scriptPlace, scriptsOf } from '../../../testnet/containers/container-layout.ts'
import { containerStart } from '../../../testnet/containers/container-start.ts'
import { bundleOf, flagsOf, libcEnvironment, nodeEnvironment, SERVICE_PROGRAM } from '../../../testnet/program.ts'
import type { ProcessGroup } from '../../../testnet/services.ts'
import type { ContainerFile } from '../files.ts'

export const CONTAINER_CONFIG = '/etc/trellis/node.json'

type ImageConfig = ImageInspectInfo['Config']

/** What `planContainer` needs to know of one node. */
export interface NodePlacement {
  readonly spec: Testnet['spec']
  readonly group: ProcessGroup
  /** The name of the node's container. */
  readonly name: string
  readonly stopTimeoutMs: number
  /**
   * The user of the node's own image. Other builds and further processes run as this user too, because it owns the
   * data.
   */
  readonly imageUser: string
  readonly toolsVolume: string
  /** Returns the name of the volume for a folder of the node. */
  readonly volumeAt: (path: string) => string
}

/** Returns the folders besides the node's own that hold its data. */
export const dataPathsOf = ({ group }: NodePlacement, { Volumes }: ImageConfig): string[] =>
  [
    ...new Set(
      [...Object.keys(Volumes ?? {}), ...(group.client?.dataPaths ?? [])].map(path => path.replace(/\/+$/, '')),
    ),
  ].filter(path => path !== DATA_DIR && path !== '/tmp')

/**
 * Returns the options, the volumes and the files for the node's container, or for the container of one of its further
 * processes. If the node runs another image, `image` must have the volumes of its own, and `declared` those of the other.
 */
export function planContainer(
  node: NodePlacement,
  image: ImageConfig,
  terms: { process?: string; declared?: string[] },
) {
  const { process, declared = [] } = terms
  const { spec, group, stopTimeoutMs } = node
  const pod = mergePodOptions(spec.defaults.pod, group.pod)
  const { runAsUser, runAsGroup, fsGroup } = pod.securityContext ?? {}
  const [imageUser, imageGroup] = node.imageUser.split(':')
  const user = [runAsUser ?? (imageUser || 0), runAsGroup ?? imageGroup ?? []].flat().join(':')
  const env: Record<string, string> = Object.fromEntries([
    ...(image.Env ?? []).map(each => each.split(/=(.*)/s)),
    ...(pod.env ?? []).flatMap(({ name, value = '', valueFrom }) => (valueFrom ? [] : [[name, value]])),
  ])
  const config = ['--config', CONTAINER_CONFIG]
  const supervisor = supervisorEnvironment({ port: SUPERVISOR_PORT, stopTimeoutMs, awaitsStart: true })
  const program = group.service ? SERVICE_PROGRAM : spec
  const ownEnv = nodeEnvironment(
    process ? {} : { ...supervisor, ...libcEnvironment(program), ...layoutVariables(spec, group) },
  )
  const args = process
    ? [`${TOOLS_FOLDER}/keeper.js`, keeperSocket(process)]
    : [...flagsOf(program), `${TOOLS_FOLDER}/${bundleOf(program)}.js`, ...config]
  // The image of the built-in node already has a node supervisor as its entrypoint.
  const start =
    group.service || runsClients(spec)
      ? containerStart({ args, ownEnv, env, user, hasTracer: !process })
      : { entrypoint: [image.Entrypoint ?? [], config].flat(), env: ownEnv, capAdd: [] }
  const paths = [DATA_DIR, '/tmp', ...dataPathsOf(node, image)]
  const volumes = paths.map(path => ({ path, name: node.volumeAt(path) }))
  const { cpu, memory } = mergeResources(spec.defaults, group).limits
  const limitBytes = memory && memoryBytes(memory) + SUPERVISOR_BYTES
  const options: ContainerCreateOptions = {
    name: process ? `${node.name}.${process}` : node.name,
    User: user,
    Entrypoint: start.entrypoint.slice(0, 1),
    Cmd: start.entrypoint.slice(1),
    // This HOME is for the setup. As in a pod, the client later gets its own folder as HOME.
    Env: Object.entries({ HOME: '/tmp', ...env, ...start.env }).map(pair => pair.join('=')),
    StopSignal: 'SIGTERM',
    Healthcheck: { Test: ['NONE'] },
    HostConfig: {
      Binds: [`${node.toolsVolume}:${TOOLS_FOLDER}:ro`, ...volumes.map(({ name, path }) => `${name}:${path}`)],
      CapAdd: start.capAdd,
      // The engine's default logging driver may be one whose log cannot be read.
      LogConfig: { Type: 'json-file', Config: { 'max-size': '64m', 'max-file': '2' } },
      ...(fsGroup !== undefined && { GroupAdd: [`${fsGroup}`] }),
      ...(cpu && { CpuPeriod: 100_000, CpuQuota: Math.max(1_000, 100 * milliCores(cpu)) }),
      ...(limitBytes && { Memory: limitBytes, MemorySwap: limitBytes }),
    },
  }
  const passing = declared.filter(path => !paths.some(own => `${path}/`.startsWith(`${own}/`)))
  const scripts = scriptsOf(spec, group.name)
  const files: ContainerFile[] = [
    // Like an empty volume of a pod, these are open to any user. A volume of the image has the owner that the image
    // gave it.
    ...paths.flatMap(path => (runAsUser === undefined && image.Volumes?.[path] ? [] : { path, mode: 0o777 })),
    ...(runAsUser === undefined ? [] : passing.map(path => ({ path, mode: 0o777 }))),
    ...scripts.map(({ path, text = '', executable }) => ({
      path: `${SCRIPTS_FOLDER}/${scriptPlace(scripts, path)}`,
      content: text,
      mode: executable ? 0o555 : 0o444,
    })),
  ]
  return { options, volumes, files }
}
