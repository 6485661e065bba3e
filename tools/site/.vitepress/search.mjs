// The search runs in the browser. VitePress sends these functions there as text, so each must refer to nothing outside itself.

/** Returns the terms under which a word of a page or of a question is indexed: its stem, and those of its parts in camel case. */
function termsOf(word) {
  const ignored =
    /^(a|an|and|are|as|at|be|by|can|could|did|do|does|for|from|get|has|have|how|i|if|in|is|it|its|me|my|of|on|or|s|should|that|the|this|to|use|was|what|when|where|which|why|with|you|your)$/
  const synonyms = new Map(
    Object.entries({
      aarch64: 'arm64',
      argocd: 'argo',
      failure: 'fail',
      installation: 'install',
      k8s: 'kubernetes',
      mac: 'macos',
      tendermint: 'cometbft',
    }),
  )
  const stem = term => (term.length > 3 ? term.replace(/([^s])s$/, '$1').replace(/(?<=\w{3})(ing|ed|e)$/, '') : term)
  const parts = word.split(/(?<=[a-z])(?=[A-Z][a-z])/)
  return [...new Set([word, ...parts].map(part => part.toLowerCase()))]
    .filter(term => term !== '' && !ignored.test(term))
    .map(term => stem(synonyms.get(term.replace(/s$/, '')) ?? synonyms.get(term) ?? term))
}

/** Returns the weight of a section by the address of its page. A newcomer needs a guide before a list of fields. */
function weightOf(address, _term, { titles }) {
  const weights = [
    [/^\/(start|guides|reference\/faults)\//, 1],
    [/^\/(how-it-works\/|reference\/cli)/, 0.7],
    [/^\/(adr\/|benchmarks|architecture|reference\/(metrics|status|benchmark-results))/, 0.25],
  ]
  const ofPage = weights.find(([pattern]) => pattern.test(address))?.[1] ?? 0.4
  // The first section of a page is the place to begin.
  return ofPage * (titles.length === 0 ? 1.6 : 1)
}

export const search = {
  provider: 'local',
  options: {
    detailedView: true,
    // The ADRs and the files of the repository are for those who change Trellis, so the search leaves them out.
    _render: (text, env, md) =>
      /^(adr\/\d|repository\/)/.test(env.relativePath)
        ? ''
        : // VitePress removes tags without leaving a space, which would join the words of two cells.
          md.render(text, env).replace(/<\/(td|th|li|p)>|<br>/g, ' $&'),
    miniSearch: {
      options: { tokenize: text => text.split(/[^\p{L}\p{N}]+/u), processTerm: termsOf },
      searchOptions: {
        boost: { title: 3, titles: 1, text: 1 },
        boostDocument: weightOf,
        // Someone who searches for `blockInterval` hardly means "block", so the parts of a longer term count little.
        boostTerm: (term, _index, terms) => (terms.some(other => other !== term && other.includes(term)) ? 0.1 : 1),
        prefix: (_term, index, terms) => index === terms.length - 1,
        fuzzy: term => (term.length > 5 ? 0.2 : false),
        weights: { fuzzy: 0.1, prefix: 0.3 },
      },
    },
  },
}
