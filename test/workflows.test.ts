// The workflows of GitHub Actions, checked by actionlint. It also reads action.yml, because ci.yaml uses that.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import { testTool } from './support/test-tools.ts'
import { readWorkflowSteps } from './support/workflow-steps.ts'

const found = await testTool('actionlint')
const offered = ['examples/github-actions.yml', 'examples/github-actions-shards.yml']
const workflows = join(import.meta.dirname, '../.github/workflows')

describe.skipIf('missing' in found)('actionlint', () => {
  // Without the linters that it calls where they happen to be installed.
  const command = ['program' in found ? found.program : '', '-shellcheck=', '-pyflakes=']
  const run = $({ cwd: workflows, quiet: true, nothrow: true })

  test('finds nothing in our workflows', async () => {
    const { exitCode, stdout, stderr } = await run`${command}`
    expect({ exitCode, output: stdout + stderr }).toEqual({ exitCode: 0, output: '' })
  })

  test.each(offered)('finds nothing in %s, which we offer to users', async path => {
    const example = join(import.meta.dirname, '..', path)
    const { exitCode, stdout, stderr } = await run`${command} ${example}`
    expect({ exitCode, output: stdout + stderr }).toEqual({ exitCode: 0, output: '' })
  })

  test('would find a misspelt key', async () => {
    const { exitCode, stdout } = await run({ input: 'on: push\njob: {}\n' })`${command} -`
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: expect.stringContaining('unexpected key "job"') })
  })
})

test.each(['action.yml', '.github/workflows/ci.yaml', '.github/workflows/release.yaml'])(
  'no expression becomes a part of a script in %s',
  path => {
    const scripts = readWorkflowSteps(path).flatMap(({ run }) => run ?? [])
    expect(scripts).not.toEqual([])
    expect(scripts.filter(script => script.includes('${{'))).toEqual([])
  },
)

test.each(offered)('%s has only inputs of the action', path => {
  const own = readWorkflowSteps(path).filter(({ uses }) => uses?.startsWith('OWNER/trellis'))
  const used = own.flatMap(step => Object.keys(step.with ?? {}))
  const { inputs } = parse(readFileSync(join(import.meta.dirname, '../action.yml'), 'utf8'))
  expect(used).toContain('experiment')
  expect(Object.keys(inputs)).toEqual(expect.arrayContaining(used))
})
