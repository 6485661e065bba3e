// The input (the *world*) and the output (the *plan*) of a reconciliation of a Testnet. `observeTestnet` collects the
// `TestnetWorld`, the pure `Planner` turns it into a `TestnetPlan`, and `applyPlan` writes that.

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
  /** The kind of the object, such as `StatefulSet`. */
  readonly kind: string
  readonly name: string
  /**
   * The HTTP status: 403 from a quota or a role, 422 from validation, and 400 or 403 from an admission policy or
   * webhook.
   */
  readonly status: number
  /** The server's own text. */
  readonly message: string
}

/** An experiment that runs on a testnet. The testnet does not change until the experiment is over. */
export interface SpecLock {
  readonly experiment: string
  /** The testnet for which the run was planned. Its spec is JSON, and undefined when it was too long to be stored. */
  readonly testnet: { readonly uid: string; readonly spec?: string | undefined }
  /**
   * The latest end of the run, milliseconds since the epoch. Changes wait no longer, whatever the experiment's
   * status is.
   */
  readonly until: number
}

/** Two poll rounds, between which the chain's growth is judged. The keys are the names of the nodes. */
export interface Rounds {
  readonly latest: ReadonlyMap<string, StatusAnswer>
  readonly earlier: ReadonlyMap<string, StatusAnswer>
  /** What the node supervisors of the unready pods reported in the latest round, by the name of the pod. */
  readonly troubles?: ReadonlyMap<string, PodTrouble> | undefined
}

export interface TestnetWorld {
  /** The Testnet. While an experiment runs, it has the spec that the experiment expects. */
  readonly testnet: ValidTestnet
  /** The experiment that runs, and the changes of the spec that wait until it is over. */
  readonly specLock?: (Omit<SpecLock, 'testnet'> & { readonly changes: readonly string[] }) | undefined
  /**
   * The state of the selected pods, if the Testnet has `groups[].pods`. The world's own `pods` are then the observers.
   */
  readonly attachment?:
    | {
        readonly members: PodMember[]
        /** The watched pods, which include those of the members. */
        readonly pods: readonly Pod[]
        /** The nodes that have no pod or no identity, or whose observer has an old configuration. */
        readonly unsettled: readonly string[]
        readonly problem: AttachProblem | undefined
      }
    | undefined
  /** The stored objects that have the names of the testnet's objects, even with another owner, by `<plural>/<name>`. */
  readonly stored: ReadonlyMap<string, KubeObject>
  readonly statefulSets: readonly StatefulSet[]
  readonly pods: readonly Pod[]
  readonly claims: readonly PersistentVolumeClaim[]
  /** Recent warnings about the testnet's StatefulSets, pods and claims, newest last. */
  readonly warnings: readonly Event[]
  /** Lost machines by the name of their Node, each with the reason. */
  readonly lostMachines: ReadonlyMap<string, string>
  /** The nodes' answers in the last poll rounds. */
  readonly rounds: Rounds
  /** The values for the Secrets of exposed groups; absent while no node answers. */
  readonly chain?: ChainAccess | undefined
  /** What the testnet needs from the other testnets that it names, or why it has to wait. */
  readonly others?: OtherTestnets | { readonly reason: string; readonly message: string } | undefined
  /** The bearer token of the administration ports. It is the stored one, or else a new one. */
  readonly adminToken: string
  /**
   * The objects of the last plan that the server refused. A plan keeps them in `apply`, so that they are retried with
   * backoff.
   */
  readonly refusals: readonly ObjectRefusal[]
  /** When this process last wrote the status, milliseconds since the epoch; undefined when it never did. */
  readonly statusWrittenAt: number | undefined
  /** How many testnets this operator serves. If that is not known, the planner assumes many. */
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
  /** The status to apply. It is undefined if the stored one is equal, or is recent and nearly equal. */
  readonly status: TestnetStatus | undefined
  readonly notices: readonly Notice[]
  /** When to reconcile again without an event: the next step of a rollout, the end of the ttl, the next poll round. */
  readonly requeueAfterMs: number | undefined
  /** Whether the `ttl` is over, so that the Testnet must be deleted. */
  readonly expire: boolean
}

/** Why the operator cannot observe the pods that a Testnet selects. */
export interface AttachProblem {
  readonly reason: 'NotOptedIn' | 'PodsMissing' | 'WrongSelection' | 'Unreadable'
  readonly what: string
  readonly fix: string
}
