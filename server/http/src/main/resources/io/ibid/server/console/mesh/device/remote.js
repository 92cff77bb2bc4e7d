import { execute, request } from '../../api.js';

/** Returns why no statement can run on this node from here, or undefined if one can. */
export function whyUnreachable(node) {
  if (node.status === 'offline') return 'This device is offline, so it cannot be asked now.';
  if (node.role === 'server' && node.status !== 'self') return 'A server answers no remote queries. Open its own console instead.';
  return undefined;
}

/**
 * Runs a statement on a node: directly on the one that serves the console, and as a remote query on any other.
 *
 * @returns {Promise<{items: object[], warnings: object[]}>}
 */
export async function runOn(node, statement, signal) {
  if (node.status === 'self') return execute(statement, {}, { signal });
  const body = { statement: `SYNC CONTEXT (PEERS WHERE peerKeyString = :peerKey)\n${statement}`, args: { peerKey: node.peerKey } };
  const [answer] = (await request('api/v5/sync/remote_execute', { body, signal, isRead: true })).result;
  if (!answer) throw new Error(`${node.name} cannot be reached by a remote query now.`);
  if (answer.error.code) throw new Error(answer.error.description, { cause: answer.error.code });
  return answer;
}
