import { expect, test } from 'vitest'
import { testnetAt } from '../../../test/fixtures/sites.ts'
import { expand } from '../../../testnet/expand.ts'
import { otherCommands } from './other-commands.ts'

test('a pod gets the whole command of each release, whichever it has started with', () => {
  const releases = { previous: { command: 'old' }, next: { command: './new.sh', args: ['--v2'] }, sideBySide: true }
  const { testnet } = testnetAt('pod', { releases })
  const commandOf = otherCommands(
    { testnet, expanded: expand(testnet), direct: false },
    { adminToken: 'a'.repeat(64) },
    'ns',
  )
  const [program, ...args] = commandOf('all-0', { release: 'previous' })
  expect([program, args[0]]).toEqual(['old', 'start'])
  expect(commandOf('all-0', { release: 'next' })).toEqual(['./new.sh', ...args, '--v2'])
})
