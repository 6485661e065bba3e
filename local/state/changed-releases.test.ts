import { expect, test } from 'vitest'
import type { ReleaseName } from '../../api/testnet/releases.ts'
import { planErrors, testnetAt } from '../../test/fixtures/sites.ts'
import { plannedFacts } from '../../testnet/experiments/facts.ts'
import { testnetAsItRuns } from './changed-releases.ts'

const releases = { next: { args: ['--v2'] }, sideBySide: true, downgrade: true }

/** Returns a group of four nodes that has started with `release`, and whose first nodes a run has left on these releases. */
function leftOn(kept: readonly ReleaseName[], release?: ReleaseName) {
  const { testnet } = testnetAt('process', {
    releases,
    groups: [{ name: 'all', role: 'validator', count: 4, release }],
  })
  const nodes = [0, 1, 2, 3].map(index => ({ name: `all-${index}`, group: 'all', release: kept[index] }))
  return testnetAsItRuns({ testnet, nodes })
}

test.each<[ReleaseName[], ReleaseName | undefined, string]>([
  [['next', 'next'], undefined, 'next next previous previous'],
  [['previous'], 'next', 'previous next next next'],
])('each node has its own release after a run that has given %j to a group on %s', (kept, release, expected) => {
  const { nodes } = plannedFacts(leftOn(kept, release))
  expect(nodes.map(node => node.release).join(' ')).toBe(expected)
})

test.each([
  ['next', 'all-3', /^$/],
  ['next', 'all-0', /already run the next release/],
  ['previous', 'all-0', /^$/],
  ['previous', 'all-3', /would already run the previous release/],
])('in a mixed group, a change to the %s release of %s has the errors %s', (release, node, errors) => {
  const place = { testnet: leftOn(['next', 'next']), world: 'local' } as const
  const faults = [{ name: 'change', select: { names: [node] }, replace: { release } }]
  const problems = (): string => {
    try {
      return planErrors(place, { faults }).join()
    } catch (error) {
      return String(error)
    }
  }
  expect(problems()).toMatch(errors)
})
