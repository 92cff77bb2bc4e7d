// #/query?q=STATEMENT&args=JSON&live=1. A link only fills the editor, so that opening one changes nothing; a live SELECT runs at once.
import { useEffect, useMemo, useState } from 'preact/hooks';
import { html } from '../html.js';
import { setParams } from '../router.js';
import { can } from '../session.js';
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

/** Browsers refuse very long addresses. */
const LONGEST_IN_ADDRESS = 8000;

/** A SELECT is run and measured. Any other statement is only explained, since PROFILE would write. */
function withPlan(statement) {
  return statement.prefix ? statement : new Statement(`${statement.verb === 'SELECT' ? 'PROFILE' : 'EXPLAIN'} ${statement.text}`);
}

async function isConfirmed({ harm }) {
  return !harm || !can('write') || confirm({ title: 'Run this statement?', message: `It ${harm}. That cannot be undone.`, action: 'Run it' });
}

export default function QueryView({ route: { params } }) {
  const [text, setText] = useState(params.q ?? '');
  const [argsText, setArgsText] = useState(params.args ?? '');
  const [limit, setLimit] = useState('1000');
  const [submission, setSubmission] = useState(null);
  const isLive = params.live === '1';
  const run = useRun(submission, isLive);
  const typed = useMemo(() => new Statement(text), [text]);
  const { args } = parseArguments(argsText);
  const canRun = !typed.isEmpty && args !== undefined;
  const isWriting = run.phase === 'running' && !submission.statement.isRepeatable;

  function fill(entry) {
    setText(entry.text);
    setArgsText(entry.args);
  }

  async function submit(statement) {
    if (!canRun || isWriting || !(await isConfirmed(statement))) return;
    setSubmission({ statement, source: text, args, limit: limit === 'none' ? null : Number(limit) });
    remember(text, argsText);
    if (text.length + argsText.length <= LONGEST_IN_ADDRESS) setParams({ q: text, args: argsText });
  }

  function onKeyDown(event) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) submit(typed);
  }

  useEffect(() => {
    const isOwnAddress = params.q === submission?.source;
    if (!isOwnAddress) fill({ text: params.q ?? '', args: params.args ?? '' });
  }, [params.q]);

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
    <${SplitView} label="History" side=${html`<${History} onChoose=${fill} />`}>
      <${Workspace} title="Query" toolbar=${toolbar}>
        <div class="query-input" onKeyDown=${onKeyDown}>
          <${Editor} value=${text} onChange=${setText} mistake=${isMistakeInEditor ? run.mistake : undefined} />
          <${Arguments} value=${argsText} parameters=${typed.parameters} onChange=${setArgsText} />
        </div>
        <${Outcome} run=${run} onRunAgain=${() => setSubmission({ ...submission })} />
      <//>
    <//>
  `;
}
