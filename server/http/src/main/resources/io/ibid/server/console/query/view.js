// #/query?q=STATEMENT&args=JSON&live=1. A link only fills the editor, so that opening one changes nothing; a live SELECT runs at once.
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { html } from '../html.js';
import { isEqual } from '../json.js';
import { setParams } from '../router.js';
import { can, identity } from '../session.js';
import { Button, confirm, Select, SplitView, Switch, Workspace } from '../ui/index.js';
import { Arguments, parseArguments } from './arguments.js';
import { Editor } from './editor.js';
import { History, remember } from './history.js';
import { Outcome } from './outcome.js';
import { useRun } from './run.js';
import { Statement } from './statement.js';

const LIMITS = [
  { value: '100', label: 'Limit 100' },
  { value: '1000', label: 'Limit 1,000' },
  { value: 'none', label: 'No limit' },
];

/** The longest statement that is kept in the address, because browsers reject very long addresses. */
const LONGEST_IN_ADDRESS = 8000;
const TYPING_PAUSE_MS = 250;

/**
 * Returns the editor's `{text, args}` and its setter. The address follows the typed text, so a reload or a visit to
 * another view loses nothing. An address that comes from elsewhere, as by the back button, replaces the draft.
 */
function useDraft({ q = '', args = '' }) {
  const addressed = { text: q, args };
  const [draft, setDraft] = useState(addressed);
  const written = useRef(addressed);
  useEffect(() => {
    if (isEqual(addressed, written.current)) return;
    written.current = addressed;
    setDraft(addressed);
  }, [q, args]);
  useEffect(() => {
    const timer = setTimeout(() => {
      written.current = draft.text.length + draft.args.length <= LONGEST_IN_ADDRESS ? draft : { text: '', args: '' };
      setParams({ q: written.current.text, args: written.current.args });
    }, TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [draft]);
  return [draft, setDraft];
}

/**
 * Adds PROFILE to a SELECT, so that it is run and measured. Any other statement gets EXPLAIN, since PROFILE would
 * write.
 */
function withPlan(statement) {
  return statement.prefix ? statement : new Statement(`${statement.verb === 'SELECT' ? 'PROFILE' : 'EXPLAIN'} ${statement.text}`);
}

async function isConfirmed({ harm, verb }) {
  const wayBack = identity().hasArchive && ['UPDATE', 'DELETE'].includes(verb) ? 'Only an administrator can undo that.' : 'That cannot be undone.';
  return !harm || !can('write') || confirm({ title: 'Run this statement?', message: `It ${harm}. ${wayBack}`, action: 'Run it' });
}

export function QueryView({ route: { params } }) {
  const [{ text, args: argsText }, setDraft] = useDraft(params);
  const edit = (changes) => setDraft((draft) => ({ ...draft, ...changes }));
  const [limit, setLimit] = useState('1000');
  const [submission, setSubmission] = useState(null);
  const isLive = params.live === '1';
  const run = useRun(submission, isLive);
  const typed = useMemo(() => new Statement(text), [text]);
  const { args } = parseArguments(argsText);
  const canRun = !typed.isEmpty && args !== undefined;
  const isWriting = run.phase === 'running' && !submission.statement.isRepeatable;

  async function submit(statement) {
    if (!canRun || isWriting || !(await isConfirmed(statement))) return;
    setSubmission({ statement, source: text, args, limit: limit === 'none' ? null : Number(limit) });
    remember(text, argsText);
  }

  function onKeyDown(event) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) submit(typed);
  }

  useEffect(() => {
    if (isLive && typed.isPlainSelect && submission?.statement.text !== text) submit(typed);
  }, [isLive]);

  const toolbar = html`
    <span class="grow" />
    <${Switch} label="Live" title="Keep the result of a SELECT up to date" value=${isLive} onChange=${(on) => setParams({ live: on ? '1' : null })} />
    <${Select} class="wide-only" label="Most rows of a SELECT without LIMIT" hideLabel options=${LIMITS} value=${limit} onChange=${setLimit} />
    <${Button} disabled=${!canRun} onClick=${() => submit(withPlan(typed))}>Show plan<//>
    <${Button} kind="primary" icon="play" disabled=${!canRun} busy=${isWriting} onClick=${() => submit(typed)}>Run<//>
  `;
  const isMistakeInEditor = run.phase === 'failed' && run.mistake.offset !== undefined && submission.source === text;
  return html`
    <${SplitView} label="History" side=${html`<${History} onChoose=${(entry) => setDraft({ text: entry.text, args: entry.args })} />`}>
      <${Workspace} title="Query" toolbar=${toolbar}>
        <div class="query-input" onKeyDown=${onKeyDown}>
          <${Editor} value=${text} onChange=${(next) => edit({ text: next })} mistake=${isMistakeInEditor ? run.mistake : undefined} />
          <${Arguments} value=${argsText} parameters=${typed.parameters} onChange=${(next) => edit({ args: next })} />
        </div>
        <${Outcome} run=${run} onRunAgain=${() => setSubmission({ ...submission })} />
      <//>
    <//>
  `;
}
