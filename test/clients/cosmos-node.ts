// One validator of a Cosmos SDK program on loopback, without Trellis around it, and a loop that drives a generator on it.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Draft, DraftOutcome, DraftStep, GeneratorOptions, OutcomeRequest } from '../../api/workload/generator.ts'
import { CometbftCalls } from '../../clients/cometbft/calls.ts'
import { askCometbft } from '../../clients/cometbft/rpc.ts'
import { CosmosGenerator } from '../../clients/cosmos/generator/generator.ts'
import { userAccounts } from '../../clients/cosmos/preset/accounts.ts'
import { openCosmosWallet } from '../../clients/cosmos/wallet.ts'
import { freePorts } from '../cluster/api-tier.ts'
import { until } from '../cluster/until.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

const CHAIN_ID = 'net'
const WAIT = { withinMs: 100_000, everyMs: 500 }

const unlessTimeout = (error: Error) => (error.name === 'TimeoutError' ? undefined : Promise.reject(error))

export type CosmosNode = Awaited<ReturnType<typeof startCosmosNode>>

/** Starts a chain whose validator has one unit of power, as in a testnet. It demands a fee, which only its refusals name. */
export async function startCosmosNode(program: string, blockInterval = '500ms') {
  const { root: home, remove } = temporaryRoot()
  const run = async (...words: string[]) => (await promisify(execFile)(program, [...words, '--home', home])).stdout
  const keyring = ['--keyring-backend', 'test']
  const accounts = userAccounts('cosmos').slice(0, 2)
  await run('init', 'validator', '--chain-id', CHAIN_ID)
  await run('keys', 'add', 'validator', ...keyring)
  for (const holder of ['validator', ...accounts.map(({ address }) => address)])
    await run('genesis', 'add-genesis-account', holder, `${10n ** 15n}stake`, ...keyring)
  await run('genesis', 'gentx', 'validator', '1000000stake', '--chain-id', CHAIN_ID, '--ip', '127.0.0.1', ...keyring)
  await run('genesis', 'collect-gentxs')
  const replace = (file: string, from: RegExp, to: string) =>
    writeFileSync(join(home, 'config', file), readFileSync(join(home, 'config', file), 'utf8').replace(from, to))
  replace('genesis.json', /"voting_period": ?"\d+s"/, '"voting_period": "20s"')
  replace('genesis.json', /"expedited_voting_period": ?"\d+s"/, '"expedited_voting_period": "10s"')
  replace('config.toml', /^timeout_commit = .*/m, `timeout_commit = "${blockInterval}"`)

  const [rpc, p2p] = (await freePorts(2)).map(port => `tcp://127.0.0.1:${port}`)
  const listening = [`--rpc.laddr=${rpc}`, `--p2p.laddr=${p2p}`, '--rpc.pprof_laddr=', '--grpc.enable=false']
  const child = spawn(program, ['start', '--home', home, '--minimum-gas-prices=0.01stake', ...listening], {
    stdio: 'ignore',
  })
  const exited = once(child, 'exit')
  const calls = new CometbftCalls({ url: String(rpc).replace('tcp', 'http') })
  const signing = [
    '--from=validator',
    '--fees=2000stake',
    `--node=${rpc}`,
    `--chain-id=${CHAIN_ID}`,
    '--yes',
    ...keyring,
  ]
  return {
    calls,
    accounts,
    async vote(proposal: number): Promise<void> {
      const { code, raw_log } = JSON.parse(
        await run('tx', 'gov', 'vote', String(proposal), 'yes', '-o=json', ...signing),
      )
      if (code !== 0) throw new Error(raw_log)
    },
    async stop(): Promise<void> {
      child.kill('SIGKILL')
      await exited
      remove()
    },
  }
}

/** Prepares a new generator, and returns what the workload would do with it. */
export async function drivenGenerator({ calls, accounts, vote }: CosmosNode, options: GeneratorOptions = {}) {
  await until('a block', WAIT, () => askCometbft(calls.target, 'block', { height: '2' }).catch(() => undefined))
  const facts = { chainId: CHAIN_ID, denoms: ['stake'] } as const
  const wallet = await openCosmosWallet({ calls, genesisHash: '', facts, accounts })
  const generator = new CosmosGenerator({ calls, accounts, voters: [vote] })
  const types = await until('the preparation', WAIT, async () => {
    // As for the workload, a call that a busy node does not answer in time is made again.
    const step = await generator.prepare({ funder: 0, options }).catch(unlessTimeout)
    if (step?.state === 'failed' || step?.state === 'unable') throw new Error(step.reason)
    return step?.types
  })
  const log = new Map<number, { draft: Draft; step?: DraftStep | undefined; outcome?: DraftOutcome }>()
  let waiting: Draft[] = []

  /** Carries out the drafts that wait and these, and returns the new outcomes. */
  async function advance(drafts: readonly Draft[] = []): Promise<DraftOutcome[]> {
    for (const draft of drafts) log.set(draft.label, { draft })
    const all = [...waiting, ...drafts]
    const steps = await generator.carryOut(all)
    waiting = all.filter((_, index) => steps[index]?.kind === 'waiting')
    const refused: OutcomeRequest['refused'][number][] = []
    for (const [index, draft] of all.entries()) {
      const step = steps[index]
      log.set(draft.label, { draft, step })
      const [sent] = step?.kind === 'signed' ? ((await wallet.submit?.([step.raw])) ?? []) : []
      if (sent?.outcome === 'failed') refused.push({ label: draft.label, reason: sent.reason ?? '' })
    }
    const outcomes = await generator.outcomes({ refused })
    for (const outcome of outcomes) Object.assign(log.get(outcome.label) ?? {}, { outcome })
    return outcomes
  }

  return {
    types,
    generator,
    wallet,
    log,
    advance,
    generate: async (count: number, seed = '') =>
      advance(await generator.propose({ seed: `${seed}${log.size}`, count, firstLabel: log.size })),
    /** Returns the types that have succeeded in a block. */
    succeeded: () =>
      new Set(
        log
          .values()
          .flatMap(({ draft, outcome }) =>
            outcome?.result === 'succeeded' ? [draft.type, ...(outcome.alsoTypes ?? [])] : [],
          ),
      ),
  }
}
