// Runs @confio/relayer with the variables of a service. `open` opens a channel unless the chains have one, and `relay` serves it.
const { writeFileSync } = require('node:fs')
const { setTimeout } = require('node:timers/promises')
const { withTimeouts } = require('./current-ibc.cjs')
const { Endpoint } = require('@confio/relayer/build/lib/endpoint')
const { IbcClient } = require('@confio/relayer/build/lib/ibcclient')
const { Link } = require('@confio/relayer/build/lib/link')
const { DirectSecp256k1Wallet } = require('@cosmjs/proto-signing')
const { GasPrice } = require('@cosmjs/stargate')
const { Order, State } = require('cosmjs-types/ibc/core/channel/v1/channel')

const POLL_MS = 150
const REST_MS = 1_000
/** A packet that times out on its way would fail with all others in its transaction, so one this close is left to expire. */
const MARGIN_MS = 4_000
const trustingSeconds = Number(process.env.TRUSTING_SECONDS) || undefined

/** Connects to the chain whose variables begin with this prefix. */
async function connect(prefix) {
  const variable = name => process.env[prefix + name]
  const key = Buffer.from(variable(`ACCOUNT_${process.env.TRELLIS_RELAYER_ACCOUNT}_PRIVATE_KEY`), 'hex')
  const wallet = await DirectSecp256k1Wallet.fromKey(key, variable('CHAIN_PREFIX'))
  const [{ address }] = await wallet.getAccounts()
  const times = { estimatedBlockTime: POLL_MS, estimatedIndexerTime: POLL_MS, broadcastPollIntervalMs: POLL_MS }
  const options = { ...times, broadcastTimeoutMs: 10_000, gasPrice: GasPrice.fromString(variable('CHAIN_GAS_PRICE')) }
  return withTimeouts(await IbcClient.connectWithSigner(variable('RPC_URL'), wallet, address, options))
}

/** Returns the first open channel between the chains, with its link. */
async function findChannel([own, other]) {
  const { ibc } = own.query
  for (const {
    state,
    channelId,
    counterparty,
    connectionHops: [id],
  } of (await ibc.channel.allChannels()).channels) {
    const { clientId, counterparty: far } = (await ibc.connection.connection(id)).connection
    if (state !== State.STATE_OPEN || (await ibc.client.stateTm(clientId)).chainId !== other.chainId) continue
    const link = new Link(new Endpoint(own, clientId, id), new Endpoint(other, far.clientId, far.connectionId))
    return { link, channel: channelId, otherChannel: counterparty.channelId }
  }
}

const connectBoth = () => Promise.all(['TRELLIS_', 'TRELLIS_OTHER_'].map(connect))

async function open() {
  const chains = await connectBoth()
  // The first block has the time of the genesis, and a chain answers no query before it.
  for (const chain of chains) while ((await chain.currentHeight()) < 2) await setTimeout(POLL_MS)
  if (!(await findChannel(chains))) {
    const link = await Link.createWithNewConnections(...chains, undefined, trustingSeconds, trustingSeconds)
    await link.createChannel('A', 'transfer', 'transfer', Order.ORDER_UNORDERED, 'ics20-1')
  }
  const { channel, otherChannel } = await findChannel(chains)
  writeFileSync('outputs.json', JSON.stringify({ channel, otherChannel }))
}

async function relay() {
  let link
  let heights = {}
  for (; ; await setTimeout(REST_MS)) {
    try {
      link ??= (await findChannel(await connectBoth())).link
      for (const side of ['A', 'B']) await link.updateClientIfStale(side, (trustingSeconds ?? 3_600) / 3)
      heights = await link.checkAndRelayPacketsAndAcks(heights, 0, MARGIN_MS / 1_000)
    } catch (error) {
      console.error(`will try again: ${error.message}`)
    }
  }
}

void { open, relay }[process.argv[2]]()
