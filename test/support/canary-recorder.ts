import type { Canary } from '../../chaos/journal/record.ts'
import { type Recorder, startRecording } from '../../chaos/runner/recorder.ts'
import { healthyRun } from '../fixtures/chaos/recorded-runs.ts'

/** Returns the recorder of a run that has sent canaries with these ids. */
export function recorderWithCanaries(...ids: string[]): Recorder {
  const recorder = startRecording(healthyRun(), Date.now)
  for (const [index, id] of ids.entries()) recorder.canary({ index, id, blocks: [] as Canary['blocks'] } as Canary)
  return recorder
}
