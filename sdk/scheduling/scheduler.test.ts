import { expect, test } from 'vitest'
import { testnetAt } from '../../test/fixtures/sites.ts'
import { Scheduler } from './scheduler.ts'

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
