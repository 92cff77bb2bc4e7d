import { Ditto, DittoConfig, init } from '/sdk/index.js';

const BATCH_SIZE = 1000;
const MATCHES = 'SELECT _id, name FROM entries WHERE MATCH([name, description], PLAIN_QUERY(:typed))';
const RANKED = `${MATCHES} ORDER BY RANK([name, description], PLAIN_QUERY(:typed), [2, 1]) DESC, _id`;

/** Stores and indexes the entries. Returns each keystroke with its results, and its time in each round. */
export async function measure() {
  const { rounds, limit, texts, entries } = await (await fetch('/plan.json')).json();
  await init();
  const { store } = await Ditto.open(new DittoConfig('bench', { mode: 'smallPeersOnly' }));
  for (let from = 0; from < entries.length; from += BATCH_SIZE) {
    await store.execute('INSERT INTO entries DOCUMENTS (:batch)', { batch: entries.slice(from, from + BATCH_SIZE) });
  }
  await store.execute('CREATE FULLTEXT INDEX by_words ON entries (name, description)');
  const keystrokes = [false, true].flatMap((isRanked) => texts.map((typed) => ({ typed, isRanked, micros: [] })));
  for (let round = 0; round < rounds; round++) {
    for (const keystroke of keystrokes) {
      const { typed, isRanked, micros } = keystroke;
      const startMs = performance.now();
      const { items } = await store.execute(`${isRanked ? RANKED : MATCHES} LIMIT ${limit}`, { typed });
      keystroke.hits = items.map((item) => item.value);
      micros.push(Math.round((performance.now() - startMs) * 1000));
    }
  }
  return keystrokes;
}
