// Rank the results of Sphinx's search for queries of several words, such as "bounded model checking".
//
// Sphinx scores a page by its best word alone, and orders equal scores by name. Every page with
// "model" in a heading then ties with the one that has the whole term. Here a page gets the mean
// score of the words, and a bonus for a heading that has them all. Among equals, a page of the
// manual comes before one of the generated catalogue. A query that is another name for one of our
// terms is replaced by that term.

if (typeof Search !== "undefined") {
  const HEADING_BONUS = 20, CATALOGUE_PENALTY = 3;
  const SYNONYMS = [
    [/\bmultipaxos\b/i, "Multi-Paxos"],
    [/\b(exactly|at.most).once( semantics)?\b|\bduplicate (requests?|commands?)\b|\bdeduplication\b/i, "sessions"],
    [/\bread.only quer(y|ies)\b/i, "reads"],
  ];
  const { performTermsSearch, performObjectSearch, _parseQuery } = Search;

  Search._parseQuery = (query) => _parseQuery(SYNONYMS.reduce((text, [other, ours]) => text.replace(other, ours), query));

  Search.performTermsSearch = (stems, excluded) => {
    const { alltitles, docnames, titleterms } = Search._index, words = [...stems], stemmer = new Stemmer();
    const bonus = new Map();
    for (const [heading, places] of Object.entries(alltitles)) {
      const own = splitQuery(heading.toLowerCase()).map((word) => stemmer.stemWord(word));
      if (!words.every((word) => own.includes(word))) continue;
      for (const [page, anchor] of places) {
        const isTitle = anchor === null, share = Math.min(1, words.length / own.length);
        bonus.set(page, Math.max(bonus.get(page) ?? 0, HEADING_BONUS + 4 * share + 3 * isTitle));
      }
    }
    return performTermsSearch(stems, excluded).map((result) => {
      const page = docnames.indexOf(result[0]);
      const inHeadings = words.filter((word) => [titleterms[word]].flat().includes(page)).length;
      const mean = Scorer.term + ((Scorer.title - Scorer.term) * inHeadings) / words.length;
      const penalty = /^(protocols|proofs)\//.test(result[0]) ? CATALOGUE_PENALTY : 0;
      result[4] = (inHeadings ? mean : result[4]) + (bonus.get(page) ?? 0) - penalty;
      return result;
    });
  };

  // The name of a class or function is one word; it should not answer a query of several.
  Search.performObjectSearch = (word, words) => (words.size > 1 ? [] : performObjectSearch(word, words));
}
