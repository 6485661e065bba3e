// Reads the *script* of an experiment in a cluster. With a script, the user's program decides on the faults while the
// run goes on. That program publishes the state of its script in an annotation, which the runner polls.
import { privilegedPlaces } from '../../chaos/experiment/privileges.ts'
import { SCRIPT_ANNOTATION, type ScriptState, scriptStateSchema } from '../../chaos/experiment/script.ts'
import type { ScriptSource } from '../../chaos/runner/phases/script.ts'
import { hasPrivilegedScript } from '../chaos/command-policy.ts'
import { experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { InvalidInputError, type RunInput } from './stored.ts'

const READ_EVERY_MS = 200
const ANSWER_WITHIN_MS = 2_000
const HOW_TO_ALLOW =
  "run it as someone who may create pods and get Secrets in the namespace, with `rbac.commands: true` in the operator's chart"

/**
 * Returns the source of the script, or undefined if the experiment has none. `images` lists the images that everyone
 * may use. `isTrusted` says whether the admission policy checks the authors of a privileged script.
 * @throws InvalidInputError if the annotation is not a script.
 */
export function storedScript(
  api: Api,
  { stored, resolve }: Pick<RunInput, 'stored'> & Pick<ScriptSource, 'resolve'>,
  { images, isTrusted }: { readonly images: readonly string[]; readonly isTrusted: boolean },
): ScriptSource | undefined {
  if (stored.metadata.annotations?.[SCRIPT_ANNOTATION] === undefined) return undefined
  let state = stateOf(stored)
  // The admission policy checks who writes the script only while PRIVILEGED_SCRIPT_ANNOTATION is set. So that
  // annotation and the script must come from the same version of the object.
  let isPrivileged = hasPrivilegedScript(stored)
  return {
    everyMs: READ_EVERY_MS,
    resolve,
    whyForbidden: fault => {
      if (isTrusted && isPrivileged) return undefined
      const field = privilegedPlaces({ faults: [fault] }, images)[0]?.replace('spec.faults[0].', '')
      const fix = field?.endsWith('.image')
        ? ", or list the image in `limits.experimentImages` of the operator's chart"
        : ''
      return field && `this script may not use \`${field}\` in the fault ${fault.name}: ${HOW_TO_ALLOW}${fix}`
    },
    read: async signal => {
      const limit = AbortSignal.any([signal, AbortSignal.timeout(ANSWER_WITHIN_MS)])
      try {
        const latest = await api.get(experiments, stored.metadata, limit)
        state = stateOf(latest)
        isPrivileged = hasPrivilegedScript(latest)
      } catch {
        // The last state holds until the next read.
      }
      return state
    },
  }
}

function stateOf({ metadata }: StoredExperiment): ScriptState {
  try {
    return scriptStateSchema.parse(JSON.parse(metadata.annotations?.[SCRIPT_ANNOTATION] ?? ''))
  } catch {
    throw new InvalidInputError(`the annotation ${SCRIPT_ANNOTATION} is not a script: remove it`)
  }
}
