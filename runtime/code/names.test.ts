import { expect, test } from 'vitest'
import { functionAddresses, plainName, whyNoFunction } from './names.ts'

test.each([
  ['example.org/chain/store.(*DB).Commit', 'example.org/chain/store.DB.Commit'],
  ['example.org/chain/store.(*Cache[go.shape.struct { a []uint8 }]).Get', 'example.org/chain/store.Cache.Get'],
  ['example.org/chain/store.Open.func1', 'example.org/chain/store.Open.func1'],
  ['<store::Db<T> as store::Commit<fn() -> u8>>::commit', 'store::Db::commit'],
  ['<store::Db>::flush::<alloc::vec::Vec<u8>>', 'store::Db::flush'],
  ['<&mut dyn store::Commit as core::fmt::Debug>::fmt', 'store::Commit::fmt'],
  ['<store::Db>::retry::<<store::Db<u8>>::flush::{closure#0}>', 'store::Db::retry'],
  ['store::retry::<u8, <store::Db as store::Commit>::commit>', 'store::retry'],
  ['store::run::{closure#0}', 'store::run::{closure#0}'],
  ['store::run::{{closure}}', 'store::run::{{closure}}'],
  ['store::Db<int>::commit(std::vector<int> const&) const [clone .isra.0]', 'store::Db::commit'],
  ['(anonymous namespace)::flush(void (*)(int))', 'flush'],
  ['Key::operator()(int)', 'Key::operator()'],
  ['Key::operator<(Key const&)', 'Key::operator<'],
  ['flush.part.0', 'flush'],
])('%s is called %s', (name, plain) => expect(plainName(name)).toBe(plain))

const names = ['a/store.(*DB).Commit', 'a/store.DB.Commit', 'a/pool.(*Pool).Commit', 'a/store.Open', 'b/a/store.Open']
const code = {
  unit: 'line',
  functions: names.map((name, address) => ({ name, address })),
  inlined: ['a/store.(*DB).Close'],
} as const

test.each([
  ['DB.Commit', [0, 1]],
  ['store.(*DB).Commit', [0, 1]],
  ['a/store.Open', [3]],
  ['Commit', []],
  ['B.Commit', []],
])('`%s` names the functions %j', (name, addresses) => expect(functionAddresses(code, name)).toEqual(addresses))

test.each([
  ['Commit', 'has several functions `Commit`; write more of the name: `a/store.DB.Commit`'],
  ['DB.Comit', 'has no function `DB.Comit`; the nearest names are `a/store.DB.Commit`, '],
  ['Pool.Open', 'has no function `Pool.Open`; the nearest names are `a/store.Open`, `b/a/store.Open`, '],
  ['DB.Close', 'has `DB.Close` only inlined in its callers; name one of those, or a function such as `a/store.'],
])('the error for `%s` suggests other names', (name, text) => expect(whyNoFunction(code, name)).toContain(text))
