// Reads a CometBFT node through its JSON-RPC port.

import { createHash } from 'node:crypto'
import { type ClientOptions, WebSocket } from 'ws'
import { IDENTITIES_FILE } from '../../api/client/identities.ts'
import type { ValidatorSet } from '../../api/observing/observation.ts'
import { pause } from '../../foundation/async/pause.ts'
import { withoutControls } from '../../foundation/text/printable.ts'
import { type ApiTarget, apiTargetOf, readCredentials, targetBelow } from '../observer/api-target.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { validatorName } from '../observer/consensus-watch.ts'
import { ContractError } from '../observer/contract-error.ts'
import { askDateHeader } from '../observer/json-request.ts'
import { findPeer, validatorFinder } from '../observer/known-nodes.ts'
import { cometbftAnswers } from './answers.ts'
import { BlockBatch } from './block-batch.ts'
import { CometbftCalls } from './calls.ts'
import { readExecuted } from './executed.ts'
import { CALLS_PER_REQUEST, cometbft } from './preset/cometbft.ts'
import { heightOfRound, roundOf } from './round.ts'
import { askCometbft, type CometbftMethod, limits, parseCometbftAnswer } from './rpc.ts'
import { cometbftTransactionId } from './transactions.ts'
import { nextTurn, type RankedValidator } from './turns.ts'
import { changeKvstoreValidator } from './validator-changes.ts'
import { keyValueWallet } from './wallet.ts'

/** The method `blockchain` returns at most this many blocks. */
const BLOCKS_PER_REQUEST = 20
const START_RETRY_MS = 100
const RECONNECT_MS = 1_000
/** A signature in a commit has this flag if it votes for the block. */
const SIGNED = 2
/** The method `validators` returns at most this many validators. */
const VALIDATORS_PER_REQUEST = 100
/** These are the hashes of an empty list of evidence, before and since v0.34. */
const NO_EVIDENCE = ['', createHash('sha256').digest('hex')]

/**
 * Returns the address of a validator. Trellis knows its own validators by their public keys, and attached ones by their
 * addresses.
 */
const addressOf = (key: string): string => (/^[0-9a-f]{64}$/.test(key) ? cometbft.peerId(key) : key).toUpperCase()

/**
 * Returns the reader of a CometBFT node. It follows the validator set from block to block, so it keeps state between
 * calls.
 */
export function cometbftApi({ config, peerAt }: ChainApiParts): ChainApi {
  const { genesis, genesisHash } = config
  const target = apiTargetOf(config.client)
  /** This is the height of the oldest block that the client still has. */
  let oldest = 1
  const keys = [
    ...genesis.validators.map(each => each.publicKey),
    ...config.nodes.flatMap(each => each.validator ?? []),
  ]
  const byAddress = new Map(keys.map(key => [addressOf(key), key]))
  const findNamed = validatorFinder(config)
  const findValidator = (text: string) => byAddress.get(text) ?? findNamed(text)
  const claimed = config.client.identities?.[config.name]?.validator

  const hasOurSettings = config.client.name === 'cometbft' && config.client.command !== undefined
  const calls = new CometbftCalls(target, hasOurSettings ? CALLS_PER_REQUEST : undefined)
  const batch = new BlockBatch(target)
  /** This is the height of the last block that the client has announced. The next poll clears it. */
  let announced: number | undefined

  /** Returns the result of a call from the last batch, or else makes the call. */
  async function ask<M extends CometbftMethod>(method: M, params?: object) {
    const result = batch.take(method, params)
    return result ? parseCometbftAnswer(method, result) : await askCometbft(target, method, params)
  }

  /** Returns Trellis' key for a validator. One that joined with a key of its own is named by its address. */
  const keyOf = (address: string): string => findValidator(address) ?? address
  /**
   * This is the current validator set. `hash` is its hash in the headers, `upTo` is the newest block that was read, and
   * `next` is the proposer's turn after that block.
   */
  let known:
    | { readonly set: ValidatorSet; readonly hash: string; upTo: number; next: ReturnType<typeof nextTurn> }
    | undefined
  /**
   * This is set if another validator set must sign the block after the newest one that was read. `after` is the height
   * of that newest block, and `set` is the new set, once it has been read.
   */
  let change: { readonly after: number; set?: ValidatorSet } | undefined
  /**
   * True once a validator set has had a member that Trellis can match to a node. Until then no set is reported, and the
   * weights in the Testnet count.
   */
  let areKeysOurs = false
  let isSyncing = true
  /** These are the names of the validators at the height at which the chain last stood still. */
  let voters: { readonly height: number; readonly names: readonly string[] } | undefined
  let state: { readonly height: number; readonly root: string } | undefined

  async function readValidators(height: number): Promise<RankedValidator[]> {
    const ranked: RankedValidator[] = []
    for (let page = 1, isComplete = false; !isComplete; page++) {
      const params = { height: String(height), page: String(page), per_page: String(VALIDATORS_PER_REQUEST) }
      const { validators, total } = await ask('validators', params)
      for (const { address, voting_power: power, proposer_priority: priority } of validators)
        ranked.push({ address, power, priority })
      isComplete = page * VALIDATORS_PER_REQUEST >= total
    }
    return ranked
  }

  const setOf = (fromHeight: number, ranked: readonly RankedValidator[]): ValidatorSet => ({
    fromHeight,
    members: ranked.map(({ address, power }) => ({ key: keyOf(address), weight: Number(power) })),
  })

  /** Advances `known` to a block whose validator set has this hash. It asks the node only if the set has changed. */
  async function followValidators(height: number, hash: string): Promise<void> {
    if (known?.hash === hash) {
      for (; known.upTo < height; known.upTo++) known.next = nextTurn(known.next.set)
      return
    }
    const ranked = await readValidators(height)
    if (ranked.length === 0) throw new Error(`it lists no validators at height ${height}`)
    areKeysOurs ||= ranked.some(({ address }) => findValidator(address))
    known = { set: setOf(height, ranked), hash, upTo: height, next: nextTurn(ranked) }
  }

  /**
   * Reads a new set before its first block, because that block never comes if the set lacks a quorum. A node that is
   * syncing refuses the request, so each poll tries again.
   */
  async function readChange(): Promise<void> {
    const unread = change
    if (!unread || unread.set || isSyncing) return
    const ranked = await readValidators(unread.after + 1).catch(() => undefined)
    if (ranked) unread.set = setOf(unread.after + 1, ranked)
  }

  /**
   * Returns who did not sign the block, and the median time at which the others did. That time stands in for the time
   * in the next block's header, which CometBFT also computes from these votes.
   */
  async function readCommit(height: number): Promise<Pick<ClientBlock, 'timestamp' | 'unsigned'>> {
    const { signed_header } = await ask('commit', { height: String(height) })
    const signed = signed_header.commit.signatures.filter(signature => signature.block_id_flag === SIGNED)
    const times = signed.map(({ timestamp }) => timestamp).sort((a, b) => a - b)
    const signers = new Set(signed.map(({ validator_address }) => keyOf(validator_address)))
    const unsigned = known?.set.members.map(({ key }) => key).filter(key => !signers.has(key))
    return { timestamp: times[Math.floor(times.length / 2)] ?? 0, ...(areKeysOurs && unsigned && { unsigned }) }
  }

  /** Returns the double votes that the evidence in a block proves. */
  async function readEquivocations(height: number): Promise<NonNullable<ClientBlock['equivocations']>> {
    const { block } = await ask('block', { height: String(height) })
    return (block.evidence.evidence ?? []).flatMap(({ value: { vote_a: vote } }) =>
      vote ? [{ producer: keyOf(vote.validator_address), height: vote.height }] : [],
    )
  }

  async function readTransactions({ height }: { readonly height: number }): Promise<string[]> {
    const { block } = await ask('block', { height: String(height) })
    return (block.data.txs ?? []).map(cometbftTransactionId)
  }

  return {
    reportsBlocks: true,
    findValidator,
    async head() {
      const block = announced
      announced = undefined
      batch.clear()
      if (!isSyncing) await batch.loadPoll(block)
      const { node_info, sync_info, validator_info: validatorInfo } = await ask('status')
      // The setup has said which validator this node is. If the node signs as another one, that mapping is wrong.
      if (claimed && validatorInfo?.voting_power && findValidator(validatorInfo.address) !== findValidator(config.name))
        throw new ContractError(
          `it is the validator ${validatorInfo.address}: give its group \`role: validator\`, and let the setup write that address into ${IDENTITIES_FILE}`,
        )
      const { latest_block_hash, latest_block_height, earliest_block_height } = sync_info
      oldest = Math.max(1, earliest_block_height)
      isSyncing = sync_info.catching_up === true
      const hash = latest_block_hash
      const height = latest_block_height
      const about = { version: node_info.version, parameters: { chainId: node_info.network } }
      if (!hash) return { height, ...about }
      if (change?.after === height) await readChange()
      if (state?.height !== height) {
        const { last_block_height: executed = 0, last_block_app_hash: root } = (await ask('abci_info')).response
        state = root && { height: executed, root: root.toString('hex') }
      }
      return { hash, height, ...about, finalized: { hash, height }, ...(state && { state }) }
    },
    validators: () => (areKeysOurs ? (change?.set ?? known?.set) : undefined),
    async identity() {
      const { node_info, validator_info: validatorInfo } = await ask('status')
      return {
        peerId: node_info.id,
        validator: validatorInfo?.address ?? '',
        weight: Number(validatorInfo?.voting_power ?? 0),
      }
    },
    async consensus() {
      // A syncing node has no round yet. In a state sync, a Cosmos node does not even have validators, and logs this
      // request as an error.
      if (isSyncing) return undefined
      const { round_state: state } = await ask('consensus_state')
      const height = heightOfRound(state)
      if (voters?.height !== height) {
        const keys = (await readValidators(height)).map(({ address }) => keyOf(address))
        voters = { height, names: keys.map(key => validatorName(config, key)) }
      }
      return roundOf(state, voters.names)
    },
    async blocks(from, to) {
      const blocks: ClientBlock[] = []
      for (let low = Math.max(oldest, from); low <= to; low += BLOCKS_PER_REQUEST) {
        const high = Math.min(to, low + BLOCKS_PER_REQUEST - 1)
        await batch.loadBlocks(low, high)
        const { block_metas } = await ask('blockchain', { minHeight: String(low), maxHeight: String(high) })
        const metas = block_metas.toReversed()
        for (const [index, { block_id, header, num_txs }] of metas.entries()) {
          const next = metas[index + 1]?.header
          const { height, validators_hash: hash, next_validators_hash: nextHash = hash } = header
          const isLastOfSet = nextHash !== hash
          if (height > (known?.upTo ?? 0)) {
            await followValidators(height, hash)
            change = isLastOfSet ? { after: height } : undefined
          }
          blocks.push({
            hash: block_id.hash,
            parent: header.last_block_id.hash || genesisHash,
            height: header.height,
            headerTime: header.time,
            ...(areKeysOurs && known?.upTo === height && !isLastOfSet && { nextProposer: keyOf(known.next.proposer) }),
            ...(isLastOfSet && { changesValidators: true }),
            // A header has the time at which the block before it was committed. So a block's own time is in the next
            // header, or else follows from its commit.
            ...(next ? { timestamp: next.time } : await readCommit(header.height)),
            ...(!NO_EVIDENCE.includes(header.evidence_hash) && {
              equivocations: await readEquivocations(header.height),
            }),
            producer: findValidator(header.proposer_address) ?? '',
            transactionCount: num_txs,
          })
        }
        if (metas.length < high - low + 1) break
      }
      await readChange()
      return blocks
    },
    transactions: readTransactions,
    async peers() {
      const { peers } = await ask('net_info')
      return peers.map(({ node_info, is_outbound, remote_ip }) => ({
        // Over libp2p a node has another identity.
        id: peerAt(remote_ip) ?? findPeer(config, node_info.id) ?? node_info.id,
        address: remote_ip,
        direction: is_outbound ? 'outbound' : 'inbound',
      }))
    },
    async pool() {
      const { total, total_bytes } = await ask('num_unconfirmed_txs')
      return { count: total, bytes: total_bytes }
    },
    changeValidator: request => changeKvstoreValidator(target, config, request),
    surveys: [cometbftAnswers(target)],
    executed: request => readExecuted(target, request),
    wallet: load =>
      keyValueWallet(calls, genesisHash, load ? `load-${config.name}` : 'trellis-key', load !== undefined),
    time: () => askDateHeader(config.client),
    crashIn: failureIn,
    async start(onBlock, signal) {
      // Incoming connections of peers are held until the node answers, because a peer that is refused dials again only
      // after 5 s.
      while (!signal.aborted && !(await ask('status').catch(() => undefined))) await pause(START_RETRY_MS, signal)
      const onHeight = (height: number | undefined): void => {
        announced = height
        onBlock()
      }
      void follow(targetBelow(target, '/websocket'), onHeight, signal)
    },
  }
}

/**
 * These log lines say that a node has stopped for good. The second form comes from block sync, which checks a block's
 * signatures first. So the block is the chain's real one, and this node's state is wrong. The same mismatch in a
 * proposal is not matched, because there the proposer may be the one with the wrong state.
 */
const GIVEN_UP = /CONSENSUS FAILURE|Error in validation.*wrong Block\.Header\.(AppHash|LastResultsHash)/
const STATE_SYNC_GIVEN_UP =
  /State sync failed|Failed to (bootstrap node with new state|store last seen commit|switch to (block|fast) sync)/

/**
 * Returns the failure that a log line reports, if any. After such a line the process lives on and answers, but commits
 * no more blocks. A line is plain text or JSON.
 */
function failureIn(line: string): string | undefined {
  const isConsensusFailure = GIVEN_UP.test(line)
  if (!isConsensusFailure && !STATE_SYNC_GIVEN_UP.test(line)) return undefined
  const what = isConsensusFailure ? 'consensus failure' : 'state sync failed'
  const [, quoted, word] = /\berr"?[=:](?:"((?:[^"\\]|\\.)*)|(\S+))/.exec(withoutControls(line)) ?? []
  return `${what}: ${quoted ?? word ?? 'see its log'}`
}

function openSocket(target: ApiTarget): WebSocket {
  const { headers, tls } = readCredentials(target)
  const options = { headers, handshakeTimeout: limits.withinMs, maxPayload: limits.maxBytes }
  return new WebSocket(target.url, { ...(tls as ClientOptions), ...options })
}

/** Subscribes to new blocks, and subscribes again whenever the connection ends. */
async function follow(
  target: ApiTarget,
  onBlock: (height: number | undefined) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    // If a file with credentials cannot be read, the polls report that.
    const socket = await Promise.try(openSocket, target).catch(() => pause(RECONNECT_MS, signal))
    if (!socket) continue
    const closed = Promise.withResolvers<void>()
    const close = (): void => socket.terminate()
    signal.addEventListener('abort', close, { once: true })
    socket.onopen = () =>
      socket.send(
        JSON.stringify({
          jsonrpc: '2.0',
          id: 1,
          method: 'subscribe',
          params: { query: "tm.event='NewBlockHeader'" },
        }),
      )
    socket.onmessage = ({ data }) => onBlock(Number(/"height":\s*"(\d+)"/.exec(String(data))?.[1]) || undefined)
    // An error is followed by `close`.
    socket.onerror = () => {}
    socket.onclose = () => closed.resolve()
    await closed.promise
    signal.removeEventListener('abort', close)
    await pause(RECONNECT_MS, signal)
  }
}
