// The programs that families add to those of Trellis.

/** The source of the program that runs a node beside an execution client. */
export const EXECUTION_SOURCE = 'clients/ethereum/execution/main.ts'
