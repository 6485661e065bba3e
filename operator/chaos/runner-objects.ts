// Builds the objects of a run in the order in which they are created, so that the runner's rights exist before its Job.
// Pure.

import type { PodOptions } from '../../api/cluster/pod-options.ts'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import type { TestnetGroup } from '../../api/testnet/testnet.ts'
import { usesEndpoints } from '../../chaos/experiment/schema.ts'
import { scrapeAnnotations, testnetObject } from '../build/names.ts'
import { onArchitecture, placement } from '../build/pod-options.ts'
import { withoutRights } from '../build/security.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import { typed } from '../build/testnet-objects.ts'
import type { OperatorConfig } from '../config.ts'
import { resultIdOf } from '../results/protocol.ts'
import { resultWriterMounts, resultWriterVolumes } from '../results/writer-pod.ts'
import { controlledBy } from '../runtime/owner.ts'
import { type Job, type NetworkPolicy, type RoleBinding, resources, type ServiceAccount } from '../runtime/resource.ts'
import { commandNetwork } from './command-network.ts'
import { isScriptTrusted } from './command-policy.ts'
import { BACKOFF_LIMIT, GRACE_SECONDS } from './deadlines.ts'
import {
  AGENT_AUDIENCE,
  AGENT_TOKEN,
  commandsObject,
  otherSecretDir,
  RUNNER_METRICS_PORT,
  runnerEnvironment,
  runnerLabels,
  runnerObject,
  TARGET_LABEL,
  TESTNET_SECRET_DIR,
} from './names.ts'
import { experiments, type ValidExperiment } from './stored-experiment.ts'

/** Kubernetes replaces a runner on a lost machine after this time, which is also the lease of its faults. */
const LOST_AFTER_SECONDS = 10
const UNREACHABLE = ['node.kubernetes.io/unreachable', 'node.kubernetes.io/not-ready']

export type RunnerConfig = NonNullable<OperatorConfig['runner']>

export interface RunnerInput {
  readonly experiment: ValidExperiment
  readonly plan: NonNullable<ExperimentStatus['plan']>
  readonly runner: RunnerConfig
  /** The merged pod options of the chart and the Testnet. */
  readonly pod: PodOptions
  readonly groups?: readonly TestnetGroup[] | undefined
  /** The patterns of the images that a script may give nodes. */
  readonly images?: readonly string[]
  /** Since when the admission policy checks the authors of experiments. */
  readonly policySince?: number | undefined
  /**
   * The present time in milliseconds since the epoch. It is needed because a Job's deadline is relative to its start.
   */
  readonly now: number
}

/** Returns the network policies, the account, the role bindings and the Job of a run. */
export function runnerObjects(input: RunnerInput): WantedObject[] {
  const { experiment, runner } = input
  const forCommands =
    usesEndpoints(experiment) || isScriptTrusted(experiment, input.policySince) ? runner.commands : undefined
  return [
    typed(resources.networkPolicies, networkPolicy(input)),
    ...(runner.pod?.serviceAccountName ? [] : [typed(resources.serviceAccounts, serviceAccount(input))]),
    typed(resources.roleBindings, roleBinding(input, runnerObject, runner.role)),
    ...(forCommands
      ? [
          typed(resources.networkPolicies, {
            metadata: { ...metadata(input), name: commandsObject(experiment.metadata.name) },
            spec: commandNetwork(
              experiment.metadata.name,
              [experiment.spec.testnet, ...otherNames(input)],
              input.groups,
            ),
          }),
          typed(resources.roleBindings, roleBinding(input, commandsObject, { kind: 'ClusterRole', name: forCommands })),
        ]
      : []),
    typed(resources.jobs, job(input)),
  ]
}

const otherNames = ({ plan }: RunnerInput): string[] => (plan.others ?? []).map(({ name }) => name)

function metadata({ experiment }: RunnerInput) {
  const { name, namespace = '' } = experiment.metadata
  const { apiVersion, kind } = experiments
  return {
    name: runnerObject(name),
    namespace,
    labels: { ...runnerLabels(name), [TARGET_LABEL]: experiment.spec.testnet },
    ownerReferences: [controlledBy({ ...experiment, apiVersion, kind })],
  }
}

/**
 * Lets the runner reach the API server, the nodes, the net agents and the store of results, also where the namespace
 * denies all egress. It allows all egress, because no selector matches the API server, whose port differs between
 * clusters.
 */
const networkPolicy = (input: RunnerInput): NetworkPolicy => ({
  metadata: metadata(input),
  spec: {
    podSelector: { matchLabels: runnerLabels(input.experiment.metadata.name) },
    policyTypes: ['Ingress', 'Egress'],
    ingress: [{ ports: [{ protocol: 'TCP', port: RUNNER_METRICS_PORT }] }],
    egress: [{}],
  },
})

const serviceAccount = (input: RunnerInput): ServiceAccount => ({
  metadata: metadata(input),
  // Only the runner's pod mounts the token.
  automountServiceAccountToken: false,
})

/**
 * Returns the runner's service account. Only the chart may name one, never a Testnet, because the account gets the
 * rights of a runner.
 */
const accountName = ({ experiment, runner }: RunnerInput): string =>
  runner.pod?.serviceAccountName ?? runnerObject(experiment.metadata.name)

function roleBinding(
  input: RunnerInput,
  nameFor: (experiment: string) => string,
  role: RunnerConfig['role'],
): RoleBinding {
  const { namespace } = metadata(input)
  return {
    metadata: { ...metadata(input), name: nameFor(input.experiment.metadata.name) },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', ...role },
    subjects: [{ kind: 'ServiceAccount', name: accountName(input), namespace }],
  }
}

function job(input: RunnerInput): Job {
  const { plan, pod, now } = input
  const leftSeconds = Math.max(1, Math.ceil((Date.parse(plan.endsBy) - now) / 1_000))
  const { labels, ...own } = metadata(input)
  const annotations = {
    ...pod.annotations,
    ...(input.runner.scrapeAnnotations && scrapeAnnotations(RUNNER_METRICS_PORT)),
  }
  return {
    metadata: { ...own, labels },
    spec: {
      backoffLimit: BACKOFF_LIMIT,
      activeDeadlineSeconds: leftSeconds,
      completions: 1,
      parallelism: 1,
      template: {
        metadata: { labels: { ...pod.labels, ...labels }, ...(Object.keys(annotations).length > 0 && { annotations }) },
        spec: podSpec(input),
      },
    },
  }
}

function podSpec(input: RunnerInput): NonNullable<NonNullable<Job['spec']>['template']['spec']> {
  const { experiment, runner, pod } = input
  const { name, namespace = '', uid = '', creationTimestamp = '' } = experiment.metadata
  const resultId = resultIdOf(name, creationTimestamp, uid)
  const results = runner.results ? ['--results', runner.results, '--result-id', resultId] : []
  const agents = agentAccess(runner)
  const { tolerations = [], ...placed } = placement(onArchitecture(pod, runner.architecture), {
    [TARGET_LABEL]: experiment.spec.testnet,
  })
  return {
    // The Job creates a new pod each time, which also works when the machine is lost.
    restartPolicy: 'Never',
    serviceAccountName: accountName(input),
    automountServiceAccountToken: true,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: GRACE_SECONDS,
    ...(runner.imagePullSecrets.length > 0 && {
      imagePullSecrets: runner.imagePullSecrets.map(secret => ({ name: secret })),
    }),
    // The image has a numeric user, which a platform such as OpenShift may replace.
    securityContext: {
      runAsNonRoot: true,
      seccompProfile: { type: 'RuntimeDefault' },
    },
    ...placed,
    // Our tolerations come first, because Kubernetes takes the first one that matches a taint.
    tolerations: [
      ...UNREACHABLE.map(key => ({
        key,
        operator: 'Exists',
        effect: 'NoExecute',
        tolerationSeconds: LOST_AFTER_SECONDS,
      })),
      ...tolerations,
    ],
    containers: [
      {
        name: 'runner',
        image: runner.image,
        imagePullPolicy: runner.imagePullPolicy,
        // The runner is a second program in the operator's image, so the default command must be replaced.
        command: ['/usr/local/bin/node', '/app/runner.js'],
        args: [
          '--namespace',
          namespace,
          '--experiment',
          name,
          '--metrics-port',
          String(RUNNER_METRICS_PORT),
          ...agents.args,
          ...results,
          ...(isScriptTrusted(experiment, input.policySince) ? ['--trust-script'] : []),
        ],
        ports: [{ name: 'metrics', containerPort: RUNNER_METRICS_PORT, protocol: 'TCP' }],
        env: [
          { name: runnerEnvironment.uid, value: uid },
          ...(input.images?.length ? [{ name: runnerEnvironment.images, value: input.images.join(' ') }] : []),
          {
            name: runnerEnvironment.pod,
            valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } },
          },
        ],
        volumeMounts: [
          { name: 'testnet', mountPath: TESTNET_SECRET_DIR, readOnly: true },
          ...otherNames(input).map(other => ({
            name: `testnet-${other}`,
            mountPath: otherSecretDir(TESTNET_SECRET_DIR, other),
            readOnly: true,
          })),
          ...(runner.results ? resultWriterMounts : []),
          ...agents.mounts,
        ],
        resources: { requests: { ...runner.resources.requests }, limits: { ...runner.resources.limits } },
        // This puts the last log lines into the pod's status, from which the experiment's status quotes them.
        terminationMessagePolicy: 'FallbackToLogsOnError',
        securityContext: withoutRights,
      },
    ],
    volumes: [
      { name: 'testnet', secret: { secretName: testnetObject(experiment.spec.testnet), defaultMode: 0o444 } },
      ...otherNames(input).map(other => ({
        name: `testnet-${other}`,
        secret: { secretName: testnetObject(other), defaultMode: 0o444 },
      })),
      ...(runner.results ? resultWriterVolumes(resultId) : []),
      ...agents.volumes,
    ],
  }
}

/** Returns what the runner's pod needs to call the net agents, if the cluster has them. */
function agentAccess({ agentPort }: RunnerConfig) {
  if (agentPort === undefined) return { args: [], mounts: [], volumes: [] }
  const name = 'agent-token'
  const serviceAccountToken = { audience: AGENT_AUDIENCE, expirationSeconds: 3_600, path: AGENT_TOKEN.file }
  return {
    args: ['--agent-port', String(agentPort)],
    mounts: [{ name, mountPath: AGENT_TOKEN.folder, readOnly: true }],
    volumes: [{ name, projected: { sources: [{ serviceAccountToken }] } }],
  }
}
