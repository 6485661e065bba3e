import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Ability } from '../../api/abilities.ts'
import type { FaultTraits } from '../model/traits.ts'
import { needsOfTraits } from './needs.ts'

test.each<[FaultTraits, Ability[]]>([
  [{ process: 'pause' }, ['pause']],
  [{ process: 'kill', loses: 'unsynced-writes' }, ['powerLoss', 'kill']],
  [{ process: 'pause', link: { drop: true } }, ['pause', 'linkRules']],
  [{ link: { drop: false, corruption: 0.1 } }, ['packets', 'linkRules']],
  [{ link: { drop: true }, splitsNetwork: true }, ['linkRules']],
  [{ process: 'pause', leasesHostFault: true }, ['pause', 'supervisor']],
  [{ impairs: 'work' }, ['supervisor']],
])('a fault with %j needs %j without saying so', (traits, needs) => expect(needsOfTraits(traits)).toEqual(needs))

test('the new fault of the README is accepted or refused at each site, and its page agrees', {
  timeout: 120_000,
}, () => {
  const script = join(import.meta.dirname, '../../test/fixtures/new-fault.ts')
  const { errors, page } = JSON.parse(execFileSync(process.execPath, [script], { encoding: 'utf8' }))
  expect(errors).toEqual([expect.stringMatching(/^url: Trellis cannot delay.*only through your `commands`; use /)])
  expect(page.match(/^\| .* \| no \|$/gm)).toEqual(['| URL | no |'])
  expect(page).toContain('| Attached pod | needs agents |')
})
