import { expect, test } from 'vitest'
import { DEVELOPER_MNEMONIC } from '../../api/access.ts'
import { evmAccounts, userAccounts } from './preset/accounts.ts'
import { accountsOfSecret } from './secret-accounts.ts'
import { transferSigner } from './transfer.ts'

const addressesOf = (secret: string, hasEvm: boolean): string[] =>
  accountsOfSecret(secret, 'cosmos', hasEvm).map(({ address }) => address)

test('a mnemonic has one account on a chain without an EVM', () => {
  expect(addressesOf(DEVELOPER_MNEMONIC, false)).toEqual([userAccounts('cosmos')[0]?.address])
})

test("a mnemonic and a key also have Ethereum's account on a chain with an EVM", async () => {
  const [first] = await evmAccounts('cosmos')
  expect(addressesOf(DEVELOPER_MNEMONIC, true)).toContain(first?.cosmosAddress)
  expect(addressesOf(DEVELOPER_MNEMONIC, true)).toContain(userAccounts('cosmos')[0]?.address)
  expect(addressesOf(first?.privateKey ?? '', true)).toEqual([first?.cosmosAddress, expect.any(String)])
})

test('the wallet can sign for every account', async () => {
  for (const account of accountsOfSecret(DEVELOPER_MNEMONIC, 'cosmos', true))
    expect(await transferSigner(account)).toBeDefined()
})

test('a text that is no secret has no account', () => {
  expect(addressesOf('hello', true)).toEqual([])
})
