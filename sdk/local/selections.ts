// Resolves the containers or services that a Testnet selects into its nodes. Only such a Testnet loads the code for engines.

import { selectsPods } from '../../api/pod-members.ts'
import { joinTestnets, testnetsIn } from '../../api/several-testnets.ts'
import type { Testnet } from '../../api/testnet.ts'
import { namesImages, withoutImages } from '../../testnet/images.ts'
import { readTestnetOrName, type TestnetFile } from '../documents.ts'
import { UsageError } from '../errors.ts'

/** Also drops the images if the user wants processes. Changes nothing in the engine. @throws LocalError */
export async function resolveSelections(testnet: Testnet, file: string, env: NodeJS.ProcessEnv): Promise<Testnet> {
  if (testnet.others)
    return joinTestnets(await Array.fromAsync(testnetsIn(testnet), each => resolveSelections(each, file, env)))
  if (selectsPods(testnet.spec))
    throw new UsageError(
      `${testnet.metadata.name} selects pods, which needs a cluster`,
      'name their namespace with -n, or select `containers`',
    )
  if (env.TRELLIS_PROCESSES === '1' && namesImages(testnet.spec))
    return { ...testnet, spec: withoutImages(testnet.spec) }
  if (!testnet.spec.groups[0]!.containers) return testnet
  if (testnet.spec.compose) {
    const { composeProjectOf, withComposeMembers } = await import('../../local/containers/compose/resolve.ts')
    return withComposeMembers(testnet, (await composeProjectOf(testnet, file, env)).model)
  }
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
  // A search of several testnets does not derive its own, and resolves them for each run.
  if (testnet === given.testnet || testnet.others) return { ...given, testnet }
  const [{ groups, compose }, written] = [testnet.spec, given.written.spec as Testnet['spec']]
  if (namesImages(given.testnet.spec))
    return { ...given, testnet, written: { ...given.written, spec: withoutImages(written) } }
  const resolved = groups.map(({ nodes, count }, index) => ({ ...written.groups[index], nodes, count }))
  return {
    ...given,
    testnet,
    written: { ...given.written, spec: { ...written, groups: resolved, ...(compose && { compose }) } },
  }
}

/** Returns the field of a preview that says what a run would do with the testnet's Compose project. */
export async function previewCompose(testnet: Testnet, file: string, env: NodeJS.ProcessEnv) {
  if (!testnet.spec.compose) return {}
  const { composeProjectOf, previewProject } = await import('../../local/containers/compose/resolve.ts')
  return { compose: previewProject((await composeProjectOf(testnet, file, env)).model) }
}
