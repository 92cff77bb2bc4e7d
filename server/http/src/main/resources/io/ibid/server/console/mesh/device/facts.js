// What is known about one device, from three sources:
//
//   observed   what this process has verified or noticed in its sessions with the device; polled
//   answered   what the device says when it is asked; asked once and on request, because every remote query enters the audit log
//   reported   the document that the device keeps in __small_peer_info at a server, which remains while it is offline
//
// A device samples its disk and its errors only now and then, so these figures carry the time of their sample.
//
// A device may write anything into its answers and reports, so their shapes are checked here.
import { execute } from '../../api.js';
import { formatAge } from '../../format.js';
import { useLoad } from '../../hooks.js';
import { stringify, typeOf } from '../../json.js';
import { can, identity } from '../../session.js';
import { runOn, whyUnreachable } from './remote.js';

const POLL_MS = 2000;
const MOST_DEGRADATIONS = 200;
const HELD_BACK = `SELECT * FROM system:undelivered WHERE reason != 'waiting' OR state = 'hidden' LIMIT ${MOST_DEGRADATIONS}`;

/** The parts of a database's folder: their title, their key in system:system_info, and their name in a report. */
const FOLDERS = [
  ['Documents', 'fs_usage_store', 'ditto_store'],
  ['Large attachments', 'fs_usage_attachment', 'ditto_attachments'],
  ['Sync state', 'fs_usage_replication', 'ditto_replication'],
];

export const asList = (value) => (Array.isArray(value) ? value : []);
export const asObject = (value) => (typeOf(value) === 'object' ? value : {});
export const asText = (value) => (typeof value === 'string' ? value : value === null ? '' : (stringify(value) ?? ''));
const asNumber = (value) => (typeOf(value) === 'number' ? Number(value) : undefined);

async function observe(node, signal) {
  const rows = async (statement) => (await execute(statement, { peer: node.peerKey }, { signal })).items;
  const [report] = identity().mayDiagnose ? await rows('SELECT * FROM __small_peer_info WHERE _id = :peer') : [];
  const [access] = await rows('SELECT * FROM system:peer_access WHERE _id = :peer');
  const degradations = await rows(`SELECT * FROM system:sync_degradations WHERE peerKey = :peer LIMIT ${MOST_DEGRADATIONS}`);
  const findings = await rows('SELECT * FROM system:sync_diagnosis WHERE peer = :peer');
  return { report, access, degradations, findings };
}

/**
 * Treats a denied query as an empty result. A device lists its undelivered work only to a server, since a sync scope
 * may withhold it from peers.
 */
function noneIfDenied(error) {
  if (error.cause === 'query/permission-denied') return [];
  throw error;
}

/** Queries a device for its state. The queries run one after the other, since a server runs only a few at a time. */
async function ask(node, signal) {
  const rows = async (statement) => (await runOn(node, statement, signal)).items.map(asObject);
  const at = Date.now();
  const sample = await rows('SELECT * FROM system:system_info');
  const info = new Map(sample.map(({ key, value }) => [asText(key), value]));
  const degradations = await rows(`SELECT * FROM system:sync_degradations LIMIT ${MOST_DEGRADATIONS}`);
  const findings = await rows('SELECT * FROM system:sync_diagnosis');
  const access = await rows('SELECT * FROM system:peer_access WHERE is_local');
  const undelivered = await rows(HELD_BACK).catch(noneIfDenied);
  const sizes = await rows('SELECT * FROM system:collection_sizes');
  return { info, sampledAt: asText(sample[0]?.timestamp), sizes, degradations, undelivered, findings, access: access[0], at };
}

/** Returns the document counts by collection, without the device's own report, which is not the app's data. */
const asCounts = (entries) => entries.filter(([name]) => name !== '__small_peer_info').map(([name, count]) => [asText(name), asNumber(count) ?? 0]);

/**
 * Extracts the figures from a device's response. `sampledAt` is empty if the time is unknown, and undefined for counts
 * that are as fresh as the response.
 */
function figuresOfAnswer({ info, sampledAt, sizes }) {
  return {
    disk: {
      sampledAt,
      used: asNumber(info.get('fs_usage_total')),
      free: asNumber(info.get('fs_device_available')),
      capacity: asNumber(info.get('fs_device_total')),
      folders: FOLDERS.map(([title, key]) => [title, asNumber(info.get(key)) ?? 0]),
    },
    collections: { counts: asCounts(sizes.map(({ _id, documents }) => [_id, documents])) },
    errors: info.has('recent_errors') ? { sampledAt, rows: asList(info.get('recent_errors')).map(asObject) } : undefined,
  };
}

function figuresOfReport(report) {
  const usage = asObject(report.device_disk_usage);
  const sampledAt = asText(report.sampled_at);
  return {
    disk: {
      sampledAt,
      used: asNumber(usage.ditto_total),
      free: asNumber(usage.device_available),
      capacity: asNumber(usage.device_total),
      folders: FOLDERS.map(([title, , name]) => [title, asNumber(usage[name]) ?? 0]),
    },
    collections: { sampledAt, counts: asCounts(Object.entries(asObject(report.store?.collection_num_docs))) },
    errors: { sampledAt, rows: asList(report.recent_errors).map(asObject) },
  };
}

/**
 * Returns a caption such as `Sampled 5 minutes ago`, or undefined for figures that are as fresh as the rest of the
 * page.
 */
export function describeSample(figures) {
  if (figures?.sampledAt === undefined) return undefined;
  return figures.sampledAt ? `Sampled ${formatAge(figures.sampledAt)}` : 'Sampled at an unknown time';
}

/** Merges the facts of the three sources. A field that no source knows is undefined. */
function combine(node, mesh, observed, answered) {
  const { report } = observed;
  const access = observed.access ?? answered?.access;
  const reportedSubscriptions = report && asList(report.local_subscriptions).map((query) => ({ query }));
  const withObserver = (rows, peerKey) => (rows ?? []).map((row) => ({ ...row, observer: peerKey }));
  // Both ends of a link report its problems, so a finding may appear twice.
  const isObservedToo = ({ peer, cause }) => peer === mesh.self && observed.findings.some((finding) => finding.cause === cause);
  return {
    report,
    answeredAt: answered?.at,
    expiresAt: access?.expires_at,
    permissions: access?.permissions ?? report?.permissions,
    subscriptions: access ? asList(access.subscriptions).map(asObject) : reportedSubscriptions,
    ...(answered ? figuresOfAnswer(answered) : report && figuresOfReport(report)),
    findings: [...withObserver(observed.findings, mesh.self), ...withObserver(answered?.findings.filter((row) => !isObservedToo(row)), node.peerKey)],
    undelivered: answered?.undelivered ?? [],
    reportedWork: asList(report?.undelivered).map(asObject),
    degradations: [
      ...withObserver(observed.degradations, mesh.self),
      ...withObserver(answered?.degradations.filter((row) => row.peerKey !== mesh.self), node.peerKey),
    ],
  };
}

/**
 * @returns {{facts: Resource, answer: ?Resource}} `answer` is the state of asking the device, and null if it is not asked
 */
export function useFacts(mesh, node) {
  const isSelf = node.status === 'self';
  const isAsked = isSelf || (!whyUnreachable(node) && can('admin'));
  const observed = useLoad((signal) => observe(node, signal), [], { everyMs: POLL_MS });
  const answer = useLoad(async (signal) => (isAsked ? ask(node, signal) : null), [isAsked], { everyMs: isSelf ? POLL_MS : undefined });
  return { facts: { ...observed, data: observed.data && combine(node, mesh, observed.data, answer.data) }, answer: isAsked ? answer : null };
}
