// Compiles the tracer (native/README.md) for every processor. The results are committed, so that nobody else needs a C
// compiler. After a change of the sources, run `node tools/build-native.ts` on any machine with pip.
import { hash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { nativeBuild } from '../foundation/programs/native-program.ts'
import { compileTracer, hashTracerSources, tracerTargets } from './native-compiler.ts'

const root = join(import.meta.dirname, '..')
const built: Record<string, string> = { sources: hashTracerSources() }
for (const [arch, target] of Object.entries(tracerTargets)) {
  const program = join(root, nativeBuild(arch))
  compileTracer(target, program)
  built[arch] = hash('sha256', readFileSync(program))
}
writeFileSync(join(root, 'native/build.json'), `${JSON.stringify(built, null, 2)}\n`)
