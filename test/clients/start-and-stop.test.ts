import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { crashesOf } from '../../api/observing/node-exit.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { hostAt } from '../../local/network/plan.ts'
import { nodeLogFile } from '../../local/state/state-folder.ts'
import { commandLine } from '../local/command-line.ts'
import { faultOn, injectFaults } from './experiment.ts'
import { clientYaml, hasNamespaces, settingsOf } from './testnet.ts'

test.skipIf(!(await hasNamespaces()))(
  'a client asks a peer before it starts, and panics in a slow shutdown',
  async () => {
    const cli = commandLine()
    onTestFinished(cli.remove)
    const { exec } = JSON.parse(settingsOf('exec'))
    const script = `until curl -sf --noproxy '*' -o /dev/null http://${hostAt(0)}:{port.api}/blocks?from=0; do sleep 0.2; done
    echo "the peer has answered"
    [ -e again ] && exec "$@"
    touch again; "$@" &
    trap 'sleep 6; echo "panic: store is closed" >&2; exit 2' TERM; wait`
    const asking = { exec: { ...exec, command: ['sh', '-c', script, 'sh', ...exec.command] } }
    const groups = [
      `    - { name: a, role: miner, client: ${settingsOf('exec')} }`,
      `    - { name: b, role: full, client: ${JSON.stringify(asking)} }`,
    ]
    await cli.up(clientYaml('exec', 'net', groups.join('\n'), {}))
    const log = (): string => readFileSync(nodeLogFile(join(cli.home, 'net'), 'b-0'), 'utf8')
    expect(log()).toMatch(/"msg":"start".*"data":"none","heldMs":0,/)

    const { record } = await injectFaults(cli, faultOn('b-0', 'restart', { duration: '8s', restart: {} }))
    const [exit] = crashesOf(record)
    expect(exit).toMatchObject({ node: 'b-0', askedBy: 'experiment', sent: ['SIGTERM'], code: 2 })
    expect(exit!.tookMs).toBeGreaterThanOrEqual(6_000)
    await expect.poll(() => log().match(/Z client the peer has answered$/gm), { timeout: 60_000 }).toHaveLength(2)
    expect(judge(record).processes).toEqual([
      expect.stringMatching(/b-0 got SIGTERM, .* exit code 2: panic: store is closed .*the shutdown failed/),
      expect.stringMatching(/b-0 has started on its data.*, which is the limit$/),
    ])
  },
)
