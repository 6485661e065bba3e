// Resource versions are opaque, except that two of the same resource can be compared when both are decimal numbers
// (KEP-5504, Kubernetes 1.35). They may exceed 2^53, so they are compared as text.

const DECIMAL = /^[1-9][0-9]*$/

/** Returns true if `a` was certainly written before `b`, and false if it was not or that is not known. */
export function isOlderVersion(a: string, b: string): boolean {
  if (!DECIMAL.test(a) || !DECIMAL.test(b)) return false
  return a.length === b.length ? a < b : a.length < b.length
}
