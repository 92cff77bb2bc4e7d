import { execute } from '../api.js';
import { useAction, useQuery } from '../hooks.js';
import { html } from '../html.js';
import { can } from '../session.js';
import { Button, ErrorNotice, Icon, toast } from '../ui/index.js';

function Suggestion({ index, onCreated }) {
  const create = useAction(async () => {
    await execute(index.statement);
    toast(`Created an index on ${index.collection}`);
    onCreated();
  });
  return html`
    <div class="query-suggestion">
      <${Icon} name="bolt" />
      <div class="grow">
        <p><strong>An index would help</strong> <span class="muted">with ${index.reason}</span></p>
        <code>${index.statement}</code>
      </div>
      ${can('admin')
        ? html`<${Button} kind="primary" busy=${create.isBusy} onClick=${create.run}>Create index<//>`
        : html`<span class="muted">An admin key can create it.</span>`}
    </div>
    <${ErrorNotice} error=${create.error} />
  `;
}

/** The indexes that ADVISE suggests for a statement, each with a button that creates it. */
export function Advice({ text, args, onCreated }) {
  const { data, error, reload } = useQuery(`ADVISE ${text}`, args);
  const created = () => {
    reload();
    onCreated();
  };
  return html`
    <${ErrorNotice} error=${error} />
    ${data?.[0].advice.suggestedIndexes.map((index) => html`<${Suggestion} key=${index.statement} index=${index} onCreated=${created} />`)}
  `;
}
