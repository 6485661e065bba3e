// `node test/cluster/main.ts images | up [NODES] | load ARCHIVE | down | test [arguments of vitest]`. `images` builds those of the
// cases ahead of time, and `load` imports one into every node. `test` uses the cluster of KUBECONFIG if that is set, else it
// starts one and takes it down again.
import { spawn } from 'node:child_process'

import { installPrograms } from '../../tools/debian-programs.ts'
import { down, up } from './cluster.ts'
import { loadImages } from './cluster-components.ts'
import { defaultState } from './cluster-plan.ts'
import { runningNodes } from './cluster-process.ts'
import { clusterPrograms } from './cluster-programs.ts'
import { asEnvironment, type Given, notInstallableWith, notOurMachinesWith } from './given.ts'
import { prepared, programs, testImages } from './preparation.ts'

/** The cluster has two nodes, so that some packets between pods cross machines. */
const NODES = 2
const [command, ...args] = process.argv.slice(2)
const log = (line: string) => console.error(line)

function vitest(given: Partial<Given>): Promise<number> {
  const config = ['--config', 'test/cluster/vitest.config.ts']
  const env = { ...process.env, ...asEnvironment(given) }
  const nothing = notInstallableWith(env)
  const less = notOurMachinesWith(env)
  if (nothing) log(`cases that install the chart are skipped: ${nothing}`)
  else if (less) log(`cases that load images or enter the pods' network are skipped: ${less}`)
  return new Promise((resolve, reject) => {
    const child = spawn('node_modules/.bin/vitest', ['run', ...config, ...args], { stdio: 'inherit', env })
    child.on('error', reject)
    child.on('close', code => resolve(code ?? 1))
  })
}

if (command === 'images') await testImages(log)
else if (command === 'up') {
  const cluster = await up({ nodes: Number(args[0] ?? 1), log })
  console.log(cluster.kubeconfig)
} else if (command === 'load' && args[0]) {
  const state = defaultState()
  for (const node of await runningNodes(state)) await loadImages({ state }, node, args)
} else if (command === 'down') await down()
else if (command === 'test') {
  const kubeconfig = process.env.KUBECONFIG
  // With KUBECONFIG, variables such as TRELLIS_NODE_IMAGE name the images. That cluster must have them, or be able to
  // pull them.
  if (kubeconfig) process.exitCode = await vitest({ kubeconfig, ...(await programs(log)) })
  else {
    // Ctrl-C reaches the tests too; they end, and the cluster is taken down after them.
    process.on('SIGINT', () => {})
    try {
      // The build may need apt too, which does not download for two callers at once.
      await installPrograms(clusterPrograms, log)
      const starting = up({ nodes: NODES, log })
      // If the build fails, the cluster must have finished starting before it is taken down.
      const [cluster] = await Promise.all([starting, testImages(log)]).finally(() => starting)
      process.exitCode = await vitest(await prepared(cluster, log))
    } finally {
      await down()
    }
  }
} else {
  console.error('usage: node test/cluster/main.ts images | up [NODES] | load ARCHIVE | down | test [ARGUMENTS]')
  process.exitCode = 3
}
