// The table of the presets of all families, and the Go modules from which their releases are built. A *family* is a
// kind of chain that Trellis has code for, and a *preset* says how to configure and start one client.
import type { ClientName, ReleasedProgram } from '../../api/testnet/protocols.ts'
import { btcd } from '../bitcoin/preset/btcd.ts'
import { cometbft, cometbftModule } from '../cometbft/preset/cometbft.ts'
import { cosmos } from '../cosmos/preset/cosmos.ts'
import { geth } from '../ethereum/preset/geth.ts'
import type { GoPreset } from '../presets/client.ts'

/** These presets are written in code, and not in YAML. `trellis fetch` builds their programs. */
export const clients = { cometbft, cosmos, btcd, geth } as const satisfies Record<ClientName, GoPreset>

const modules = {
  cometbft: cometbftModule,
  btcd: () => btcd.module,
  geth: () => geth.module,
  etcd: () => ({ path: 'go.etcd.io/etcd/server/v3', takes: '2 minutes' }),
} satisfies Record<ReleasedProgram, (version: string) => Omit<GoPreset['module'], 'version'>>

/** Returns the Go module from which a release is built. */
export const releaseOf = (program: ReleasedProgram, version: string): GoPreset['module'] => ({
  ...modules[program](version),
  version,
})
