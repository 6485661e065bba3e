import { expect, test } from 'vitest'
import { testnetAt } from '../../test/fixtures/sites.ts'
import { Scheduler, whyOnlyOneCopy } from './scheduler.ts'

test.each([
  [true, [expect.stringContaining('you may not list the ResourceQuotas')]],
  [false, []],
])('the user is told only if the quotas may not be read: %s', async (areQuotasForbidden, expected) => {
  const { testnet } = testnetAt('pod')
  const warnings: string[] = []
  const readCluster = async () => ({ quotas: [], cores: undefined, isUnderWay: false, areQuotasForbidden })
  const scheduler = new Scheduler({ testnet, readCluster, onWarning: line => warnings.push(line) })
  await scheduler.run(testnet, async () => false, Boolean)
  scheduler.close()
  expect(warnings).toEqual(expected)
})

test('only a testnet that cannot be copied has a reason to take turns', () => {
  const { testnet: compose } = testnetAt('compose')
  const { testnet: withSubnet } = testnetAt('compose', {
    compose: { files: ['compose.yaml'], subnets: ['192.0.2.0/24'] },
  })
  expect(whyOnlyOneCopy(testnetAt('process').testnet, false)).toBeUndefined()
  expect(whyOnlyOneCopy(compose, false)).toBeUndefined()
  expect(whyOnlyOneCopy(withSubnet, false)).toContain('fixed subnet')
  expect(whyOnlyOneCopy(testnetAt('url').testnet, false)).toBe('Trellis does not start its nodes')
})
