// The first process of the container of a built-in node: `node pod-main.ts [NODE_FLAGS] SCRIPT --config FILE...`.

import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import { ownNode } from '../../foundation/programs/own-node.ts'
import { withOtherBuild, writeClientCommand } from './command-line.ts'
import { passOutputOn } from './container.ts'
import { daemonMark } from './daemons.ts'
import { childLife } from './node-life.ts'
import { supervisePod } from './pod-supervisor.ts'

const [program = '', ...args] = [...ownNode(), ...process.argv.slice(2)]
let lastLines = (): string[] => []

await supervisePod(dataDir => ({
  begin: build => {
    const flags = build ? writeClientCommand(join(dataDir, HOST_FOLDER), withOtherBuild([], build)) : []
    const env = { ...process.env, ...daemonMark(dataDir) }
    const child = spawn(program, [...args, ...flags], { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
    lastLines = passOutputOn(child)
    return childLife(child, dataDir)
  },
  lastLines: () => lastLines(),
}))
