import { expect, test } from 'vitest'
import { placeLibraries } from './program-files.ts'

test('a library from an unusual folder goes beside the C library, and the loader keeps its path', () => {
  const libraries = ['/elsewhere/libstdc++.so.6', '/lib/x86_64-linux-gnu/libc.so.6', '/lib64/ld-linux-x86-64.so.2']
  expect(Object.fromEntries(placeLibraries(libraries))).toEqual({
    '/lib/x86_64-linux-gnu/libstdc++.so.6': '/elsewhere/libstdc++.so.6',
    '/lib/x86_64-linux-gnu/libc.so.6': '/lib/x86_64-linux-gnu/libc.so.6',
    '/lib64/ld-linux-x86-64.so.2': '/lib64/ld-linux-x86-64.so.2',
  })
})
