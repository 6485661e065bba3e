import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { nativeBuild } from '../foundation/programs/native-program.ts'
import built from '../native/build.json' with { type: 'json' }
import { hashTracerSources, tracerTargets } from './native-compiler.ts'

// test/process/native-build.test.ts compiles the sources, and compares the bytes.
test.each(Object.keys(tracerTargets))(
  'the committed tracer for %s is recorded as the build of the present sources',
  arch => {
    const program = hash('sha256', readFileSync(nativeBuild(arch)))
    expect(built, 'run `node tools/build-native.ts`').toMatchObject({ sources: hashTracerSources(), [arch]: program })
  },
)
