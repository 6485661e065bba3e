// The pod of a step or a check, and what its status says. Pure. The experiment chooses only its image and its command.
import { toVariables } from '../../api/access.ts'
import type { UserCommand } from '../../api/commands.ts'
import type { Testnet } from '../../api/testnet.ts'
import { COMMAND_START_MS } from '../../chaos/model/run-length.ts'
import type { CommandEnd } from '../../chaos/target/target.ts'
import { knownEndpoints } from '../build/expose.ts'
import { environmentSecret } from '../build/names.ts'
import { withoutRights } from '../build/security.ts'
import { commandLabels, EXPERIMENT_LABEL } from '../chaos/names.ts'
import type { Pod } from '../runtime/resource.ts'
import type { Intent } from '../runtime/writer.ts'

export const COMMAND_CONTAINER = 'command'
const COMMAND_USER = 65_532
/** Reasons for waiting that do not pass soon. */
const STUCK = ['InvalidImageName', 'ErrImageNeverPull', 'ImagePullBackOff', 'CreateContainerError']

export interface CommandPodInput {
  readonly name: string
  readonly command: UserCommand
  readonly testnet: Testnet
  /** The node behind TRELLIS_RPC_URL. Its group is exposed. */
  readonly node: { readonly name: string; readonly group: string }
  /** The environment for selected pods, which have no Secret. */
  readonly variables?: Readonly<Record<string, string>> | undefined
  /** In a run on several testnets, the variables that name them. */
  readonly ofOthers?: NonNullable<Pod['spec']>['containers'][number]['env']
  /** The pod of the runner. The new one runs in the same pool of machines, and is deleted with it. */
  readonly runner: Pod
}

export function commandPod({
  name,
  command,
  testnet,
  node,
  variables,
  ofOthers,
  runner,
}: CommandPodInput): Intent<Pod> {
  const { metadata, spec } = testnet
  const { nodeSelector, tolerations, affinity, priorityClassName, imagePullSecrets, containers } = runner.spec!
  const own = spec.groups.find(group => group.name === node.group)!
  const groups = variables ? [] : [...spec.groups.filter(group => group.expose && group !== own), own]
  // The kubelet copies these from the Secret's variables of the node, so that no password is in the pod.
  const urls = knownEndpoints(spec, own).map(endpoint => {
    const [ofNode] = Object.keys(toVariables(`${node.name} `, { [endpoint]: '' }, ' url'))
    return [endpoint, `$(${ofNode})`]
  })
  const env = {
    HOME: '/tmp',
    ...toVariables('', { node: node.name }),
    ...(variables ?? toVariables('', Object.fromEntries(urls), ' url')),
  }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: runner.metadata.namespace!,
      labels: { ...spec.defaults.pod?.labels, ...commandLabels(runner.metadata.labels?.[EXPERIMENT_LABEL] ?? '') },
      annotations: { ...spec.defaults.pod?.annotations },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: runner.metadata.name, uid: runner.metadata.uid! }],
    },
    spec: {
      restartPolicy: 'Never',
      // Ends it when no runner does.
      activeDeadlineSeconds: Math.ceil((COMMAND_START_MS + command.timeoutMs) / 1_000),
      terminationGracePeriodSeconds: 1,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: {
        runAsNonRoot: true,
        // A platform that assigns users has given the runner one.
        runAsUser: containers[0]!.securityContext?.runAsUser ?? COMMAND_USER,
        runAsGroup: COMMAND_USER,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      ...(nodeSelector && { nodeSelector }),
      ...(tolerations && { tolerations }),
      ...(affinity?.nodeAffinity && { affinity: { nodeAffinity: affinity.nodeAffinity } }),
      ...(priorityClassName && { priorityClassName }),
      ...(imagePullSecrets && { imagePullSecrets }),
      containers: [
        {
          name: COMMAND_CONTAINER,
          image: command.image!,
          // The kubelet would replace `$(NAME)` and `$$`.
          command: command.command.map(word => word.replaceAll('$', () => '$$')),
          envFrom: groups.map(group => ({ secretRef: { name: environmentSecret(metadata.name, group.name) } })),
          env: [...(ofOthers ?? []), ...Object.entries(env).map(([name, value]) => ({ name, value }))],
          volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }],
          resources: containers[0]!.resources ?? {},
          securityContext: withoutRights,
        },
      ],
      volumes: [{ name: 'tmp', emptyDir: { sizeLimit: '1Gi' } }],
    },
  }
}

export type CommandState =
  | { readonly is: 'waiting' | 'stuck'; readonly reason: string }
  | { readonly is: 'running' }
  | ({ readonly is: 'over' } & Omit<CommandEnd, 'output'>)

export function commandStateOf({ metadata, status }: Pod): CommandState {
  const { running, waiting, terminated } =
    status?.containerStatuses?.find(({ name }) => name === COMMAND_CONTAINER)?.state ?? {}
  const text = (cause?: { reason?: string; message?: string }): string =>
    [cause?.reason, cause?.message].filter(Boolean).join(': ')
  const disruption = status?.conditions?.find(({ type, status }) => type === 'DisruptionTarget' && status === 'True')
  // A program that is told to stop may exit with any code, also with 0.
  const cause = text(disruption) || (status?.reason && text(status)) || (metadata.deletionTimestamp && 'it was deleted')
  if (cause)
    return running || terminated ? { is: 'over', problem: `lost its pod: ${cause}` } : { is: 'stuck', reason: cause }
  if (terminated) {
    const { reason = 'Error', exitCode } = terminated
    if (reason === 'Completed' || reason === 'Error') return { is: 'over', exitCode }
    return reason === 'StartError' || reason === 'ContainerCannotRun'
      ? { is: 'stuck', reason: text(terminated) }
      : { is: 'over', problem: `was ended: ${text(terminated)}` }
  }
  if (running) return { is: 'running' }
  const unscheduled = status?.conditions?.find(({ type, status }) => type === 'PodScheduled' && status === 'False')
  const reason = text(waiting) || text(unscheduled) || 'its pod is pending'
  return { is: STUCK.includes(waiting?.reason ?? '') ? 'stuck' : 'waiting', reason }
}
