import { expect, test } from 'vitest'
import { parseResources } from '../chaos/experiment/resources.ts'
import { experimentPath, filesInFolder, readExperiment } from './documents.ts'

test('an experiment of the library is found by its name, and all of them by `all`', () => {
  expect(readExperiment(experimentPath('halves')).value.metadata.name).toBe('halves')
  expect(filesInFolder(experimentPath('all'))).toContain(experimentPath('kill-all'))
})

test.each(['examples', './halves', 'halves.yaml', '-'])('%s stays a path', path => {
  expect(experimentPath(path)).toBe(path)
})

test('an unknown name is an error that lists the library', () => {
  expect(() => experimentPath('halfs')).toThrow(expect.objectContaining({ fix: expect.stringContaining(' halves,') }))
})

const parseWith = (command: string) => () =>
  parseResources(
    `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: a }
spec:
  chain: { protocol: exec }
  groups: [{ name: v, role: validator, client: { exec: { api: cometbft, command: [${command}] } } }]`,
    'a.yaml',
  )

test.each(['docker, run, chain', '/usr/bin/podman, run, chain', 'sudo, docker, start, a', 'docker-compose, up'])(
  'a client with the command [%s] is refused',
  command => expect(parseWith(command)).toThrow('starts a container'),
)

test.each(['./docker/start.sh, a', 'docker-entrypoint.sh, start'])(
  'a client with the command [%s] is accepted',
  command => expect(parseWith(command)).not.toThrow(),
)
