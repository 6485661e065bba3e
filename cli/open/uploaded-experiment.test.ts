import { expect, test } from 'vitest'
import type { ExperimentControl } from '../../sdk/driver.ts'
import { startUploaded } from './uploaded-experiment.ts'

function upload(fault: string, more = ''): Promise<string> {
  const spec = `{ testnet: net, faults: [${fault}], ${more} }`
  const text = `{ apiVersion: trellis.dev/v1alpha1, kind: ChaosExperiment, metadata: { name: own }, spec: ${spec} }`
  const control: Pick<ExperimentControl, 'start'> = { start: async () => 'started' }
  return startUploaded(control as ExperimentControl, 'net', { name: 'own.yaml', text })
}

test('starts an upload that runs nothing of the user', () =>
  expect(upload('{ name: a, duration: 1s, restart: {} }')).resolves.toBe('started'))

test.each([
  ['{ name: a, run: { command: [sh] } }', ''],
  ['{ name: a, duration: 1s, restart: { run: [[sh]] } }', ''],
  ['{ name: a, duration: 1s, restart: { files: { start.sh: text } } }', ''],
  ['{ name: a, upgrade: { height: 9, args: [--flag] } }', ''],
  ['', 'checks: [{ name: p, command: [sh] }]'],
  ['', "checks: [{ name: p, request: { url: 'http://127.0.0.1:1', get: /status } }]"],
])('refuses an upload with %s%s', (fault, more) =>
  expect(upload(fault, more)).rejects.toThrow('the page does not start'),
)
