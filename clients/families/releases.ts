// The Go modules of the programs that Trellis can build in any release.
import { isOlder, type ReleasedProgram } from '../../api/protocols.ts'
import { btcd } from '../bitcoin/preset/btcd.ts'
import { cometbft } from '../cometbft/preset/cometbft.ts'
import { geth } from '../ethereum/preset/geth.ts'
import type { GoPreset } from '../presets/client.ts'

/** CometBFT continues the numbers of Tendermint Core from v0.34.27 on, and left out v0.35 and v0.36. */
const isTendermint = (version: string): boolean =>
  isOlder(version, version.startsWith('v0.34.') ? 'v0.34.27' : 'v0.37.0')

const modules = {
  cometbft: version =>
    isTendermint(version)
      ? { ...cometbft.module, path: 'github.com/tendermint/tendermint/cmd/tendermint' }
      : cometbft.module,
  btcd: () => btcd.module,
  geth: () => geth.module,
  etcd: () => ({ path: 'go.etcd.io/etcd/server/v3', takes: '2 minutes' }),
} satisfies Record<ReleasedProgram, (version: string) => Omit<GoPreset['module'], 'version'>>

export const releaseOf = (program: ReleasedProgram, version: string): GoPreset['module'] => ({
  ...modules[program](version),
  version,
})
