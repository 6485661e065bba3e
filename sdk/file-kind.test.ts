import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { htmlDocument } from '../chaos/report/html/document.ts'
import { kindOfBytes, kindOfFile } from './file-kind.ts'

const tar = (first: string) => `${first.padEnd(257, '\0')}ustar`.padEnd(512, '\0')
const journal = '{"line":1,"kind":"run","record":{"version":2,"experiment":{"name":"cu'

test.each([
  ['compose', '\uFEFF# nodes\nx-node: &node\n  image: a\nservices:\n  a: *node\n'],
  ['kubernetes', 'apiVersion: apps/v1\nkind: "StatefulSet"\n---\napiVersion: v1\nkind: Config\n'],
  ['kubeconfig', 'apiVersion: v1\nclusters: []\nkind: Config\n'],
  ['testnet', '{"apiVersion": "trellis.dev/v1alpha1", "metadata": {"kind": "x"}, "kind": "Testnet"}'],
  ['kurtosis', 'participants:\n  - el_type: geth\n'],
  ['genesis', '{\n "config": {"chainId": 1},\n "alloc": {"0xf3'],
  ['journal', journal],
  ['journal', gzipSync(journal)],
  ['record', '{"version":2,"experiment":{"name":"a \\" } ]","testnet":"t","result":"'],
  ['verdict', '{"experiment":"cut","testnet":"t","result":"passed"}'],
  ['suite-result', '{"experiment":"all","testnet":"t","combinations":1,"result":"passed"}'],
  ['search-result', '{"testnet":"t","result":"failed","tried":{}}'],
  ['search', '{"version":7,"checksum":"1b","subject":{'],
  ['report', htmlDocument({ result: 'passed', experiment: 'cut', testnet: 't' })],
  ['html', '<!DOCTYPE html><p>mine'],
  ['junit', '<?xml version="1.0"?>\n<testsuites tests="1">'],
  ['saved', gzipSync(tar('manifest.json'))],
  ['archive', gzipSync(tar('notes.txt'))],
  ['gzip', gzipSync('services:\n')],
  ['utf-16', Buffer.from('\uFEFFkind: Testnet', 'utf16le')],
  ['binary', '\x7fELF\0\0'],
  [undefined, 'kind: Testnet\nspec: {}\n'],
  [undefined, 'apiVersion: trellis.dev/v1alpha1\nkind: Testnett\n'],
  [undefined, ''],
])('recognizes %s', (id, content) => {
  expect(kindOfBytes(Buffer.from(content))?.id).toBe(id)
})

test("recognizes the files of Trellis' own chart, and leaves a device alone", () => {
  expect(kindOfFile('charts/testnet/Chart.yaml')?.id).toBe('chart')
  expect(kindOfBytes(readFileSync('charts/testnet/values.yaml'))?.id).toBe('helm-values')
  expect(kindOfFile('/dev/zero')).toBeUndefined()
})
