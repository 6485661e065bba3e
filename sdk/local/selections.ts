// Resolves the containers or services that a Testnet selects into its nodes. Only such a Testnet loads the code for engines.

import { selectsPods } from '../../api/cluster/pod-members.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { namesImages, withoutImages } from '../../testnet/containers/images.ts'
import { readTestnetOrName, type TestnetFile } from '../documents.ts'
import { UsageError } from '../errors.ts'

/** Also drops the images if the user wants processes. Changes nothing in the engine. @throws LocalError */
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
  if (!testnet.spec.groups[0]!.containers || testnet.spec.compose) return testnet
  return await (await import('../../local/containers/attached/find.ts')).resolveContainers(testnet, env)
}

/** Does the same for the argument of `--on`, which may also be the name of a testnet that runs. */
export async function readResolved(on: string, env: NodeJS.ProcessEnv): Promise<Testnet | string> {
  const read = readTestnetOrName(on)
  return typeof read === 'string' ? read : await resolveSelections(read, on, env)
}

/** Also puts the nodes into the testnet as it is written, from which a search derives its own. */
export async function resolveWritten<Given extends TestnetFile>(given: Given, file: string): Promise<Given> {
  const testnet = await resolveSelections(given.testnet, file, process.env)
  const before = testnetsIn(given.testnet)
  const after = testnetsIn(testnet)
  const [first, ...others] = testnetsIn(given.written as Testnet).map((own, at) => {
    const { spec } = after[at]!
    const written = own.spec
    if (spec === before[at]!.spec) return own
    if (namesImages(before[at]!.spec)) return { ...own, spec: withoutImages(written) }
    const groups = spec.groups.map(({ nodes, count }, index) => ({ ...written.groups[index], nodes, count }))
    return { ...own, spec: { ...written, groups, ...(spec.compose && { compose: spec.compose }) } }
  })
  return { ...given, testnet, written: { ...first!, ...(others[0] && { others }) } }
}

/** Returns the field of a preview that says what a run would do with the testnet's Compose project. */
export async function previewCompose(testnet: Testnet, file: string, env: NodeJS.ProcessEnv) {
  if (!testnet.spec.compose) return {}
  const { composeProjectOf, previewProject } = await import('../../local/containers/compose/resolve.ts')
  return { compose: previewProject(await composeProjectOf(testnet, file, env)) }
}
