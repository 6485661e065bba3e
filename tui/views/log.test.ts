import { expect, test } from 'vitest'
import { utcTimeText } from '../../foundation/text/format.ts'
import { Log } from '../../runtime/observe/log.ts'
import { update } from '../../sdk/watch/state.ts'
import { screenLines } from '../../test/fixtures/dashboard-screen.ts'
import { NOW, names, picture, watching } from '../../test/fixtures/watched-testnet.ts'
import { press } from '../model/press.ts'

test.each(['enter', 'l'])('a line logged by a node is shown with its message: key %s', key => {
  const log: string[] = []
  new Log({ write: line => log.push(line.trimEnd()), now: () => NOW, fields: { node: 'miner-0' } }).warn('peer lost', {
    peer: 'miner-1',
    afterMs: 12,
  })
  log.push('node: a line of the runtime')
  const opened = press(watching(picture([names(2)])), key, 10).state
  const detail = { at: NOW, node: 'miner-0', peers: [], peersError: '', log }
  const text = screenLines(update(opened, { kind: 'detail', detail }), 100, 30)
  expect(text).toContain(` ${utcTimeText(NOW)} warn  peer lost  peer=miner-1 afterMs=12`)
  expect(text).toContain(' node: a line of the runtime')
})
