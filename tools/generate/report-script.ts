// Bundles the script of the HTML report into a string constant, so that every bundle and the tests write the same
// report.

import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { required } from '../../foundation/required.ts'

export function reportScript(): string {
  const entryPoints = [join(import.meta.dirname, '../../web/report/main.ts')]
  const { outputFiles } = buildSync({
    entryPoints,
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2023',
    write: false,
  })
  const script = JSON.stringify(required(outputFiles[0], 'the bundle of the report').text.trim())
  return `// Generated from web/report/main.ts by \`npm run generate\`. Do not edit it.\nexport const TIMELINE_SCRIPT: string =\n  ${script}\n`
}
