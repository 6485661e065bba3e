// Builds an image as on macOS or Fedora: the files of Debian are hidden, and Docker is a script that records its calls.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'

const build = `
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
for (const name of ['existsSync', 'readFileSync']) {
  const real = fs[name]
  fs[name] = (path, ...rest) => real(/debian_version|apt-get/.test(path) ? '/missing' + path : path, ...rest)
}
syncBuiltinESMExports()
const { buildImage } = await import('./tools/images.ts')
console.log((await buildImage('agent')).archive)
`

const docker = `#!/bin/sh
echo "$1" >> "$0.calls"
case "$*" in
  *' -') cat > /dev/null ;;
  save*) echo "$4" > "$3" ;;
esac
`

test('images are built with Docker on a system other than Debian', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-docker-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'docker'), docker, { mode: 0o755 })
  const env = { PATH: [folder, process.env.PATH].join(delimiter), XDG_CACHE_HOME: folder }
  const cwd = join(import.meta.dirname, '../..')
  const { stdout } = await $({ quiet: true, cwd, env, input: build })`${process.execPath} --input-type=module`
  expect(readFileSync(join(folder, 'docker.calls'), 'utf8')).toBe('info\nbuild\nbuild\nsave\n')
  expect(readFileSync(stdout.trim(), 'utf8')).toMatch(/^docker.io\/library\/trellis-agent:/)
})
