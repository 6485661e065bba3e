// The input and the output of a reconciliation of a Testnet. `observe` makes the `World` from informer stores and the node
// poller, the pure `Planner` makes a `Plan` of it, and `applyPlan` writes that.

import type { ChainAccess } from '../../api/access.ts'
import type { PodMember } from '../../api/cluster/pod-members.ts'
import type { PodTrouble } from '../../api/cluster/pod-supervisor.ts'
import type { TestnetStatus } from '../../api/cluster/status.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { StatusAnswer } from '../../chaos/target/node-watcher.ts'
import type { OtherTestnets } from '../build/input.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import type { ApiResource, Event, KubeObject, PersistentVolumeClaim, Pod, StatefulSet } from '../runtime/resource.ts'
import type { StoredObject } from '../stored-document.ts'

export type { StatusAnswer }

export type StoredTestnet = StoredObject<TestnetStatus>

/** A Testnet whose spec this operator understands. */
export interface ValidTestnet extends StoredTestnet {
  readonly spec: Testnet['spec']
}

/** An object that the API server refuses until the object, a policy or a quota changes. */
export interface ObjectRefusal {
  /** `StatefulSet`, `ConfigMap`, ... */
  readonly kind: string
  readonly name: string
  /** HTTP status: 403 of a quota or a role, 422 of validation, 400 or 403 of an admission policy or webhook. */
  readonly status: number
  /** The server's own text. */
  readonly message: string
}

/** An experiment that runs on a testnet, which does not change until it is over. */
export interface ExperimentHold {
  readonly experiment: string
  /** The testnet for which the run was planned. Its spec is JSON, and undefined when it was too long to be stored. */
  readonly testnet: { readonly uid: string; readonly spec?: string | undefined }
  /** The latest end of the run, milliseconds since the epoch. Changes wait no longer, whatever the experiment's status is. */
  readonly until: number
}

/** Two poll rounds: growth is judged between them. */
export interface Rounds {
  readonly latest: ReadonlyMap<string, StatusAnswer>
  readonly earlier: ReadonlyMap<string, StatusAnswer>
  /** What the supervisors of the pods that are not ready said in the latest round, by the name of the pod. */
  readonly troubles?: ReadonlyMap<string, PodTrouble> | undefined
}

export interface TestnetWorld {
  /** While an experiment runs, with the spec that the experiment expects. */
  readonly testnet: ValidTestnet
  /** The experiment that runs, and the changes of the spec that wait until it is over. */
  readonly hold?: (Omit<ExperimentHold, 'testnet'> & { readonly changes: readonly string[] }) | undefined
  /** With `groups[].pods`. The world's own `pods` are then the observers. */
  readonly attachment?:
    | {
        readonly members: PodMember[]
        /** These include the pods of the members. */
        readonly pods: readonly Pod[]
        /** The nodes that have no pod or no identity, or whose observer has an old configuration. */
        readonly unsettled: readonly string[]
        readonly problem: AttachProblem | undefined
      }
    | undefined
  /** All stored objects whose names the testnet's objects have, also those of other owners, by `<plural>/<name>`. */
  readonly stored: ReadonlyMap<string, KubeObject>
  readonly statefulSets: readonly StatefulSet[]
  readonly pods: readonly Pod[]
  readonly claims: readonly PersistentVolumeClaim[]
  /** Recent warnings about the testnet's StatefulSets, pods and claims, newest last. */
  readonly warnings: readonly Event[]
  /** Lost machines by the name of their Node, each with the reason. */
  readonly lostMachines: ReadonlyMap<string, string>
  /** The rounds, by node name of the testnet. */
  readonly rounds: Rounds
  /** The values for the Secrets of exposed groups; absent while no node answers. */
  readonly chain?: ChainAccess | undefined
  /** What it needs of the other testnets that it names, or why it has to wait. */
  readonly others?: OtherTestnets | { readonly reason: string; readonly message: string } | undefined
  /** Bearer token of the administration ports: the stored one, or a new one. */
  readonly adminToken: string
  /** Objects of the last plan that the server refused. They are retried with backoff: leave them in `apply`. */
  readonly refusals: readonly ObjectRefusal[]
  /** When this process last wrote the status, milliseconds since the epoch; undefined when it never did. */
  readonly statusWrittenAt: number | undefined
  /** Number of testnets that this operator serves; many when it is not known. */
  readonly served?: number
}

export interface Notice {
  readonly type: 'Normal' | 'Warning'
  readonly reason: string
  readonly note: string
}

export interface TestnetPlan {
  /** The objects to apply, in this order. Those that are stored as wanted are left out. */
  readonly apply: readonly WantedObject[]
  readonly remove: readonly { readonly resource: ApiResource; readonly name: string; readonly uid: string }[]
  /** Status to be applied; undefined when the stored one is equal, or nearly equal and recent. */
  readonly status: TestnetStatus | undefined
  readonly notices: readonly Notice[]
  /** When to reconcile again without an event: the next step of a rollout, the end of the ttl, the next poll round. */
  readonly requeueAfterMs: number | undefined
  /** The ttl is over: delete the Testnet. */
  readonly expire: boolean
}

/** Why the operator cannot observe the pods that a Testnet selects. */
export interface AttachProblem {
  readonly reason: 'NotOptedIn' | 'PodsMissing' | 'WrongSelection' | 'Unreadable'
  readonly what: string
  readonly fix: string
}
