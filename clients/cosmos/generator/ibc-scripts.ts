// Fixed sequences of messages (see scripts.ts) for the handshakes and packets of IBC, which need proofs. The other end
// is the chain itself, or an *imaginary chain* that exists only in the proofs. Each `yield` sends a transaction and
// returns its label, and a placeholder such as `{12.channel_id}` stands for a value in the response or the events of
// transaction 12. Pure.
import type { MessageFields } from './codec.ts'
import { ImaginaryChain, STORE } from './imaginary-chain.ts'
import { type MessageScript, type ScriptParts, step } from './scripts.ts'

const CHANNEL = 'ibc.core.channel.v1'
const CONNECTION = 'ibc.core.connection.v1'
const CONNECTION_VERSION = { identifier: '1', features: ['ORDER_ORDERED', 'ORDER_UNORDERED'] }
/** These are the ids on the imaginary chain. */
const FAR = { client: '07-tendermint-0', connection: 'connection-0', channel: 'channel-0' }
const PORT = 'transfer'
const VERSION = 'ics20-1'
/** The localhost client reads the chain's own store, and accepts this value in place of any proof. */
const LOCAL_PROOF = '0x01'
/** A packet that is to time out must outlive the block of its own transfer. Its timeout is tried once a block. */
const TIMEOUT = { after: '8s', tries: 30 }

type StateEntry = Parameters<ImaginaryChain['commit']>

/** Opens a channel from the chain to itself, and sends one packet that arrives and one that times out. */
export function* localChannel({ account, view: { denom } }: ScriptParts): MessageScript {
  const signer = `{account.${account}}`
  const proven = { proof_height: { revision_height: '1' }, signer }
  const channel = { ordering: 'ORDER_UNORDERED', connection_hops: ['connection-localhost'], version: VERSION }
  const init = yield step(`${CHANNEL}.MsgChannelOpenInit`, {
    port_id: PORT,
    channel: { ...channel, state: 'STATE_INIT', counterparty: { port_id: PORT } },
    signer,
  })
  const near = `{${init}.channel_id}`
  const tried = yield step(`${CHANNEL}.MsgChannelOpenTry`, {
    port_id: PORT,
    channel: { ...channel, state: 'STATE_TRYOPEN', counterparty: { port_id: PORT, channel_id: near } },
    counterparty_version: VERSION,
    proof_init: LOCAL_PROOF,
    ...proven,
  })
  const far = `{${tried}.channel_id}`
  yield step(`${CHANNEL}.MsgChannelOpenAck`, {
    port_id: PORT,
    channel_id: near,
    counterparty_channel_id: far,
    counterparty_version: VERSION,
    proof_try: LOCAL_PROOF,
    ...proven,
  })
  yield step(`${CHANNEL}.MsgChannelOpenConfirm`, { port_id: PORT, channel_id: far, proof_ack: LOCAL_PROOF, ...proven })

  const route = { source_port: PORT, source_channel: near }
  const transfer = (lifetime: string) =>
    step('ibc.applications.transfer.v1.MsgTransfer', {
      ...route,
      token: { denom, amount: '1000' },
      sender: signer,
      receiver: signer,
      timeout_timestamp: `{now+${lifetime}} in ns`,
    })
  const packetOf = (label: number) => ({
    ...route,
    destination_port: PORT,
    destination_channel: far,
    sequence: `{${label}.sequence}`,
    data: `0x{${label}.packet_data_hex}`,
    timeout_timestamp: `{${label}.packet_timeout_timestamp}`,
  })
  const packet = packetOf(yield transfer('10m'))
  const received = yield step(`${CHANNEL}.MsgRecvPacket`, { packet, proof_commitment: LOCAL_PROOF, ...proven })
  const acknowledgement = `0x{${received}.packet_ack_hex}`
  yield step(`${CHANNEL}.MsgAcknowledgement`, { packet, acknowledgement, proof_acked: LOCAL_PROOF, ...proven })
  const late = packetOf(yield transfer(TIMEOUT.after))
  const timeout = { packet: late, proof_unreceived: LOCAL_PROOF, next_sequence_recv: '1', ...proven }
  yield { ...step(`${CHANNEL}.MsgTimeout`, timeout), tries: TIMEOUT.tries }
}

/** Does what only the creator of a client may do, and then gives up that right. */
export function* clientSettings({ account, codec }: ScriptParts): MessageScript {
  const signer = `{account.${account}}`
  const created = yield step('ibc.core.client.v1.MsgCreateClient', { ...new ImaginaryChain(codec).firstState, signer })
  const client = { client_id: `{${created}.client_id}`, signer }
  const counterparty = { counterparty_client_id: FAR.client, counterparty_merkle_prefix: [STORE, '0x'] }
  yield step('ibc.core.client.v2.MsgRegisterCounterparty', { ...client, ...counterparty })
  yield step('ibc.core.client.v2.MsgUpdateClientConfig', { ...client, config: { allowed_relayers: [signer] } })
  yield step('ibc.core.client.v1.MsgDeleteClientCreator', client)
}

/**
 * Creates a client of an imaginary chain, opens a connection from each side and a channel, and lets that chain
 * close it.
 */
export function* imaginaryCounterparty({ account, codec, shownBy }: ScriptParts): MessageScript {
  const signer = `{account.${account}}`
  const chain = new ImaginaryChain(codec)
  const created = yield step('ibc.core.client.v1.MsgCreateClient', { ...chain.firstState, signer })
  const client_id = `{${created}.client_id}`

  /** Returns a step that updates the client, and then sends the message with the proof in the field `proofField`. */
  function proving(state: StateEntry, type: string, proofField: string, fields: MessageFields) {
    const { header, height, proof } = chain.commit(...state)
    const update = { '@type': 'ibc.core.client.v1.MsgUpdateClient', client_id, client_message: header, signer }
    return { messages: [update, { '@type': type, ...fields, [proofField]: proof, proof_height: height, signer }] }
  }

  const prefix = { key_prefix: STORE }
  const theirs = { client_id: FAR.client, prefix }
  const ours = { client_id: shownBy(created, 'client_id'), prefix }
  const connection = (state: string, connection_id?: string): StateEntry => {
    const counterparty = { ...ours, ...(connection_id && { connection_id }) }
    const end = { client_id: FAR.client, versions: [CONNECTION_VERSION], state, counterparty }
    return [`connections/${FAR.connection}`, `${CONNECTION}.ConnectionEnd`, end]
  }
  const init = yield step(`${CONNECTION}.MsgConnectionOpenInit`, { client_id, counterparty: theirs, signer })
  yield proving(
    connection('STATE_TRYOPEN', shownBy(init, 'connection_id')),
    `${CONNECTION}.MsgConnectionOpenAck`,
    'proof_try',
    {
      connection_id: `{${init}.connection_id}`,
      counterparty_connection_id: FAR.connection,
      version: CONNECTION_VERSION,
    },
  )
  const tried = yield proving(connection('STATE_INIT'), `${CONNECTION}.MsgConnectionOpenTry`, 'proof_init', {
    client_id,
    counterparty: { ...theirs, connection_id: FAR.connection },
    counterparty_versions: [CONNECTION_VERSION],
  })
  yield proving(
    connection('STATE_OPEN', shownBy(tried, 'message2.connection_id')),
    `${CONNECTION}.MsgConnectionOpenConfirm`,
    'proof_ack',
    {
      connection_id: `{${tried}.message2.connection_id}`,
    },
  )

  const terms = { ordering: 'ORDER_UNORDERED', version: VERSION }
  const opened = yield step(`${CHANNEL}.MsgChannelOpenInit`, {
    port_id: PORT,
    channel: {
      ...terms,
      state: 'STATE_INIT',
      counterparty: { port_id: PORT },
      connection_hops: [`{${init}.connection_id}`],
    },
    signer,
  })
  const counterparty = { port_id: PORT, channel_id: shownBy(opened, 'channel_id') }
  const channel = (state: string): StateEntry => [
    `channelEnds/ports/${PORT}/channels/${FAR.channel}`,
    `${CHANNEL}.Channel`,
    { ...terms, state, counterparty, connection_hops: [FAR.connection] },
  ]
  const ourChannel = { port_id: PORT, channel_id: `{${opened}.channel_id}` }
  yield proving(channel('STATE_TRYOPEN'), `${CHANNEL}.MsgChannelOpenAck`, 'proof_try', {
    ...ourChannel,
    counterparty_channel_id: FAR.channel,
    counterparty_version: VERSION,
  })
  yield proving(channel('STATE_CLOSED'), `${CHANNEL}.MsgChannelCloseConfirm`, 'proof_init', ourChannel)
}
