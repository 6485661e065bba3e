// Lists the entry points that the families of clients, such as Ethereum, add to Trellis' own programs.

/** The source of the program that runs a node beside an execution client. */
export const EXECUTION_SOURCE = 'clients/ethereum/execution/main.ts'
