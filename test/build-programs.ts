// Builds all Go programs that the tests run, once per machine. A build beside a test would overload the machine that it judges.
import { goClients } from '../clients/index.ts'
import { goProgram, goTools } from '../tools/go-tool.ts'
import { kubeBinaries } from './cluster/kube-binary.ts'

const log = (line: string): void => console.error(line)
const builds = [
  () => kubeBinaries(log),
  ...Object.entries(goTools).map(
    ([name, module]) =>
      () =>
        goProgram(name, module, log),
  ),
  ...Object.values(goClients).map(
    ({ program, module }) =>
      () =>
        goProgram(program, module, log),
  ),
]
for (const build of builds) {
  const found = await build()
  if ('missing' in found) log(`some tests will be skipped: ${found.missing}`)
}
