// The time from the command to an open IBC channel, against a script that does the same without Trellis.

import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { $ } from 'zx'
import { commandLine, realNodes } from '../../local/command-line.ts'
import { against, type Row } from '../row.ts'

const SCRIPT = join(import.meta.dirname, 'open-channel.sh')
/** With this interval, Trellis sets the same `timeout_commit` as the script, which is 900 ms. */
const BLOCK_INTERVAL = '1100ms'

/** Returns the seconds that the script needs until its channel is open. */
async function timeScript(program: string, relayer: string): Promise<number> {
  const run = $({ env: { ...process.env, LC_ALL: 'C' }, quiet: true, timeout: '10m' })
  const [began, opened] = (await run`bash ${SCRIPT} ${program} ${relayer}`).stdout.split(' ')
  return Number(opened) - Number(began)
}

/** Returns the times of a fresh start and of one from a saved testnet. */
export async function timesToChannel(program: string, file: string): Promise<Row[]> {
  const scripted = await timeScript(program, join(dirname(file), 'relayer'))
  const cli = commandLine(realNodes)
  const trellis = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cli.run(...args)
    if (code !== 0) throw new Error(`trellis ${args[0]} ended with ${code}:\n${stderr}`)
    return stdout
  }
  const timeUp = async (name: string, aim: string, ...args: string[]): Promise<Row> => {
    const began = performance.now()
    await trellis('up', ...args, '--detach')
    const row = { name: `open-channel: ${name}`, value: (performance.now() - began) / 1_000, unit: 's', aim }
    for (const testnet of ['hub', 'zone']) {
      const [, rest] = /TRELLIS_REST_URL=\W?(http[\w:/.]+)/.exec(await trellis('env', testnet)) ?? []
      const channels = await (await fetch(`${rest}/ibc/core/channel/v1/channels`)).text()
      if (!channels.includes('STATE_OPEN')) throw new Error(`${testnet} has no open channel: ${channels}`)
    }
    return against(scripted, { ...row, note: 'against open-channel.sh' })
  }
  try {
    const text = readFileSync(file, 'utf8')
      .replaceAll('protocol: cosmos', `$&, blockInterval: ${BLOCK_INTERVAL}`)
      .replaceAll(' ./', ` ${dirname(file)}/`)
    const fresh = await timeUp('fresh', '<= 0.5 x', cli.file('testnets.yaml', text))
    await trellis('save', 'hub', 'saved.tgz')
    await trellis('down', 'hub')
    return [fresh, await timeUp('saved', '<= 0.2 x', '--from', 'saved.tgz')]
  } finally {
    await cli.remove()
  }
}
