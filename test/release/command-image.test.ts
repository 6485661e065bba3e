// The image of the command in a container with Docker's default settings, and `trellis check` where namespaces are refused.
// @module-tag full
// @module-tag judging
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import type { CheckRow } from '../../sdk/check/row.ts'
import { buildCommandImage } from '../../tools/images.ts'
import { enginePrograms, startEngine, type TestEngine } from '../containers/engines.ts'
import { cachedPackages } from '../support/cached-packages.ts'

const programs = await enginePrograms()
const etcd = await cachedPackages(['etcd-server'], console.error)
const missing = [programs, etcd].find(found => 'missing' in found)
if (missing) console.warn(`skipped: ${JSON.stringify(missing)}`)

describe.skipIf(missing)('the image of the command', () => {
  let own: TestEngine
  let image: string
  const docker = (...words: string[]) => $({ env: own.engine.env, quiet: true, nothrow: true })`docker ${words}`
  const run = (options: readonly string[], ...command: string[]) => {
    const mounts = ['-v', `${own.shared}:/job`, '-v', `${own.shared}/etcd:/usr/bin/etcd`]
    return docker('run', '--rm', '--network=none', ...mounts, ...options, image, ...command)
  }
  beforeAll(async () => {
    const { archive, reference } = await buildCommandImage()
    own = await startEngine()
    image = reference
    await docker('load', '-i', archive)
    cpSync(join((etcd as { folder: string }).folder, 'usr/bin/etcd'), join(own.shared, 'etcd'))
  })
  afterAll(() => own?.stop())

  test.each([
    ['root in a default container', [], 'without'],
    ['an ordinary user without user namespaces', ['--user=1000'], 'without'],
    ['root with the rights for namespaces', ['--cap-add=SYS_ADMIN', '--cap-add=NET_ADMIN'], 'ok'],
    ['an ordinary user with user namespaces', ['--privileged', '--user=1000'], 'ok'],
  ])('`trellis check` tells %s whether etcd runs', async (_, options, state) => {
    const rows: CheckRow[] = await run(options, 'check', '-o', 'json').json()
    expect(Object.fromEntries(rows.map(row => [row.name, row.state]))).toMatchObject({ etcd: state, powerLoss: 'ok' })
    const { exitCode, stderr } = await run(options, 'up', '/app/examples/clients/etcd.yaml', '--detach')
    expect(exitCode, stderr).toBe(state === 'ok' ? 0 : 3)
  })

  test("runs the job for GitLab, which finds the bug of the tutorial's client", async () => {
    const { chaos: job } = parse(readFileSync('examples/gitlab-ci.yml', 'utf8'))
    expect(job.image.name).toBe(`REGISTRY/${image}`)
    cpSync('examples/tutorial', own.shared, { recursive: true })
    const variables = Object.entries(job.variables).map(([name, value]) => `--env=${name}=${value}`)
    const { exitCode, stdall } = await run(
      ['--entrypoint=', '-w', '/job', ...variables],
      'sh',
      '-ec',
      job.script.join('\n'),
    )
    expect(exitCode, stdall).toBe(1)
    expect(readFileSync(join(own.shared, job.artifacts.reports.junit), 'utf8')).toContain('<failure')
  })
})
