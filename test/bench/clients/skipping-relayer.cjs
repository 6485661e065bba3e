// Loaded before the example's relayer, this makes it overlook the seventh packet of each chain.
const fromRelayer = require('node:module').createRequire(process.argv[1])

fromRelayer('./current-ibc.cjs')
const { prototype } = fromRelayer('@confio/relayer/build/lib/link').Link
const { getPendingPackets } = prototype
prototype.getPendingPackets = async function (...args) {
  return (await getPendingPackets.apply(this, args)).filter(({ packet }) => packet.sequence !== 7n)
}
