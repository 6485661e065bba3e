// Checks a testnet that names images, and pulls the images before it starts or before a run changes them.

import { mergePodOptions } from '../../../api/cluster/pod-options.ts'
import { releaseName } from '../../../api/testnet/releases.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { groupImage, processImages, whyNoContainers } from '../../../testnet/containers/images.ts'
import { processesIn, processGroupsOf } from '../../../testnet/services.ts'
import type { ExpandedTestnet } from '../../../testnet/spec.ts'
import { LocalError } from '../../errors.ts'
import { HOSTS_PER_RANGE } from '../../start/addresses.ts'
import type { TestnetRecord } from '../../state/record.ts'
import type { Engine } from '../engine.ts'
import { ensureImage } from '../pull.ts'
import { connectEngineOf } from '../testnet-engine.ts'

type Progress = (line: string) => void

/**
 * Checks that the testnet can run in containers.
 * @throws LocalError with the reason.
 */
export function checkForContainers({ spec }: Testnet, expanded: ExpandedTestnet): void {
  const refuse = (why: string, fix: string): never => {
    throw new LocalError('refused', `${expanded.name} names an image, but ${why}`, fix)
  }
  const why = whyNoContainers(spec)
  if (why) refuse(...why)
  if (processesIn(expanded).length > HOSTS_PER_RANGE) refuse(`has more than ${HOSTS_PER_RANGE} nodes`, 'use a cluster')
}

/**
 * Pulls the images of all groups, releases and processes, as their pull policies demand.
 * @throws LocalError
 */
export async function pullImages(engine: Engine, { spec }: Testnet, progress: Progress, signal?: AbortSignal) {
  for (const group of processGroupsOf(spec)) {
    const { imagePullPolicy } = mergePodOptions(spec.defaults.pod, group.pod)
    const own = new Set(releaseName.options.flatMap(release => groupImage(spec, { ...group, release }) ?? []))
    for (const image of [...own, ...processImages(group).map(each => each.image)])
      await ensureImage(engine, image, imagePullPolicy, progress, signal)
  }
}

/**
 * Pulls the images that the faults of a run will give to nodes.
 * @throws LocalError
 */
export async function pullBuilds(record: TestnetRecord, images: Set<string>, progress: Progress, signal: AbortSignal) {
  const policy = (record.testnet as Testnet).spec.defaults.pod?.imagePullPolicy
  for (const image of images) await ensureImage(await connectEngineOf(record), image, policy, progress, signal)
}
