// A sidecar process: `node main.ts --config FILE...`. Its client runs in the same process group.
// Exit codes: those of a node, and 3 when the client cannot be started, 1 when it ended.
// With `--shared SOCKET` it runs the sidecars of all nodes that connect there (shared/README.md).
import { restartWithTracer } from '../../runtime/host/native.ts'
import { becomeSupervisor } from '../../runtime/supervisor/become-supervisor.ts'
import { podProcess } from './containers/spawn.ts'
import { installSidecar } from './install.ts'
import { runSidecar } from './run-sidecar.ts'

const [first, path] = process.argv.slice(2)
if (first === '--install' && path !== undefined) installSidecar(path)
else if (first === '--shared' && path !== undefined)
  void import('./shared/serve.ts').then(({ serveLaunchers }) => serveLaunchers(path, runSidecar))
else {
  becomeSupervisor()
  restartWithTracer('above')
  runSidecar(podProcess)
}
