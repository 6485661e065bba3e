// Chooses the image, resources and storage of a group's pods. The group's own settings win over those of the testnet,
// and those win over the defaults of the client and the operator.

import {
  completeResources,
  mergeResources,
  mergeStorage,
  type Resources,
  type Storage,
} from '../../api/cluster/pod-settings.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import { groupImage } from '../../testnet/containers/images.ts'
import type { OperatorConfig } from '../config.ts'

export interface PodWorkload {
  readonly image: string
  readonly resources: Resources
  /** When undefined, the data is deleted with the pod. */
  readonly storage: Storage | undefined
}

export const podWorkloadOf = (spec: Testnet['spec'], group: TestnetGroup, { nodes }: OperatorConfig): PodWorkload => ({
  image: required(groupImage(spec, group, nodes.image), 'the image of group', group.name),
  resources: completeResources(mergeResources(spec.defaults, group), nodes.resources),
  storage: storageOf(spec, group),
})

export const storageOf = ({ defaults }: Testnet['spec'], group: TestnetGroup): Storage | undefined =>
  mergeStorage(defaults, group)
