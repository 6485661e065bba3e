// How a container of any image starts the supervisor and the sidecar as its first process (ADR 27). Pure.
import { IMAGE_ENV_VARIABLE, TOOLS_FOLDER } from '../../api/cluster/pod-layout.ts'

const LOADER = [`${TOOLS_FOLDER}/loader`, '--library-path', `${TOOLS_FOLDER}/lib`]
/**
 * These variables of an image would change how our Node.js runs. An engine cannot unset a variable of an image, so they
 * are made empty.
 */
const DISTURBING =
  /^(LD_(PRELOAD|AUDIT|DEBUG)|NODE_(OPTIONS|DEBUG|USE_ENV_PROXY|V8_COVERAGE|ICU_DATA|COMPILE_CACHE)|OPENSSL_CONF|DEBUG)$/
/**
 * An entrypoint may change to another user, and root then needs these capabilities for that user's processes and files.
 * Container engines grant all of them by default, except SYS_PTRACE.
 */
const OVER_OTHER_USERS = ['SYS_PTRACE', 'KILL', 'DAC_OVERRIDE', 'FOWNER', 'CHOWN']

interface ContainerFacts {
  /** The arguments of our Node.js: its flags, the bundle and `--config FILE`. */
  readonly args: readonly string[]
  /** The variables of the supervisor, which no client gets. */
  readonly ownEnv: NodeJS.ProcessEnv
  /** The variables and the user that the container would have without Trellis. */
  readonly env: NodeJS.ProcessEnv
  readonly user: string | undefined
  /** Whether the tracer is the first process, and reaps orphans. */
  readonly hasTracer: boolean
}

/** Returns the container's entrypoint, and the variables and capabilities to add. */
export function containerStart({ args, ownEnv, env, user = '', hasTracer }: ContainerFacts) {
  const emptied = Object.keys(env).flatMap(name => (DISTURBING.test(name) ? [[name, '']] : []))
  const changed: Record<string, string> = { ...Object.fromEntries(emptied), ...ownEnv }
  // The container passes on the original values in one variable, so that the client can get them back.
  const before = Object.fromEntries(
    [...Object.keys(changed), IMAGE_ENV_VARIABLE].map(name => [name, env[name] ?? null]),
  )
  const init = hasTracer ? [`${TOOLS_FOLDER}/trellis-native`, 'above'] : []
  return {
    entrypoint: [...init, ...LOADER, `${TOOLS_FOLDER}/node`, ...args],
    env: { ...changed, [IMAGE_ENV_VARIABLE]: JSON.stringify(before) } as Record<string, string>,
    capAdd: /^(root|0|)(:|$)/.test(user) ? [...OVER_OTHER_USERS] : [],
  }
}
