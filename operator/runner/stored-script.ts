// The script of an experiment in a cluster, which its program publishes in an annotation.
import { privilegedPlaces } from '../../chaos/experiment/privileges.ts'
import { SCRIPT_ANNOTATION, type ScriptState, scriptStateSchema } from '../../chaos/experiment/script.ts'
import type { ScriptSource } from '../../chaos/runner/script.ts'
import { experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { InvalidInputError, type RunInput } from './stored.ts'

const READ_EVERY_MS = 200
const ANSWER_WITHIN_MS = 2_000

/**
 * Returns undefined for an experiment without a script. `images`: those that everyone may use.
 * @throws InvalidInputError when the annotation is not a script
 */
export function storedScript(
  api: Api,
  { stored, resolve }: Pick<RunInput, 'stored'> & Pick<ScriptSource, 'resolve'>,
  images: readonly string[],
): ScriptSource | undefined {
  if (stored.metadata.annotations?.[SCRIPT_ANNOTATION] === undefined) return undefined
  let state = stateOf(stored)
  return {
    everyMs: READ_EVERY_MS,
    resolve,
    // Anyone who may annotate the experiment can change its script, and the admission policy does not read it.
    whyForbidden: fault => {
      const field = privilegedPlaces({ faults: [fault] }, images)[0]?.replace('spec.faults[0].', '')
      const fix = field?.endsWith('.image')
        ? ", or list the image in `limits.experimentImages` of the operator's chart"
        : ''
      return (
        field && `a script in a cluster cannot use \`${field}\`: write the fault ${fault.name} in an experiment${fix}`
      )
    },
    read: async signal => {
      const limit = AbortSignal.any([signal, AbortSignal.timeout(ANSWER_WITHIN_MS)])
      state = await api
        .get(experiments, stored.metadata, limit)
        .then(stateOf)
        .catch(() => state)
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
