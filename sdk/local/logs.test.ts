import { appendFileSync, mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { type LogLine, logStamp } from '../../api/observing/log-line.ts'
import { boundLog } from '../../local/state/log-file.ts'
import type { NodeRecord } from '../../local/state/record.ts'
import { nodeLogFile } from '../../local/state/state-folder.ts'
import { temporaryRoot } from '../../test/local/testnet-folder.ts'
import type { LogSelection } from '../logs/select.ts'
import { localLogs } from './logs.ts'

const GAP = 'lines are missing here: the log file grew too large'

test.each<[LogSelection, string[]]>([
  [{ source: 'client' }, ['1', GAP, '3', '4']],
  [{ source: 'trellis' }, [GAP]],
  [{ source: 'client', since: () => 2_000 }, [GAP, '3', '4']],
  [{ source: 'all', tail: 3 }, [GAP, '3', '4']],
  [{ source: 'client', tail: 2 }, ['3', '4']],
])('a gap is shown among the lines that %o chooses', async (selection, expected) => {
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  const path = nodeLogFile(root, 'a')
  mkdirSync(dirname(path), { recursive: true })
  for (const second of [1, 2, 3, 4]) {
    boundLog(path, 1)
    appendFileSync(path, `${logStamp(second * 1_000, 'client')}${second}\n`)
  }
  const lines: LogLine[] = []
  const record = { nodes: [{ name: 'a', address: { client: {} } } as NodeRecord] }
  const request = { ...selection, testnet: 'net', node: 'a', follow: false }
  await localLogs(root, record, request, more => lines.push(...more), new AbortController().signal)
  expect(lines.map(({ text }) => text)).toEqual(expected)
})
