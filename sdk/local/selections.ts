// Resolves the containers or Compose services that a Testnet selects into its nodes. The code for container engines is
// loaded only for such a Testnet.

import { selectsPods } from '../../api/cluster/pod-members.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import { namesImages, withoutImages } from '../../testnet/containers/images.ts'
import { readTestnetOrName, type TestnetFile } from '../documents.ts'
import { UsageError } from '../errors.ts'

/**
 * Returns the testnet with its selected nodes. It also drops the images if the user wants processes
 * (TRELLIS_PROCESSES). It changes nothing in the engine.
 * @throws LocalError
 */
export async function resolveSelections(testnet: Testnet, file: string, env: NodeJS.ProcessEnv): Promise<Testnet> {
  const all = await Array.fromAsync(testnetsIn(testnet), each => resolveWithoutCompose(each, env))
  if (!all.some(({ spec }) => spec.compose)) return joinTestnets(all)
  const { resolveProjects } = await import('../../local/containers/compose/resolve.ts')
  return joinTestnets(await resolveProjects(all, file, env))
}

async function resolveWithoutCompose(testnet: Testnet, env: NodeJS.ProcessEnv): Promise<Testnet> {
  if (selectsPods(testnet.spec))
    throw new UsageError(
      `${testnet.metadata.name} selects pods, which needs a cluster`,
      'name their namespace with -n, or select `containers`',
    )
  if (env.TRELLIS_PROCESSES === '1' && namesImages(testnet.spec))
    return { ...testnet, spec: withoutImages(testnet.spec) }
  if (!required(testnet.spec.groups[0], 'the first group').containers || testnet.spec.compose) return testnet
  return await (await import('../../local/containers/attached/find.ts')).resolveContainers(testnet, env)
}

/** Reads and resolves the argument of `--on`. The name of a running testnet is returned as it is. */
export async function readResolved(on: string, env: NodeJS.ProcessEnv): Promise<Testnet | string> {
  const read = readTestnetOrName(on)
  return typeof read === 'string' ? read : await resolveSelections(read, on, env)
}

/**
 * Works like `resolveSelections`, and also puts the nodes into the testnet as written, from which a search derives its
 * testnets.
 */
export async function resolveWritten<Read extends TestnetFile>(read: Read, file: string): Promise<Read> {
  const testnet = await resolveSelections(read.testnet, file, process.env)
  const before = testnetsIn(read.testnet)
  const after = testnetsIn(testnet)
  const [first, ...others] = testnetsIn(read.written as Testnet).map((each, at) => {
    const { spec } = required(after[at], 'the resolved testnet', at)
    const unresolved = required(before[at], 'the unresolved testnet', at).spec
    const written = each.spec
    if (spec === unresolved) return each
    if (namesImages(unresolved)) return { ...each, spec: withoutImages(written) }
    const groups = spec.groups.map(({ nodes, count }, index) => ({ ...written.groups[index], nodes, count }))
    return { ...each, spec: { ...written, groups, ...(spec.compose && { compose: spec.compose }) } }
  })
  return { ...read, testnet, written: { ...required(first, 'the first testnet'), ...(others[0] && { others }) } }
}

/** Returns the field of a preview that says what a run would do with the testnet's Compose project. */
export async function previewCompose(testnet: Testnet, file: string, env: NodeJS.ProcessEnv) {
  if (!testnet.spec.compose) return {}
  const { composeProjectOf, previewProject } = await import('../../local/containers/compose/resolve.ts')
  return { compose: previewProject(await composeProjectOf(testnet, file, env)) }
}
