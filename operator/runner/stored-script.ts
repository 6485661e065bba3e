// The script of an experiment in a cluster, which its program publishes in an annotation.
import { SCRIPT_ANNOTATION, type ScriptState, scriptStateSchema } from '../../chaos/experiment/script.ts'
import type { ScriptSource } from '../../chaos/runner/script.ts'
import { experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { InvalidInputError, type RunInput } from './stored.ts'

const READ_EVERY_MS = 200
const ANSWER_WITHIN_MS = 2_000

/** Returns undefined for an experiment without a script. @throws InvalidInputError when the annotation is not one */
export function storedScript(api: Api, { stored, resolve }: RunInput): ScriptSource | undefined {
  if (stored.metadata.annotations?.[SCRIPT_ANNOTATION] === undefined) return undefined
  let state = stateOf(stored)
  return {
    everyMs: READ_EVERY_MS,
    resolve,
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
