/** A genesis contradicts itself. Apart from genesis.ts, so that a companion does not load the chain to recognise it. */
export class GenesisError extends Error {
  override readonly name = 'GenesisError'
}
