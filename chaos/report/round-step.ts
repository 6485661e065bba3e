/** Returns the smallest of ... 0.5, 1, 2, 5, 10, 20 ... that is at least `rough`, which must be positive. */
export function roundStep(rough: number): number {
  const magnitude = 10 ** Math.floor(Math.log10(rough))
  for (const factor of [1, 2, 5]) if (factor * magnitude >= rough) return factor * magnitude
  return 10 * magnitude
}
