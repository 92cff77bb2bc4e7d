// The console's only way to the server: the public HTTP API. Paths are relative to the page, so they follow a database's prefix and a proxy's.
import { parse, stringify } from './json.js';
import { createStore } from './store.js';

/** The key that requests present; null when nobody is signed in. */
export const apiKey = createStore(null);

/** Becomes false when a request fails to reach the server, and true when one reaches it again. */
export const isConnected = createStore(true);

/** The latest error with which the server rejected the key. That also happens to a valid key whose role is too low. */
export const keyRejection = createStore(null);

const DISCONNECTED = 'console/disconnected';
const REPEATED = 'http/repeated-request';
const OUTCOME_UNKNOWN = 'cluster/outcome-unknown';

const LIMIT_RETRIES = 3;
const LONGEST_LIMIT_WAIT_SECONDS = 5;

export class ApiError extends Error {
  /**
   * @param {number} status 0 if there was no response, or if the error ended an event stream
   * @param {string} code such as `query/invalid`
   */
  constructor(status, code, description) {
    super(description);
    this.status = status;
    this.code = code;
  }

  get isDisconnected() {
    return this.code === DISCONNECTED;
  }

  get isForbidden() {
    return this.status === 401 || this.status === 403;
  }

  /** Whether the connection broke or a cluster lost its leader, so that a write may or may not have happened. */
  get isOutcomeUnknown() {
    return this.isDisconnected || this.code === REPEATED || this.code === OUTCOME_UNKNOWN;
  }

  /** Whether a statement has exceeded a limit of memory or of the response, so that one with fewer rows may succeed. */
  get isTooLarge() {
    return this.body?.error?.tooLarge === true;
  }

  /** Whether the same request may succeed later. */
  get isTransient() {
    return this.isDisconnected || this.status === 429 || this.status === 503;
  }
}

function disconnected() {
  isConnected.set(false);
  return new ApiError(0, DISCONNECTED, 'The server cannot be reached.');
}

/** Awaits a step of `fetch`, which reports a network failure as a TypeError. */
async function overNetwork(step, signal) {
  try {
    return await step;
  } catch (error) {
    signal?.throwIfAborted();
    throw error instanceof TypeError ? disconnected() : error;
  }
}

async function errorOf(response) {
  const isJson = response.headers.get('Content-Type')?.includes('json');
  if (!isJson && [502, 503].includes(response.status)) return disconnected(); // a proxy cannot reach the server
  isConnected.set(true);
  const body = isJson ? parse(await overNetwork(response.text())) : {};
  if (body.error?.code === REPEATED) return new ApiError(response.status, REPEATED, 'The connection broke before the server had responded.');
  const description = body.error?.description ?? body.message ?? `The server responded with status ${response.status}.`;
  const error = new ApiError(response.status, body.error?.code ?? 'http/error', description);
  if (error.code === 'authentication/failed-to-authenticate') keyRejection.set(error);
  return Object.assign(error, { body });
}

/** A browser resends a request by itself when a reused connection breaks. This header makes the server reject the second copy. */
const newRequestId = () => ({ 'X-Ibid-Request-Id': crypto.getRandomValues(new BigUint64Array(2)).join('-') });

/**
 * Fetches a path, and retries if a rate limit rejects the request with a short Retry-After. A rejected request has had
 * no effect.
 */
async function fetchWithinLimit(path, options, retries = LIMIT_RETRIES) {
  const response = await overNetwork(fetch(path, options));
  const waitSeconds = Number(response.headers.get('Retry-After') ?? Infinity);
  if (response.status !== 429 || retries === 0 || !(waitSeconds <= LONGEST_LIMIT_WAIT_SECONDS)) return response;
  await response.body.cancel();
  await new Promise((resolve) => setTimeout(resolve, (waitSeconds + Math.random()) * 1000));
  return fetchWithinLimit(path, options, retries - 1);
}

/**
 * Sends a request and returns the successful `Response`.
 *
 * @param {string} path without a leading slash, such as `api/v5/keys`
 * @param {{method?: string, body?: *, headers?: object, signal?: AbortSignal, isRead?: boolean}} options a Blob or FormData is sent as it is,
 *   any other body as JSON. Without `isRead`, the server runs the request at most once
 * @throws {ApiError}
 */
export async function send(path, { body, method = body === undefined ? 'GET' : 'POST', headers, signal, isRead = method === 'GET' } = {}) {
  const isJson = body !== undefined && !(body instanceof Blob || body instanceof FormData);
  const response = await fetchWithinLimit(path, {
    method,
    signal,
    cache: 'no-store',
    body: isJson ? stringify(body) : body,
    headers: { Authorization: `Bearer ${apiKey.get()}`, ...(isJson && { 'Content-Type': 'application/json' }), ...(!isRead && newRequestId()), ...headers },
  });
  if (!response.ok) throw await errorOf(response);
  isConnected.set(true);
  return response;
}

/** Like `send`, but returns the body as text. */
export async function requestText(path, options) {
  return overNetwork((await send(path, options)).text());
}

/** Like `send`, but returns the body as a Blob. The further option `onProgress` is called with the number of bytes received so far. */
export async function requestBlob(path, { onProgress, ...options } = {}) {
  const { body, headers } = await send(path, options);
  let received = 0;
  const counter = new TransformStream({
    transform(chunk, controller) {
      received += chunk.length;
      onProgress?.(received);
      controller.enqueue(chunk);
    },
  });
  return overNetwork(new Response(body.pipeThrough(counter), { headers }).blob(), options.signal);
}

/** Like `send`, but returns the parsed JSON body. */
export async function request(path, options) {
  return parse(await requestText(path, options));
}

/** Runs a statement, and returns the envelope with `items`, `mutatedDocumentIds`, `warnings` and `transactionId`. */
export function execute(statement, args = {}, { signal } = {}) {
  return request('api/v5/store/execute', { body: { statement, args }, signal, isRead: /^\s*(SELECT|SHOW)\b/i.test(statement) });
}

/** Yields the parsed `data` of each server-sent event of a response. */
export async function* events(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let unfinished = '';
  for (;;) {
    const { done, value } = await overNetwork(reader.read());
    if (done) return;
    const lines = value.split('\n');
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop();
    for (const line of lines) {
      if (line.startsWith('data:')) yield parse(line.slice('data:'.length));
    }
  }
}

/** Offers a Blob to the user as a file. */
export function saveFile(blob, name) {
  const url = URL.createObjectURL(new Blob([blob], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
