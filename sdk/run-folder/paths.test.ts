import { expect, test } from 'vitest'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import { withPaths } from './paths.ts'

test('the paths of commands move with their file, and other words stay', () => {
  const documents = (net: string, run: string, bare: string) => ({
    testnet: {
      spec: {
        groups: [
          { client: { command: `${bare}build/chaind`, args: ['a/b', `${net}/flags`], env: { command: './kept' } } },
          {
            client: {
              exec: {
                command: ['node', `${net}/main.mjs`, '{home}/data'],
                setup: [[`${bare}bin/setup`, 'a/b'], ['/usr/bin/env']],
                processes: [{ command: [`${net}/other`] }],
                keep: ['./data'],
              },
            },
          },
        ],
      },
    },
    experiment: { spec: { checks: [{ command: ['sh', `${run}/check.sh`] }] } },
  })
  const given = documents('.', '..', '') as unknown as Candidate
  const moved = withPaths(given, { testnet: '/net', experiment: '/run/deep' }, path => path)
  expect(moved).toEqual(documents('/net', '/run', '/net/'))
})

test('the path of an exported genesis and the commands of a restart are adjusted too', () => {
  const candidate = {
    testnet: { spec: { chain: { cosmos: { genesisFile: 'exported.json' } }, compose: { files: ['compose.yaml'] } } },
    experiment: { spec: { faults: [{ restart: { run: [['./restore.sh', 'data']] } }] } },
  }
  expect(withPaths(candidate as never, { testnet: '/net', experiment: '/tests' }, path => path)).toEqual({
    testnet: {
      spec: { chain: { cosmos: { genesisFile: '/net/exported.json' } }, compose: { files: ['/net/compose.yaml'] } },
    },
    experiment: { spec: { faults: [{ restart: { run: [['/tests/restore.sh', 'data']] } }] } },
  })
})
