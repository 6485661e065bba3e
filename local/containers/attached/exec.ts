// Runs a command in a container that others have started, as `docker exec` does.
import { EventEmitter } from 'node:events'
import { PassThrough } from 'node:stream'
import { finished } from 'node:stream/promises'
import type Dockerode from 'dockerode'
import { pause } from '../../../foundation/async/pause.ts'
import type { Exec } from '../../../foundation/process/exec.ts'
import { RunningCommand } from '../../../foundation/process/running-command.ts'

const EXIT_CODE_WITHIN_MS = 5_000
const POLL_MS = 50

/**
 * The shell script around each command. An engine cannot kill a command that it has started with `exec`. So the script
 * kills its process group when its input ends, which also happens when this process dies. It waits for both of its
 * children, because the container's first process may not reap orphans.
 */
const WRAPPER = `exec 3<&0
"$@" </dev/null 3<&- &
command=$!
exec >/dev/null 2>&1
(read -r _ <&3; kill -9 -$$ $command) &
wait $command; code=$?
kill -9 $!; wait
exit $code`

/** Returns the `Exec` of a container that has `sh`. Commands get its user, folder and variables. */
export const containerExec =
  (container: Dockerode.Container): Exec =>
  async (words, request = {}) => {
    const exec = await container.exec({
      Cmd: ['sh', '-c', WRAPPER, 'trellis', ...words],
      Env: Object.entries(request.env ?? {}).map(pair => pair.join('=')),
      AttachStdin: true,
      AttachStdout: true,
      AttachStderr: true,
    })
    const connection = await exec.start({ hijack: true, stdin: true })
    const stdout = new PassThrough()
    const stderr = new PassThrough()
    const kill = (): boolean => connection.end().writableEnded
    const child = Object.assign(new EventEmitter(), { stdin: null, stdout, stderr, kill })
    const command = new RunningCommand(child, request)
    container.modem.demuxStream(connection, stdout, stderr)
    child.emit('spawn')
    finished(connection, { writable: false })
      .then(() => exitCodeOf(exec))
      .then(
        code => {
          for (const event of ['exit', 'close']) child.emit(event, code, null)
        },
        error => child.emit('error', error),
      )
    return await command.finish().finally(() => connection.destroy())
  }

/** Polls for the exit code, because the engine may close the output before it has stored the code. */
async function exitCodeOf(exec: Dockerode.Exec): Promise<number> {
  for (const deadline = Date.now() + EXIT_CODE_WITHIN_MS; Date.now() < deadline; await pause(POLL_MS)) {
    const { Running, ExitCode } = await exec.inspect()
    if (!Running && ExitCode !== null) return ExitCode
  }
  throw new Error('the connection to the engine ended before the command')
}
