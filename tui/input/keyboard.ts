// Reads keys and pastes with Ink's hooks, and passes them through the paste guard.
import { useInput, usePaste, useStdin } from 'ink'
import { createElement as h, useEffect, useEffectEvent, useReducer, useRef, useState } from 'react'
import type { UserInput } from './apply-input.ts'
import { keyNamesOf } from './key-names.ts'
import { PasteGuard } from './paste-guard.ts'

/** If Ink reports nothing for this long after a read, it is waiting for the end mark of a paste that was cut off. */
const LOST_END_MARK_MS = 2_000

interface KeyboardProps {
  readonly onInput: (input: UserInput) => void
}

/** Calls `onInput` with what the user types and pastes. It draws nothing. */
export function Keyboard({ onInput }: KeyboardProps) {
  // Ink would wait for a lost end mark forever, and no key would work, not even Ctrl-C. It drops its unfinished input
  // when the hooks are unmounted, and a new `key` makes React unmount them.
  const [restarts, restart] = useReducer((count: number) => count + 1, 0)
  return h(InputReader, { key: restarts, onInput, onStuck: restart })
}

function InputReader({ onInput, onStuck }: KeyboardProps & { readonly onStuck: () => void }) {
  const { stdin } = useStdin()
  const [guard] = useState(() => new PasteGuard())
  const stuckTimer = useRef<NodeJS.Timeout>(undefined)
  const isFlushQueued = useRef(false)

  /** Ink reports all keys of a read synchronously, so a microtask runs after the last of them. */
  const flushAfterRead = (): void => {
    clearTimeout(stuckTimer.current)
    if (isFlushQueued.current) return
    isFlushQueued.current = true
    queueMicrotask(() => {
      isFlushQueued.current = false
      for (const input of guard.flush()) onInput(input)
    })
  }
  useInput((text, key) => {
    guard.addKeys(keyNamesOf(text, key), key.ctrl ? '' : text)
    flushAfterRead()
  })
  usePaste(text => {
    guard.addPaste(text, performance.now())
    flushAfterRead()
  })

  // The stream emits `data` for each chunk that Ink reads from it, just before Ink parses that chunk.
  const onRead = useEffectEvent((chunk: string) => {
    guard.noteRead(chunk.length, performance.now())
    clearTimeout(stuckTimer.current)
    stuckTimer.current = setTimeout(onStuck, LOST_END_MARK_MS)
  })
  useEffect(() => {
    stdin.on('data', onRead)
    return () => {
      stdin.off('data', onRead)
      clearTimeout(stuckTimer.current)
    }
  }, [stdin])
  return null
}
