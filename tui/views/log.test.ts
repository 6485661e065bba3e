import { expect, test } from 'vitest'
import { utcTimeText } from '../../foundation/text/format.ts'
import { plain } from '../../foundation/text/theme.ts'
import { Log } from '../../runtime/observe/log.ts'
import { update } from '../../sdk/watch/state.ts'
import { NOW, names, picture, watching } from '../../test/fixtures/watched-testnet.ts'
import { press } from '../model/press.ts'
import { paintLine } from './line.ts'
import { screen } from './screen.ts'

test.each(['enter', 'l'])('a line logged by a node is shown with its message: key %s', key => {
  const log: string[] = []
  new Log({ write: line => log.push(line.trimEnd()), now: () => NOW, fields: { node: 'miner-0' } }).warn('peer lost', {
    peer: 'miner-1',
    afterMs: 12,
  })
  log.push('node: a line of the runtime')
  const opened = press(watching(picture([names(2)])), key, 10).state
  const detail = { at: NOW, node: 'miner-0', peers: [], peersError: '', log }
  const lines = screen(update(opened, { kind: 'detail', detail }), { columns: 100, rows: 30 }, NOW)
  const text = lines.map(each => paintLine(each, 100, plain))
  expect(text).toContain(` ${utcTimeText(NOW)} warn  peer lost  peer=miner-1 afterMs=12`)
  expect(text).toContain(' node: a line of the runtime')
})
