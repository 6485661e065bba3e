// Prints progress during long steps. tools/setup.mjs uses this file before any dependency is installed.

/**
 * The README promises a line at least every ten seconds. The margin allows for a busy machine that delays the timer.
 */
const EVERY_MS = 8_000

/** Prints what the process is doing every few seconds, until it exits. */
export function printProgress(describe: () => string): void {
  const print = () => console.error(`… ${describe()} (${Math.round(process.uptime())} s)`)
  setInterval(print, EVERY_MS).unref()
}
