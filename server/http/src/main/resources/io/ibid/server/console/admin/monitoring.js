import { useMemo } from 'preact/hooks';
import { requestText } from '../api.js';
import { formatBytes, formatCount, formatDuration, formatRounded } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { setParams } from '../router.js';
import { identity } from '../session.js';
import { Loaded, Notice, Page, Segmented, Stat } from '../ui/index.js';
import { latency, parseScrape, rate } from './metrics.js';
import { Plot } from './plot.js';

const SCRAPE_INTERVAL_MS = 2000;

/** After a longer pause between two scrapes, the plots show a gap instead of an average. */
const LONGEST_STEP_SECONDS = 30;

const SPANS = [
  { id: '1m', label: '1 min', seconds: 60 },
  { id: '10m', label: '10 min', seconds: 600 },
  { id: '1h', label: '1 hour', seconds: 3600 },
];

const rateOf = (label, name) => ({ label, value: (earlier, later) => earlier && rate(name, earlier, later) });
const latencyOf = (label, share) => ({ label, value: (earlier, later) => earlier && latency(share, earlier, later) });
const gaugeOf = (label, name) => ({ label, value: (_earlier, later) => later.values[name] });

const CHARTS = [
  {
    title: 'Throughput',
    description: 'Per second',
    format: formatRounded,
    series: [rateOf('Statements', 'statements_total'), rateOf('Commits', 'commits_total'), rateOf('Failed', 'statements_failed_total')],
  },
  {
    title: 'Latency',
    description: 'Of statements over HTTP',
    format: formatDuration,
    series: [latencyOf('Median', 0.5), latencyOf('99th percentile', 0.99)],
  },
  { title: 'Devices', description: 'With a sync session', format: formatCount, isWhole: true, series: [gaugeOf('Connected', 'sync_sessions')] },
  {
    title: 'Lag',
    description: 'Of the slowest device',
    format: formatCount,
    isWhole: true,
    series: [gaugeOf('Commits behind', 'sync_lag_commits')],
  },
  {
    title: 'Synced documents',
    description: 'Per second',
    format: formatRounded,
    series: [rateOf('Sent', 'sync_sent_documents_total'), rateOf('Received', 'sync_received_documents_total')],
  },
  {
    title: 'Sync traffic',
    description: 'Per second',
    format: formatBytes,
    series: [rateOf('Sent', 'sync_sent_bytes_total'), rateOf('Received', 'sync_received_bytes_total')],
  },
];

/**
 * The latest scrape, and the points of the longest span. A point has a `time`, and for each chart the `values` of its
 * series. The history outlives the page, so a visit to another view only leaves a gap.
 */
let history = { latest: null, points: [] };

function withScrape({ latest, points }, scrape) {
  const earlier = latest && scrape.time - latest.time <= LONGEST_STEP_SECONDS ? latest : null;
  const point = (time, valueOf) => ({ time, values: CHARTS.map(({ series }) => series.map(valueOf)) });
  const gap = latest && !earlier ? [point(latest.time + 1, () => null)] : [];
  const kept = points.filter(({ time }) => time >= scrape.time - SPANS.at(-1).seconds && time < scrape.time);
  return { latest: scrape, points: [...kept, ...gap, point(scrape.time, ({ value }) => value(earlier, scrape))] };
}

async function extendHistory(signal) {
  // In a cluster, only a path that names the database reaches its leader, which measures it.
  const { database, isDatabaseInPath } = identity();
  const text = await requestText(isDatabaseInPath ? 'metrics' : `${database}/metrics`, { signal });
  history = withScrape(history, parseScrape(text, database, Date.now() / 1000));
  return history;
}

function Dashboard({ latest: { values }, points, seconds }) {
  const columns = useMemo(() => {
    const times = points.map(({ time }) => time);
    return CHARTS.map(({ series }, chart) => [times, ...series.map((_, line) => points.map((point) => point.values[chart][line]))]);
  }, [points]);
  return html`
    ${values.read_only > 0 &&
    html`<${Notice} tone="danger" title="This database is read-only">Its storage has failed, for example on a full disk. Writes resume when space is freed.<//>`}
    <div class="stats">
      <${Stat} label="Connected devices" value=${formatCount(values.sync_sessions)} detail="${formatCount(values.sync_unacknowledged_documents)} changes in flight" />
      <${Stat} label="Statements run" value=${formatCount(values.statements_total)} detail="${formatCount(values.statements_failed_total)} failed" />
      <${Stat} label="Disk used" value=${formatBytes(values.disk_used_bytes)} detail="${formatBytes(values.disk_free_bytes)} free" />
      <${Stat} label="Attachments" value=${formatCount(values.attachments)} detail="${formatBytes(values.attachments_bytes)}${values.attachments_missing > 0 ? `, ${formatCount(values.attachments_missing)} missing` : ''}" />
    </div>
    <div class="admin-plots">${CHARTS.map((chart, index) => html`<${Plot} chart=${chart} columns=${columns[index]} seconds=${seconds} />`)}</div>
  `;
}

export function Monitoring({ params }) {
  const span = SPANS.find(({ id }) => id === params.span) ?? SPANS[0];
  const resource = useLoad(extendHistory, [], { everyMs: SCRAPE_INTERVAL_MS });
  return html`
    <${Page}
      wide
      title="Monitoring"
      description="Recorded while this page is open. For a longer history, let Prometheus scrape /metrics."
      actions=${html`<${Segmented} label="Time span" items=${SPANS} value=${span.id} onChange=${(id) => setParams({ span: id })} />`}
    >
      <${Loaded} resource=${resource}>${(loaded) => html`<${Dashboard} ...${loaded} seconds=${span.seconds} />`}<//>
    <//>
  `;
}
