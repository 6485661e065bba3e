// Tests of statistical significance. Each returns a one-sided p-value.

/** Returns the probability of at most `count` events of a Poisson process with this mean. */
export function poissonAtMost(count: number, mean: number): number {
  // The terms are kept as logarithms, because exp(-mean) underflows for a long run.
  let logTerm = -mean
  let sum = 0
  for (let events = 0; events <= count; events++) {
    sum += Math.exp(logTerm)
    logTerm += Math.log(mean / (events + 1))
  }
  return Math.min(1, sum)
}

/** Returns the probability of at least `count` events of a Poisson process with this mean. */
export const poissonAtLeast = (count: number, mean: number): number => 1 - poissonAtMost(Math.ceil(count) - 1, mean)

/**
 * Returns the probability that Student's t with whole degrees of freedom exceeds a value (Abramowitz and Stegun 26.7.3
 * and 26.7.4).
 */
export function studentAbove(t: number, degrees: number): number {
  const angle = Math.atan(t / Math.sqrt(degrees))
  const isOdd = degrees % 2 === 1
  let term = isOdd ? Math.cos(angle) : 1
  let sum = 0
  for (let power = degrees % 2; power <= degrees - 2; power += 2) {
    sum += term
    term *= (Math.cos(angle) ** 2 * (power + 1)) / (power + 2)
  }
  const inside = isOdd ? (2 / Math.PI) * (angle + Math.sin(angle) * sum) : Math.sin(angle) * sum
  return Math.max(0, (1 - inside) / 2)
}

export const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length

/**
 * Splits the values into batches of `size`, and returns the mean of each complete batch. If the values follow a pattern
 * with that period, such as the turns of validators, a test uses these means in place of the values.
 */
export const batchMeans = (values: readonly number[], size: number): number[] =>
  Array.from({ length: Math.floor(values.length / Math.max(1, size)) }, (_, batch) =>
    meanOf(values.slice(batch * size, (batch + 1) * size)),
  )

/**
 * Returns the p-value of Student's t-test for a ratio between two mean times. The null hypothesis is that the ratio is
 * 1. `samples` are the times from which the ratio was estimated. Pass one sample if the other mean is known exactly.
 * Two samples are assumed to have the same relative scatter. Returns 1 if there are too few times.
 */
export function ratioTest(ratio: number, ...samples: (readonly number[])[]): number {
  const degrees = samples.reduce((sum, { length }) => sum + length - 1, 0)
  if (!(ratio > 1) || degrees < 1 || samples.some(times => !(meanOf(times) > 0))) return 1
  const squares = samples.flatMap(times => {
    const mean = meanOf(times)
    return times.map(time => (time / mean - 1) ** 2)
  })
  const variance = (meanOf(squares) * squares.length) / degrees
  const error = Math.sqrt(variance * samples.reduce((sum, { length }) => sum + 1 / length, 0))
  return studentAbove(Math.log(ratio) / error, degrees)
}

/** Returns the standard error of the mean of these times, as a share of that mean. It is 0 for fewer than two times. */
export function relativeError(times: readonly number[]): number {
  const mean = meanOf(times)
  if (times.length < 2 || mean <= 0) return 0
  return Math.sqrt(meanOf(times.map(time => (time / mean - 1) ** 2)) / (times.length - 1))
}
