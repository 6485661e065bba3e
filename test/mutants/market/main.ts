// `node test/mutants/market/main.ts` builds marketd, once per machine, and prints its path.
import { marketProgram } from '../../clients/marketd.ts'

const found = await marketProgram(console.error)
if ('missing' in found) throw new Error(found.missing)
console.log(found.program)
