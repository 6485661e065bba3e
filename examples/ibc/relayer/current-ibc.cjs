// @confio/relayer 0.12.0 is older than CometBFT v0.39 and ibc-go v11. Load this file before it.
const rpc = require('@cosmjs/tendermint-rpc')

// CosmJS would speak the protocol of Tendermint 0.34 to a version that it does not know.
require('@cosmjs/tendermint-rpc/build/tendermintclient').connectComet = endpoint => rpc.Comet38Client.connect(endpoint)

/** Adds the data and the acknowledgement as text, which ibc-go now gives only in hex. That is right for packets in JSON. */
function withTexts({ type, attributes }) {
  const inHex = attributes.filter(({ key }) => key.endsWith('_hex'))
  const texts = inHex.map(({ key, value }) => ({
    key: key.replace('_hex', ''),
    value: Buffer.from(value, 'hex').toString(),
  }))
  return { type, attributes: [...attributes, ...texts] }
}
const parsers = require('@confio/relayer/build/lib/utils')
const { parsePacketsFromTendermintEvents: readPackets, parseAcksFromTxEvents: readAcks } = parsers
parsers.parsePacketsFromTendermintEvents = events => readPackets(events.map(withTexts))
parsers.parseAcksFromTxEvents = events => readAcks(events.map(withTexts))

/** Corrects a client. An unordered channel has no next sequence, but a timeout must name one above 0. */
exports.withTimeouts = client => {
  client.query.ibc.channel.nextSequenceReceive = async () => ({ nextSequenceReceive: 1n })
  return client
}
