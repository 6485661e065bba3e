// Image, resources and storage of a group's pods: from the group, else from the testnet, else from the client that it runs or the
// operator's configuration.
import {
  completeResources,
  mergeResources,
  mergeStorage,
  type Resources,
  type Storage,
} from '../../api/cluster/pod-settings.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import { groupImage } from '../../testnet/containers/images.ts'
import type { OperatorConfig } from '../config.ts'

export interface PodWorkload {
  readonly image: string
  readonly resources: Resources
  /** When undefined, the data is deleted with the pod. */
  readonly storage: Storage | undefined
}

export const podWorkloadOf = (spec: Testnet['spec'], group: TestnetGroup, { nodes }: OperatorConfig): PodWorkload => ({
  image: groupImage(spec, group, nodes.image)!,
  resources: completeResources(mergeResources(spec.defaults, group), nodes.resources),
  storage: storageOf(spec, group),
})

export const storageOf = ({ defaults }: Testnet['spec'], group: TestnetGroup): Storage | undefined =>
  mergeStorage(defaults, group)
