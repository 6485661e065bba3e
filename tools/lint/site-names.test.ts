import { expect, test } from 'vitest'
import { findSiteNames } from './site-names.ts'

test.each([
  ["import { siteOf as where } from './abilities.ts'", ['siteOf']],
  ['const { isAttached } = record.testnet', ['isAttached']],
  ['testnet.spec?.compose', ['compose']],
  ["can(testnet, 'exits') // not if isAttached", []],
  ["advise('see spec.compose')", []],
])('finds in %s the names %j', (source, names) => expect(findSiteNames(source)).toEqual(names))
