// One run of a statement: the request, and then the live updates of its result.
import { useEffect, useState } from 'preact/hooks';
import { execute } from '../api.js';
import { observe } from '../live.js';
import { forgetSchema } from './schema.js';
import { locateError } from './statement.js';

/**
 * @typedef {object} Submission
 * @property {Statement} statement with the PROFILE or EXPLAIN that a button has added
 * @property {string} source the editor's text, which is the end of the statement's
 * @property {object} args
 * @property {?number} limit the LIMIT for a SELECT that has none
 */

/**
 * @typedef {{phase: 'idle'|'running'}
 *   | {phase: 'done', submission: Submission, sent: string, envelope: object, elapsedMs: number}
 *   | {phase: 'failed', submission: Submission, error: Error, mistake: {message: string, offset?: number}}} Run
 */

async function send({ statement, args, limit }, signal) {
  const limited = statement.limitedTo(limit);
  try {
    return { sent: limited, envelope: await execute(limited, args, { signal }) };
  } catch (error) {
    if (limited === statement.text || error.code !== 'query/invalid') throw error;
    // Nothing has run yet. Without the added LIMIT, the error refers only to the text that the user has typed.
    return { sent: statement.text, envelope: await execute(statement.text, args, { signal }) };
  }
}

function failure(submission, error) {
  const { text } = submission.statement;
  const { message, offset } = locateError(error.message, text);
  const inSource = offset === undefined ? undefined : Math.max(0, offset - (text.length - submission.source.length));
  return { phase: 'failed', submission, error, mistake: { message, offset: inSource } };
}

async function perform(submission, signal) {
  const startedMs = performance.now();
  try {
    const outcome = await send(submission, signal);
    if (!submission.statement.isRepeatable) forgetSchema();
    return { phase: 'done', submission, ...outcome, elapsedMs: performance.now() - startedMs };
  } catch (error) {
    return failure(submission, error);
  }
}

/**
 * Runs each submission exactly once, also after a lost connection, because a write must not be repeated.
 *
 * @param {?Submission} submission
 * @returns {Run}
 */
export function useRun(submission, isLive) {
  const [last, setLast] = useState(null);
  useEffect(() => {
    if (!submission) return undefined;
    const controller = new AbortController();
    perform(submission, controller.signal).then((run) => controller.signal.aborted || setLast(run));
    return () => controller.abort();
  }, [submission]);

  const run = submission && last?.submission === submission ? last : { phase: submission ? 'running' : 'idle' };
  const isObserved = isLive && run.phase === 'done' && submission.statement.isPlainSelect;
  useEffect(() => {
    if (!isObserved) return undefined;
    return observe(run.sent, submission.args, {
      onResult: (envelope) => setLast({ ...run, envelope }),
      onError: (error) => error.isTransient || setLast(failure(submission, error)),
    });
  }, [submission, isObserved]);
  return { ...run, isObserved };
}
