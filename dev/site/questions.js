// Zensical's search worker demands every word of a query. main.py appends this file to that worker, so that a question or a pasted error finds its section.
(() => {
  const LOAD_INDEX = 0;
  const QUERY = 2;
  /** Up to this many words are a name or keywords, which stay as they were typed if a section has them all. */
  const KEYWORDS_MAX = 2;
  const CHOSEN_WORDS_MAX = 5;
  const TITLE_WEIGHT = 3;
  const STOP_WORDS = new Set(
    'a an and are be can do does for from how i in is it me my of on or should the this to what when where why with'.split(
      ' ',
    ),
  );

  let sections = [];
  let separator;

  const wordsOf = (text) => text.toLowerCase().split(separator).filter(Boolean);
  /** The worker matches prefixes, so `sav` finds both "save" and "saving". */
  const stemOf = (word) => word.replace(/\W+$/, '').replace(/(?<=\w{3})(ing|ed|es|e|s)$/, '');
  const has = (words, stem) => words.includes(` ${stem}`);

  function load({ config, items }) {
    separator = new RegExp(config.separator, 'u');
    const indexed = (html) => ` ${wordsOf(html.replace(/<[^>]*>/g, ' ')).join(' ')}`;
    sections = items.map(({ title, text }) => ({
      errorCode: title.match(/^The error code (\S+\/\S+)$/)?.[1],
      title: indexed(title),
      all: indexed(`${title} ${text}`),
    }));
  }

  /** Returns the words of the section that matches best. Rare words, titles and short sections count more. */
  function chooseWords(stems) {
    const rarity = (stem) => Math.log(sections.length / (1 + sections.filter(({ all }) => has(all, stem)).length));
    const weighted = stems.map((stem) => ({ stem, weight: rarity(stem) })).sort((a, b) => b.weight - a.weight);
    let best = { score: 0, found: [] };
    for (const { title, all } of sections) {
      const found = weighted.filter(({ stem }) => has(all, stem));
      const sum = found.reduce((total, { stem, weight }) => total + weight * (has(title, stem) ? TITLE_WEIGHT : 1), 0);
      const score = sum / Math.log(200 + all.length);
      best = score > best.score ? { score, found } : best;
    }
    const chosen = best.found.slice(0, CHOSEN_WORDS_MAX).map(({ stem }) => stem);
    return stems.filter((stem) => chosen.includes(stem));
  }

  function rewrite(input) {
    const pastedCode = sections.find(({ errorCode }) => errorCode && input.split(/[^\w/-]+/).includes(errorCode));
    if (pastedCode) {
      return pastedCode.errorCode;
    }
    const typed = wordsOf(input);
    if (typed.length <= KEYWORDS_MAX && sections.some(({ all }) => typed.every((word) => has(all, word)))) {
      return input;
    }
    const stems = new Set(typed.filter((word) => !STOP_WORDS.has(word)).map(stemOf));
    return chooseWords([...stems].filter(Boolean)).join(' ') || input;
  }

  const search = self.onmessage;
  self.onmessage = (event) => {
    const { type, data } = event.data;
    if (type === LOAD_INDEX) {
      load(data);
    } else if (type === QUERY && typeof data.input === 'string') {
      data.input = rewrite(data.input);
    }
    search(event);
  };
})();
