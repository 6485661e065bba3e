// The regular expressions of users run on every line of a log, so a slow one could stall the sidecar. They therefore
// use V8's engine without backtracking, whose time is linear in the length of the text.

/**
 * Compiles a pattern for the linear engine.
 * @throws SyntaxError for a bad pattern, and for one that this engine cannot run
 */
export function linearPattern(source: string): RegExp {
  // node:v8 is not imported at the top, because the schemas that call this are also bundled for browsers.
  process.getBuiltinModule('node:v8').setFlagsFromString('--enable-experimental-regexp-engine')
  return new RegExp(source, 'l')
}
