import { StoredFormat } from '../../foundation/stored-format.ts'

/** The version of a saved testnet stands for the whole archive. A step gets the manifest, with its `others`. */
export const savedFormat = new StoredFormat({ name: 'saved testnet' })
