// The kinds of documents that a file can contain.

import { testnetKind } from '../../api/check/testnet.ts'
import { withWrittenRules } from '../../api/check/written.ts'
import { type Kind, type ParsedDocument, parseDocuments } from '../../api/parsing/parse.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { experimentKind } from './document.ts'
import type { ChaosExperiment } from './schema.ts'

export type Resource = Testnet | ChaosExperiment

/**
 * Parses the documents of a file, which `value.kind` tells apart. `file` is used only in messages.
 * @throws InputError with the problems of all documents.
 */
export const parseResources = (text: string, file: string, testnets = testnetKind): ParsedDocument<Resource>[] =>
  parseDocuments(text, file, [testnets as Kind<Resource>, experimentKind as Kind<Resource>].map(withWrittenRules))
