// Starts an experiment, follows it, aborts it, and shows its verdict.

import { useEffect, useRef, useState } from 'preact/hooks'
import { timeLeftText } from '../../sdk/model/time-left.ts'
import {
  faultAimText,
  type LibraryEntry,
  type TestnetPicture,
  type WatchedExperiment,
} from '../../sdk/watch/picture.ts'
import type { AskCommand, PageSocket } from '../command/socket.ts'
import { Card, mounted } from './elements.tsx'
import { VerdictCard } from './verdict.tsx'

/** The command refuses larger documents (api/parsing/parse.ts). */
const MAX_FILE_BYTES = 1024 * 1024
const tones: Readonly<Record<string, string>> = { passed: 'good', failed: 'bad' }
const endings: Readonly<Record<string, string>> = { inconclusive: 'was inconclusive', aborted: 'was aborted' }
const faultStates: Readonly<Record<string, string>> = {
  waiting: 'not begun',
  injecting: 'beginning',
  active: 'in force',
  lifting: 'ending',
}

export function ExperimentCard({ socket, picture }: { socket: PageSocket; picture: TestnetPicture }) {
  const [latest] = picture.experiments
  const phase = latest?.phase.toLowerCase() ?? ''
  return (
    <Card
      id="experiment"
      title="Experiment"
      beside={
        <span role="status">
          {latest && (
            <span class={`badge ${latest.over ? (tones[phase] ?? '') : 'warn'}`}>
              {latest.name} {latest.over ? (endings[phase] ?? phase) : 'is running'}
            </span>
          )}
        </span>
      }
    >
      {socket.greeting.readonly ? (
        <p class="note">This page is read-only.</p>
      ) : (
        <Controls ask={socket.ask} running={latest?.over === false ? latest.name : undefined} />
      )}
      {latest && (
        <div class="run">
          {latest.over ? (
            <VerdictCard experiment={latest} reports={socket.greeting.reports} />
          ) : (
            <Progress experiment={latest} now={picture.at} />
          )}
        </div>
      )}
    </Card>
  )
}

function Controls({ ask, running }: { ask: AskCommand; running: string | undefined }) {
  const [library, setLibrary] = useState<readonly LibraryEntry[]>([])
  const [wanted, setWanted] = useState('halves')
  const entry = library.find(({ name }) => name === wanted) ?? library[0]
  const chosen = entry?.name ?? wanted
  const [isBusy, setBusy] = useState(false)
  const [failure, setFailure] = useState<string>()
  const picker = useRef<HTMLInputElement>(null)
  useEffect(() => {
    ask({ kind: 'library' }).then(setLibrary, error => setFailure(error.message))
  }, [ask])
  const act = async (action: () => Promise<unknown>): Promise<void> => {
    if (isBusy) return
    setBusy(true)
    setFailure(undefined)
    await action().catch(error => setFailure(error.message))
    setBusy(false)
  }
  const startOrAbort = () => ask({ kind: running ? 'abort' : 'start', experiment: running ?? chosen })
  // One button starts and aborts, and is never disabled, so that it keeps the focus.
  return (
    <>
      <div class="controls">
        <select
          aria-label="Experiment of the library"
          disabled={!!running}
          value={running ?? chosen}
          onChange={event => setWanted(event.currentTarget.value)}
        >
          {(running ? [{ name: running }] : library).map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        <button
          type="button"
          class={running ? 'primary abort' : 'primary'}
          aria-disabled={isBusy}
          onClick={() => act(startOrAbort)}
        >
          {running ? 'Abort' : 'Start'}
        </button>
        <button type="button" disabled={!!running} onClick={() => picker.current?.click()}>
          Run a file…
        </button>
        <input
          ref={picker}
          hidden
          type="file"
          accept=".yaml,.yml,.json"
          onChange={() => act(() => startFile(ask, mounted(picker)))}
        />
      </div>
      {!running && <p class="note">{entry?.summary}</p>}
      <p role="alert" class="banner">
        {failure}
      </p>
    </>
  )
}

async function startFile(ask: AskCommand, picker: HTMLInputElement): Promise<void> {
  const file = picker.files?.[0]
  // Otherwise the same file could not be chosen again.
  picker.value = ''
  if (!file) return
  if (file.size > MAX_FILE_BYTES)
    throw new Error(`${file.name} is larger than 1 MiB; choose the YAML file of an experiment`)
  await ask({ kind: 'start-file', name: file.name, text: await file.text() })
}

const Progress = ({ experiment: { faults, message }, now }: { experiment: WatchedExperiment; now: number }) => (
  <>
    <ul class="faults">
      {faults.map(({ name, state, ...fault }) => (
        <li key={name} class={state}>
          <b>{name}</b>
          <span>{faultAimText(fault)}</span>
          <span>{timeLeftText(fault, now) || (faultStates[state] ?? state)}</span>
        </li>
      ))}
    </ul>
    <p class="note">{message}</p>
  </>
)
