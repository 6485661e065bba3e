import { expect, test } from 'vitest'
import { findFamilyNames } from './family-names.ts'

test.each([
  ["protocol === 'cometbft'", 'cometbft'],
  ['spec.chain.cosmos?.stake', 'cosmos'],
  ['const OLDEST_GETH = 1', 'OLDEST_GETH'],
  ['isBitcoinNode()', 'isBitcoinNode'],
  ['const ports = { btcd: 1 }', 'btcd'],
  ['/^monero/.test(name)', '^monero'],
  ['api === `beacon`', 'beacon'],
  [`rule("self.protocol != 'bitcoin'")`, "'bitcoin'"],
])('finds the family in %s', (source, name) => expect(findFamilyNames(source)).toEqual([name]))

test.each(['// as geth does', "describe('geth needs 1s')", "read('examples/cosmos/a.yaml')", 'getHead(together)'])(
  'allows %s',
  source => expect(findFamilyNames(source)).toEqual([]),
)
