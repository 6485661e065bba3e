/** Parses text that may be anything. Returns undefined when it is absent or not JSON. */
export function tryParseJson(text: string | undefined, parse: (text: string) => unknown = JSON.parse): unknown {
  try {
    return parse(text ?? '')
  } catch {
    return undefined
  }
}
