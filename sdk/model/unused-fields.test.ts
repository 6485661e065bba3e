import { expect, test } from 'vitest'
import { readExperiment, readTestnet } from '../documents.ts'
import { unusedFieldsText } from './unused-fields.ts'

const quickstart = readTestnet('examples/quickstart.yaml', undefined)

test.each(['processes', 'simulation'] as const)('%s report nothing of a plain testnet', world => {
  expect(unusedFieldsText(quickstart, world)).toBeUndefined()
})

test('each field that only a cluster honours is named with its place', () => {
  const [first, second] = quickstart.spec.groups
  const resources = { limits: { cpu: '1' }, requests: { cpu: '1' } }
  const groups = [first!, { ...second!, resources, pod: { nodeSelector: { disk: 'ssd' } } }]
  const testnet = { ...quickstart, spec: { ...quickstart.spec, groups } }
  expect(unusedFieldsText(testnet, 'processes')).toMatch(
    /^spec.groups\[1].pod.nodeSelector(,| and) spec.groups\[1].resources.requests of the Testnet have no effect on one machine$/,
  )
  expect(unusedFieldsText(testnet, 'simulation')).toContain('spec.groups[1].resources.limits')
})

test('the image of a step is named', () => {
  expect(unusedFieldsText(readExperiment('examples/commands/transfers.yaml').value, 'processes')).toMatch(/run\.image/)
})
