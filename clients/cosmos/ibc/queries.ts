// The queries about IBC and balances that a bridge needs, through CometBFT's RPC.

import { QueryClientImpl as Accounts } from 'cosmjs-types/cosmos/auth/v1beta1/query'
import { QueryClientImpl as Bank } from 'cosmjs-types/cosmos/bank/v1beta1/query'
import { PageRequest } from 'cosmjs-types/cosmos/base/query/v1beta1/pagination'
import { QueryClientImpl as Staking } from 'cosmjs-types/cosmos/staking/v1beta1/query'
import { QueryClientImpl as Tokens } from 'cosmjs-types/ibc/applications/transfer/v1/query'
import { State } from 'cosmjs-types/ibc/core/channel/v1/channel'
import { QueryClientImpl as Channels } from 'cosmjs-types/ibc/core/channel/v1/query'
import { QueryClientImpl as LightClients } from 'cosmjs-types/ibc/core/client/v1/query'
import { ClientState, ConsensusState } from 'cosmjs-types/ibc/lightclients/tendermint/v1/tendermint'
import { type BridgeState, type ChainVariables, MAX_TRANSFERS } from '../../../api/testnet/bridge.ts'
import { askCometbft } from '../../cometbft/rpc.ts'

export const TRANSFER_PORT = 'transfer'

const pagination = PageRequest.fromPartial({ limit: BigInt(MAX_TRANSFERS) })
const end = (channelId: string) => ({ portId: TRANSFER_PORT, channelId })
const toMs = ({ seconds, nanos }: { seconds: bigint; nanos: number }): number =>
  Number(seconds) * 1_000 + Math.round(nanos / 1e6)

/**
 * Reads the state of a chain after the block at `height`, or after its last block if that is 0. All calls reject with
 * the node's reason.
 */
export class IbcState {
  readonly #testnet: string
  readonly #rpc: ConstructorParameters<typeof Bank>[0]

  constructor({ TRELLIS_RPC_URL: url = '', TRELLIS_TESTNET: testnet = '' }: ChainVariables, height = 0) {
    this.#testnet = testnet
    this.#rpc = {
      async request(service, method, data) {
        const query = { path: `/${service}/${method}`, data: data.toHex(), height: String(height) }
        const { code, log, value } = (await askCometbft({ url }, 'abci_query', query)).response
        if (code !== 0) throw new Error(`${testnet} refuses the query ${query.path}: ${log}`)
        return value ?? new Uint8Array()
      },
    }
  }

  /** Finds the first open channel for transfers to the chain with this id. Returns its id here, and its id there. */
  async findChannel(chainId: string | undefined, wanted: string | undefined): Promise<readonly [string, string]> {
    const { channels } = await new Channels(this.#rpc).Channels({ pagination })
    for (const { state, portId, channelId, counterparty } of channels) {
      const isCandidate = state === State.STATE_OPEN && portId === TRANSFER_PORT && (wanted ?? channelId) === channelId
      if (isCandidate && (await this.#lightClient(channelId)).chainId === chainId)
        return [channelId, counterparty.channelId]
    }
    throw new Error(
      `${this.#testnet} has no open ${wanted ?? 'channel'} to ${chainId}; let the \`prepare\` of a relayer open one`,
    )
  }

  /** Returns the sequences of the packets for which this chain still awaits an acknowledgement or a timeout. */
  async pendingPackets(channel: string): Promise<Set<string>> {
    const { commitments } = await new Channels(this.#rpc).PacketCommitments({ ...end(channel), pagination })
    return new Set(commitments.map(({ sequence }) => String(sequence)))
  }

  /** Returns the amount that this chain has locked for the transfers over a channel. */
  async escrow(channel: string, denom: string): Promise<string> {
    const { escrowAddress: address } = await new Tokens(this.#rpc).EscrowAddress(end(channel))
    return (await new Bank(this.#rpc).Balance({ address, denom })).balance?.amount || '0'
  }

  async stakingDenom(): Promise<string> {
    return (await new Staking(this.#rpc).Params()).params.bondDenom
  }

  async supply(denom: string): Promise<string> {
    return (await new Bank(this.#rpc).SupplyOf({ denom })).amount.amount || '0'
  }

  async account(address: string) {
    const { info } = await new Accounts(this.#rpc).AccountInfo({ address })
    if (!info) throw new Error(`${this.#testnet} shows no account ${address}`)
    const { accountNumber, sequence } = info
    return { accountNumber, sequence }
  }

  /** Returns the light client behind the channel, if it has expired. */
  async expiredClients(channel: string): Promise<NonNullable<BridgeState['expired']>> {
    const { clientId, trustingPeriod, latestHeight } = await this.#lightClient(channel)
    const clients = new LightClients(this.#rpc)
    if ((await clients.ClientStatus({ clientId })).status !== 'Expired') return []
    const { consensusState } = await clients.ConsensusState({ clientId, ...latestHeight, latestHeight: false })
    if (!consensusState) throw new Error(`${this.#testnet} shows no consensus state of the light client ${clientId}`)
    const from = toMs(ConsensusState.decode(consensusState.value).timestamp)
    return [{ id: clientId, testnet: this.#testnet, from, to: from + toMs(trustingPeriod) }]
  }

  /**
   * Returns the id and the state of the light client behind a channel. The state is empty unless it is Tendermint's.
   */
  async #lightClient(channel: string) {
    const { identifiedClientState } = await new Channels(this.#rpc).ChannelClientState(end(channel))
    if (!identifiedClientState) throw new Error(`${this.#testnet} shows no light client of ${channel}`)
    const { clientId, clientState } = identifiedClientState
    const isTendermint = clientState?.typeUrl === ClientState.typeUrl
    return { clientId, ...(isTendermint ? ClientState.decode(clientState.value) : ClientState.fromPartial({})) }
  }
}
