// Limits how many runs of a suite or a search execute at a time. It lowers the limit after a run that found its machine
// overloaded, and raises it again after several runs that did not.

/**
 * After this many runs without an overload, one more run at a time is tried, because another program may have caused
 * the overload.
 */
const CALM_RUNS = 12

export class OverloadLimit {
  /** At most this many runs may execute at a time. */
  jobs = Number.POSITIVE_INFINITY
  #loweredAtMs = 0
  #calmRuns = 0

  /** Notes the end of a run. `jobs` is how many runs were allowed at a time. */
  noteRun(
    run: { readonly fromMs: number; readonly toMs: number; readonly wasOverloaded: boolean },
    jobs: number,
  ): void {
    // Runs that were overloaded together count once.
    if (run.wasOverloaded && run.fromMs >= this.#loweredAtMs) {
      this.jobs = Math.max(1, jobs - 1)
      this.#loweredAtMs = run.toMs
    }
    this.#calmRuns = run.wasOverloaded ? 0 : this.#calmRuns + 1
    if (this.#calmRuns > 0 && this.#calmRuns % CALM_RUNS === 0) this.jobs++
  }
}
