import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { cpus, tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readProcFile } from '../../foundation/process/process-usage.ts'
import { allowedCpus, readBusyMs } from './busy-time.ts'

test('counts only the control group if it has fewer cores than the machine, and otherwise the whole machine', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-cgroup-'))
  const statFile = join(folder.path, 'cpu.stat')
  const cores = allowedCpus(cpus(), readProcFile(process.pid, 'status')).length
  // This process alone has used more CPU time than the file will claim.
  expect(readBusyMs(cores - 1, statFile)).toBeGreaterThan(2.5)
  writeFileSync(statFile, 'usage_usec 2500\nuser_usec 1500\nsystem_usec 1000\n')
  expect(readBusyMs(cores - 1, statFile)).toBe(2.5)
  expect(readBusyMs(cores, statFile)).toBeGreaterThan(2.5)
})

test.each([
  ['Cpus_allowed_list:\t1\n', 'b'],
  ['Cpus_allowed:\t0d\nCpus_allowed_list:\t0,2-3\n', 'acd'],
  ['Cpus_allowed_list:\t8-11\n', 'abcd'],
  ['', 'abcd'],
])('the status %j allows the CPUs %s', (status, expected) => {
  expect(allowedCpus([...'abcd'], status).join('')).toBe(expected)
})
