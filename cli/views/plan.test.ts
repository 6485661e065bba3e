import { expect, test } from 'vitest'
import { previewTestnet } from '../../sdk/model/testnet-preview.ts'
import { testnetAt } from '../../test/fixtures/sites.ts'
import { expand } from '../../testnet/expand.ts'
import { planText } from './plan.ts'

test.each([
  [{ sideBySide: true }, 'both run side by side, but no nodes can return'],
  [{ sideBySide: false, halt: { height: 30 } }, 'the previous one halts at height 30'],
])('the plan of a testnet shows how its validators change, and the releases %j', (promises, expected) => {
  const { testnet } = testnetAt('process', { releases: { next: { args: ['--next'] }, ...promises } })
  const text = planText(previewTestnet(expand(testnet), new Map()), { wide: false, columns: 120 })
  expect(text).toContain(`validator changes: join, leave, weight\nreleases: ${expected}`)
})
