// The last release of geth that seals Clique.
import { geth } from '../../clients/ethereum/preset/geth.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'

/** Builds it if necessary. */
export const cliqueProgram = (log: (line: string) => void) =>
  goProgram(geth.program, { ...geth.module, version: 'v1.13.15' }, log)
