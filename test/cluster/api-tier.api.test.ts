// @module-tag full
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, rmSync } from 'node:fs'
import { describe, expect, inject, test } from 'vitest'
import { ownedFolder } from './abandoned.ts'
import { until } from './until.ts'

describe.skipIf(inject('apiTier').missing !== undefined)('the API tier', () => {
  test.skipIf(process.platform !== 'linux')(
    'ends with a test run that is killed, and the next run sweeps up',
    async () => {
      const program = `const { apiTier } = await import(process.argv[1])
      const { state, etcd, apiServer } = await apiTier.up()
      console.log(JSON.stringify({ state, pids: [etcd.pid, apiServer.pid] }))
      setInterval(() => {}, 1000)`
      const source = new URL('./api-tier.ts', import.meta.url).href
      const run = spawn(process.execPath, ['--input-type=module', '-e', program, source], {
        stdio: ['ignore', 'pipe', 'inherit'],
      })
      const [line] = (await once(run.stdout, 'data')) as [Buffer]
      const { state, pids } = JSON.parse(line.toString()) as { state: string; pids: number[] }
      // Afterwards, any other test that starts an API server may sweep up first.
      expect(existsSync(state)).toBe(true)
      run.kill('SIGKILL')
      await once(run, 'exit')
      const gone = () => pids.every(pid => !existsSync(`/proc/${pid}`))
      await until('the components of the killed run end', { withinMs: 20_000 }, gone)
      rmSync(await ownedFolder('trellis-api-'), { recursive: true })
      expect(existsSync(state)).toBe(false)
    },
  )
})
