// Builds the parts of a pod that run a client's sidecar. The sidecar runs in the client's image, which may contain
// nothing but the client. So an init container copies the sidecar, Node.js and its libraries into a shared volume
// (clients/sidecar/install.ts).

import { keeperSocket, TOOLS_FOLDER } from '../../api/cluster/pod-layout.ts'
import { required } from '../../foundation/required.ts'
import { bundleOf, flagsOf, libcEnvironment, nodeEnvironment, type ProgramSpec } from '../../testnet/program.ts'
import type { OperatorConfig } from '../config.ts'
import type { StatefulSet } from '../runtime/resource.ts'
import type { scriptVolume } from './scripts.ts'
import { withoutRights } from './security.ts'

type PodSpec = NonNullable<NonNullable<StatefulSet['spec']>['template']['spec']>
type Container = PodSpec['containers'][number]

const VOLUME = 'sidecar'
const TEMPORARY_VOLUME = 'tmp'

/** The command that starts the copied Node.js with its own loader and libraries, in any image. */
export const INSTALLED_NODE = [
  `${TOOLS_FOLDER}/loader`,
  '--library-path',
  `${TOOLS_FOLDER}/lib`,
  `${TOOLS_FOLDER}/node`,
]

/**
 * Returns the command for a further container of a node, which a process with its own image needs. The command runs the
 * keeper (runtime/supervisor/containers/keeper.ts), through which the sidecar starts programs in that container.
 */
export const keeperCommand = (process: string): string[] => [
  ...INSTALLED_NODE,
  '--max-semi-space-size=1',
  `${TOOLS_FOLDER}/keeper.js`,
  keeperSocket(process),
]

export interface PodSidecar {
  readonly installer: Container
  /** The fields of the client's container. */
  readonly container: Pick<Container, 'command' | 'env' | 'volumeMounts'>
  readonly volumes: NonNullable<PodSpec['volumes']>
}

/** Returns what a pod needs to run the sidecar: the init container, the command and the volumes. */
export const sidecar = (
  spec: ProgramSpec,
  { nodes }: Pick<OperatorConfig, 'nodes'>,
  scripts: ReturnType<typeof scriptVolume>,
): PodSidecar => ({
  installer: {
    name: 'install-sidecar',
    image: nodes.image,
    imagePullPolicy: nodes.imagePullPolicy,
    command: ['/usr/local/bin/node', `/app/${bundleOf(spec)}.js`, '--install', TOOLS_FOLDER],
    volumeMounts: [{ name: VOLUME, mountPath: TOOLS_FOLDER }],
    resources: { requests: { ...nodes.resources.requests }, limits: { ...nodes.resources.limits } },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: withoutRights,
  },
  container: {
    command: [...INSTALLED_NODE, ...flagsOf(spec), `${TOOLS_FOLDER}/${bundleOf(spec)}.js`],
    // The client gets its own folder as HOME. This one is for the setup, and for `kubectl exec`.
    env: Object.entries(nodeEnvironment({ HOME: '/tmp', ...libcEnvironment(spec) })).map(([name, value]) => ({
      name,
      value: required(value, 'the variable', name),
    })),
    volumeMounts: [
      { name: VOLUME, mountPath: TOOLS_FOLDER, readOnly: true },
      { name: TEMPORARY_VOLUME, mountPath: '/tmp' },
      ...scripts.volumeMounts,
    ],
  },
  volumes: [{ name: VOLUME, emptyDir: {} }, { name: TEMPORARY_VOLUME, emptyDir: {} }, ...scripts.volumes],
})
