// Runs the library's power loss on real clients: with their switch that turns syncs off, and as their presets ship.
// `CLIENTS=etcd,monero` selects clients, and `RECORDS=FOLDER` keeps the runs.
import { mkdirSync } from 'node:fs'
import { machine } from 'node:os'
import { join } from 'node:path'
import { temporaryRoot } from '../../local/testnet-folder.ts'
import { cachedPackages } from '../../support/cached-packages.ts'
import { commit } from '../machine.ts'
import type { Bench } from '../row.ts'
import { untilInterrupted } from './commands.ts'
import { type CountedAs, countsOf } from './counts.ts'
import { progressOf, runLive } from './live.ts'
import { findOwnFailure } from './own-failures.ts'
import { type MoreSettings, writeClientTestnet } from './schedule.ts'

const experiment = 'power-loss'

/** Returns a part that runs each client once, with its further settings. */
const losePower =
  (title: string, aims: Partial<Record<string, string>>, clients: Readonly<Record<string, MoreSettings>>): Bench =>
  ({ say }) =>
    untilInterrupted(async stop => {
      const { root, remove } = temporaryRoot()
      const { RECORDS = root, CLIENTS } = process.env
      const results: CountedAs[] = []
      try {
        mkdirSync(RECORDS, { recursive: true })
        for (const [client, more] of Object.entries(clients)) {
          if (CLIENTS?.split(',').includes(client) === false) continue
          const testnetName = `${client}-${more.args ? 'no-sync' : 'as-shipped'}`
          const testnet = await writeClientTestnet(testnetName, client, more, say)
          const run = { client, experiment, testnetName, testnet }
          const outcome = await runLive(run, join(RECORDS, testnetName), commit(), stop)
          if (!outcome) return []
          say(`${testnetName}, ${progressOf(outcome)}`)
          const { verdict } = outcome
          if (!verdict) results.push('without a verdict')
          else results.push(findOwnFailure(run, verdict) ? "the client's own failures" : verdict.result)
        }
      } finally {
        remove()
      }
      return countsOf(title, results, ["the client's own failures", 'without a verdict']).map(row => {
        const aim = aims[row.column!]
        return aim ? { ...row, aim } : row
      })
    })

/** btcd, Litecoin Core and geth have no such switch for their chain. */
export const withoutSyncs: Bench = async options => {
  const found = await cachedPackages(['libeatmydata1'], options.say)
  if ('missing' in found) throw new Error(found.missing)
  const LD_PRELOAD = join(found.folder, `usr/lib/${machine()}-linux-gnu/libeatmydata.so`)
  const clients = {
    etcd: { args: ['--unsafe-no-fsync'] },
    // In every mode monerod syncs each block that is mined or relayed, so a library has to turn its syncs off.
    monero: { args: ['--db-sync-mode=fastest:async:1000000blocks'], env: { LD_PRELOAD } },
    cometbft: { args: ['--db_backend=memdb'] },
    cosmos: { args: ['--db_backend=memdb'] },
  }
  const aims = { passed: '0', 'without a verdict': '0' }
  return await losePower('power loss, real clients with their syncs turned off', aims, clients)(options)
}

/** The preset bitcoind promises nothing after a crash, so Trellis refuses this experiment for it. */
export const presetsAsShipped = losePower(
  'power loss, presets as they ship',
  { failed: '0', inconclusive: '0', 'without a verdict': '0' },
  { etcd: {}, monero: {}, cometbft: {}, cosmos: {}, btcd: {}, geth: {} },
)
