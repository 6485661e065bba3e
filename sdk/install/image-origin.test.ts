import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { imageOrigin } from './image-origin.ts'

test('chooses the first architecture of a mixed cluster that has images', () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-release-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const name of ['node', 'operator', 'agent']) writeFileSync(join(folder, `trellis-${name}-1-linux-arm64.tar`), '')
  const chosen = (...architectures: string[]) => imageOrigin({ version: '1', architectures, folder })
  expect(chosen('amd64', 'arm64').architecture).toBe('arm64')
  expect(() => chosen('amd64')).toThrow('trellis-node-1-linux-amd64.tar does not exist')
})
