/** The genesis block of every simnet chain, as Bitcoin's programs print it. */
export const SIMNET_GENESIS = '683e86bd5c6d110d91b94b97137ba6bfe02dbbdb8e3dff722a669b5d69d77af6'
