// Builds a pod for steps and checks, and reads its status. The experiment chooses only the image. The runner sends the
// commands and their variables later, so the pod's spec contains no key. Pure.

import { TOOLS_FOLDER } from '../../../api/cluster/pod-layout.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { required } from '../../../foundation/required.ts'
import { withoutRights } from '../../build/security.ts'
import { INSTALLED_NODE } from '../../build/sidecar.ts'
import { commandLabels, EXPERIMENT_LABEL } from '../../chaos/names.ts'
import type { Pod } from '../../runtime/resource.ts'
import type { Intent } from '../../runtime/writer.ts'

const SERVER = 'command-server.js'
const COMMAND_USER = 65_532
/** A pod that waits for one of these reasons counts as lost, because they do not pass soon. */
const STUCK = ['InvalidImageName', 'ErrImageNeverPull', 'ImagePullBackOff', 'CreateContainerError']

export interface CommandPodInput {
  readonly name: string
  readonly image: string
  /** The digest of the token with which the runner calls it. */
  readonly tokenDigest: string
  readonly lastsMs: number
  readonly testnet: Testnet
  /** The pod of the runner. The new pod runs in the same pool of machines, and is deleted together with it. */
  readonly runner: Pod
}

/** Returns a pod that runs the command server in the user's image, and ends after `lastsMs` at the latest. */
export function commandPod({
  name,
  image,
  tokenDigest,
  lastsMs,
  testnet: { spec },
  runner,
}: CommandPodInput): Intent<Pod> {
  const { nodeSelector, tolerations, affinity, priorityClassName, imagePullSecrets, containers } = required(
    runner.spec,
    "the spec of the runner's pod",
  )
  const ofRunner = required(containers[0], "the runner's container")
  const runnerUid = required(runner.metadata.uid, "the uid of the runner's pod")
  const common = {
    resources: ofRunner.resources ?? {},
    securityContext: withoutRights,
    terminationMessagePolicy: 'FallbackToLogsOnError',
  }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: required(runner.metadata.namespace, "the runner's namespace"),
      labels: { ...spec.defaults.pod?.labels, ...commandLabels(runner.metadata.labels?.[EXPERIMENT_LABEL] ?? '') },
      annotations: { ...spec.defaults.pod?.annotations },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: runner.metadata.name, uid: runnerUid }],
    },
    spec: {
      restartPolicy: 'Never',
      // This deadline ends the pod if no runner does.
      activeDeadlineSeconds: Math.max(1, Math.ceil(lastsMs / 1_000)),
      // With a shared namespace, the first process is the sandbox's, which reaps the orphans of commands.
      shareProcessNamespace: true,
      terminationGracePeriodSeconds: 1,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: {
        runAsNonRoot: true,
        // A platform that assigns users has given the runner one.
        runAsUser: ofRunner.securityContext?.runAsUser ?? COMMAND_USER,
        runAsGroup: COMMAND_USER,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      ...(nodeSelector && { nodeSelector }),
      ...(tolerations && { tolerations }),
      ...(affinity?.nodeAffinity && { affinity: { nodeAffinity: affinity.nodeAffinity } }),
      ...(priorityClassName && { priorityClassName }),
      ...(imagePullSecrets && { imagePullSecrets }),
      initContainers: [
        {
          ...common,
          name: 'install-server',
          image: ofRunner.image ?? '',
          imagePullPolicy: ofRunner.imagePullPolicy ?? 'IfNotPresent',
          command: ['/usr/local/bin/node', `/app/${SERVER}`, '--install', TOOLS_FOLDER],
          volumeMounts: [{ name: 'server', mountPath: TOOLS_FOLDER }],
        },
      ],
      containers: [
        {
          ...common,
          name: 'command',
          image,
          command: [...INSTALLED_NODE, '--max-semi-space-size=1', `${TOOLS_FOLDER}/${SERVER}`, tokenDigest],
          env: [{ name: 'HOME', value: '/tmp' }],
          volumeMounts: [
            { name: 'server', mountPath: TOOLS_FOLDER, readOnly: true },
            { name: 'tmp', mountPath: '/tmp' },
          ],
        },
      ],
      volumes: [
        { name: 'server', emptyDir: {} },
        { name: 'tmp', emptyDir: { sizeLimit: '1Gi' } },
      ],
    },
  }
}

type CommandPodState = { readonly is: 'waiting' | 'lost'; readonly reason: string } | { readonly is: 'running' }

/** Returns whether the pod runs, is still waiting to start, or is lost for good. */
export function commandPodState({ metadata, status = {} }: Pod): CommandPodState {
  const installing = status.initContainerStatuses?.find(
    ({ name, state }) => name === 'install-server' && state?.terminated?.exitCode !== 0,
  )
  const container = installing ?? status.containerStatuses?.find(({ name }) => name === 'command')
  const { running, waiting, terminated } = container?.state ?? {}
  const text = (cause?: { reason?: string; message?: string }): string =>
    [cause?.reason, cause?.message].filter(Boolean).join(': ')
  const disruption = status.conditions?.find(({ type, status }) => type === 'DisruptionTarget' && status === 'True')
  const end = disruption ?? (status.reason ? status : terminated)
  if (end) return { is: 'lost', reason: `its pod has ended: ${text(end)}` }
  if (metadata.deletionTimestamp) return { is: 'lost', reason: 'its pod was deleted' }
  if (running && !installing && status.podIP) return { is: 'running' }
  const unscheduled = status.conditions?.find(({ type, status }) => type === 'PodScheduled' && status === 'False')
  const reason = text(waiting) || text(unscheduled) || 'its pod is pending'
  return { is: STUCK.includes(waiting?.reason ?? '') ? 'lost' : 'waiting', reason }
}
