/**
 * Reads the body of an HTTP response or request as UTF-8.
 * @throws the error of `tooLong` if the body has more than `maxBytes`
 */
export async function boundedText(
  response: { readonly body: AsyncIterable<Uint8Array> | null },
  maxBytes: number,
  tooLong = (): Error => new Error(`its answer is longer than ${maxBytes} bytes`),
): Promise<string> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of response.body ?? []) {
    size += chunk.byteLength
    if (size > maxBytes) throw tooLong()
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}
