// The process that supervises and observes clients. `main.ts --config FILE...` is the first process of a client's pod.
// With `--shared` it serves all clients of a testnet on one machine (shared.ts), and with `--observe` it only reads a
// selected pod.
import { IMAGE_ENV_VARIABLE } from '../../api/cluster/pod-layout.ts'
import { configFiles } from '../../runtime/config.ts'
import { podTracer } from '../../runtime/supervisor/containers/spawn.ts'
import { daemonMark } from '../../runtime/supervisor/daemons.ts'
import { supervisePod } from '../../runtime/supervisor/pod-supervisor.ts'
import { installSidecar } from './install.ts'
import { serveTestnet } from './shared.ts'
import { containDefects, Sidecar } from './sidecar.ts'

const [first, path] = process.argv.slice(2)
containDefects()
if (first === '--install' && path !== undefined) installSidecar(path)
else if (first === '--shared') serveTestnet()
else if (first === '--observe')
  void import('../observer/pod/process.ts').then(({ observePod }) => observePod(process.argv.slice(3)))
else
  void supervisePod(dataDir => {
    const tracer = podTracer()
    return new Sidecar({
      files: configFiles(process.argv.slice(2)),
      tracer,
      // The mark is a variable by which the supervisor finds a client's daemons. Under a tracer they stay its
      // descendants, so the programs of an image can keep their environment unchanged.
      env: IMAGE_ENV_VARIABLE in process.env && 'program' in tracer ? {} : daemonMark(dataDir),
      write: output => void process.stdout.write(output),
      sharesProcess: false,
    })
  })
