// What the tests of Cosmos SDK chains share.
import { stringify } from 'yaml'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { cosmos } from '../../clients/cosmos/preset/cosmos.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { skipped } from './testnet.ts'

/** Returns the path of the example application; undefined, with the reason in the log, where it cannot be built. */
export async function exampled(): Promise<string | undefined> {
  const found = await goProgram(cosmos.program, cosmos.module, console.log)
  return 'program' in found ? found.program : void skipped(found.missing)
}

export const testnetYaml = (name: string, { chain, ...spec }: { chain?: object; [field: string]: unknown }): string =>
  stringify({
    apiVersion: API_VERSION,
    kind: 'Testnet',
    metadata: { name },
    spec: { chain: { protocol: 'cosmos', ...chain }, ...spec },
  })
