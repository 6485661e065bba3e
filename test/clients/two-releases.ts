// The testnet of ../fixtures/two-releases.mjs, for processes and for containers.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { CommandLine } from '../local/command-line.ts'

const exec = {
  command: ['{node}', './chain.mjs', '{name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}'],
  api: {
    head: { get: '/head', finalized: 'height', peers: 'peers' },
    blocks: { get: '/blocks/{from}', each: '$', producer: 'producer' },
  },
}

/** Copies the chain into the folder of the commands, and returns its Testnet `net`. The node `late-0` joins after the halt. */
export function twoReleasesTestnet(cli: CommandLine, previous?: object, next?: object): string {
  cli.file('chain.mjs', readFileSync(join(import.meta.dirname, '../fixtures/two-releases.mjs'), 'utf8'))
  const halt = { command: ['./chain.mjs', 'halt', 'http://{host}:{port.api}', '{height}'] }
  const spec = {
    chain: { protocol: 'exec', blockInterval: '500ms', promises: { blocks: 'leader', finality: 'instant' } },
    releases: { previous, next: { ...next, args: ['v2'] }, sideBySide: false, halt },
    groups: [
      { name: 'proposer', role: 'validator', client: { exec } },
      { name: 'full', role: 'full', client: { exec } },
      { name: 'late', role: 'full', joins: { height: 60 }, client: { exec } },
    ],
  }
  return JSON.stringify({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'net' }, spec })
}

export const upgradeAndWipe = [
  { name: 'v2', upgrade: {} },
  { name: 'lost', stage: 2, duration: '2s', select: { groups: ['full'] }, kill: { wipe: true } },
]
