// Turns scrapes of /metrics into the points of the plots. The server keeps no history, so a rate is the difference between two scrapes.

const PREFIX = 'ibid_server_';
const BUCKET = 'http_request_duration_seconds_bucket';

/** The routes that run a statement. Streams and downloads last as long as their client wants, so they would distort the latency. */
const STATEMENT_ROUTE = /\/(execute|find|findbyid|count|write)$/;

/**
 * @typedef {object} Scrape
 * @property {number} time in seconds since 1970
 * @property {Object<string, number>} values by the metric's name without its prefix, summed over its labels
 * @property {Map<number, number>} buckets for each duration in seconds, ascending, how many statements took no longer
 */

/** @returns {Scrape} the metrics of one database in Prometheus's text format */
export function parseScrape(text, database, time) {
  const values = {};
  const buckets = new Map();
  for (const [, name, labelText, number] of text.matchAll(new RegExp(`^${PREFIX}(\\w+)\\{(.*)\\} (\\S+)$`, 'gm'))) {
    const labels = Object.fromEntries([...labelText.matchAll(/(\w+)="([^"]*)"/g)].map((match) => match.slice(1)));
    if (labels.database !== database) continue;
    values[name] = (values[name] ?? 0) + Number(number);
    if (name === BUCKET && STATEMENT_ROUTE.test(labels.route)) {
      const bound = labels.le === '+Inf' ? Infinity : Number(labels.le);
      buckets.set(bound, (buckets.get(bound) ?? 0) + Number(number));
    }
  }
  return { time, values, buckets };
}

/**
 * Returns a counter's increase per second between two scrapes, or null if the counter has fallen, as after a restart.
 */
export function rate(name, earlier, later) {
  const increase = later.values[name] - earlier.values[name];
  return increase >= 0 ? increase / (later.time - earlier.time) : null;
}

/**
 * Returns a quantile of the statements' latency between two scrapes, in milliseconds, interpolated within its bucket.
 * Returns null if no statement ran.
 */
export function latency(share, earlier, later) {
  const countUpTo = (bound) => later.buckets.get(bound) - (earlier.buckets.get(bound) ?? 0);
  const rank = share * countUpTo(Infinity);
  if (!(rank > 0)) return null;
  const bounds = [...later.buckets.keys()];
  const index = bounds.findIndex((bound) => countUpTo(bound) >= rank);
  const [lower, countBelow] = index === 0 ? [0, 0] : [bounds[index - 1], countUpTo(bounds[index - 1])];
  const upper = bounds[index];
  if (upper === Infinity) return 1000 * lower;
  return 1000 * (lower + ((upper - lower) * (rank - countBelow)) / (countUpTo(upper) - countBelow));
}
