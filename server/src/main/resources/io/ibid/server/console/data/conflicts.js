// The concurrent values of a document's fields, with their authors and times, and the choice between them.
import { execute, request } from '../api.js';
import { formatTime } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { can, identity } from '../session.js';
import { Badge, Button, confirm, Icon, JsonTree, JsonValue, toast } from '../ui/index.js';
import { AttachmentLabel, typeName } from './fields.js';
import { pathText } from './rows.js';
import { chooseValue } from './writes.js';

/** The time of the values that `INSERT … INITIAL` writes. */
const INITIAL_TIME = 0;

const unknownAuthor = (author) => `Author ${author.slice(0, 8)}`;

/** The names of those authors that are peers known here, by author. Restricted permissions allow neither of the two requests. */
async function loadAuthorNames(authors, signal) {
  if (identity().isRestricted) return new Map();
  const [{ items }, { nodes }] = await Promise.all([
    execute('SELECT * FROM system:authors WHERE _id IN :authors', { authors }, { signal }),
    request('api/v5/mesh', { signal }),
  ]);
  const deviceName = (peerKey) => nodes.find((node) => node.peerKey === peerKey)?.deviceName || `Device ${peerKey.slice(0, 10)}`;
  return new Map(items.map(({ _id, peerKey, isLocal }) => [_id, isLocal ? `This ${identity().kind}` : deviceName(peerKey)]));
}

const Value = ({ value, type }) => (type === 'ATTACHMENT' ? html`<${AttachmentLabel} token=${value} />` : html`<${JsonTree} value=${value} />`);

/**
 * The result of `siblings`, whose first value is the visible one.
 *
 * @param {{values: Array, authorName?: function(string): string, onChoose?: function(object)}} props
 */
export function ConcurrentValues({ values, authorName = unknownAuthor, onChoose }) {
  const hasOneType = values.every(({ type }) => type === values[0].type);
  return html`
    <ul class="data-values">
      ${values.map(
        (each, index) => html`
          <li key=${each.author + each.type}>
            <div class="grow">
              <${Value} ...${each} />
              <p class="row muted">
                <span title=${each.author}>${each.time === INITIAL_TIME ? 'Initial value' : authorName(each.author)}</span>
                ${each.time !== INITIAL_TIME && html`<time class="faint" title=${new Date(Number(each.time)).toISOString()}>${formatTime(each.time)}</time>`}
                ${!hasOneType && html`<span class="faint">${typeName(each.type)}</span>`}
              </p>
            </div>
            ${index === 0 && html`<${Badge} tone="accent">shown<//>`}
            ${onChoose && html`<${Button} small onClick=${() => onChoose(each)}>Keep<//>`}
          </li>
        `,
      )}
    </ul>
  `;
}

export function Conflicts({ collection, row }) {
  const authors = [...new Set(row.conflicts.flatMap(({ values }) => values.map(({ author }) => author)))];
  const names = useLoad((signal) => loadAuthorNames(authors, signal), [authors.join()]);
  const authorName = (author) => names.data?.get(author) ?? unknownAuthor(author);
  async function choose(conflict, chosen) {
    const field = pathText(conflict.path);
    const isKept = await confirm({
      title: 'Keep this value?',
      message: html`Every device gets <code><${JsonValue} value=${chosen.value} limit=${40} /></code> for <code>${field}</code>. The other values are discarded.`,
      action: 'Keep this value',
      onConfirm: () => chooseValue(collection, row.key, conflict, chosen),
    });
    if (isKept) toast(`Resolved the conflict in ${field}`);
  }
  return row.conflicts.map(
    (conflict) => html`
      <section key=${stringify(conflict.path)} class="data-conflict">
        <h3><${Icon} name="conflict" size=${14} /><code class="truncate">${pathText(conflict.path)}</code><span class="nowrap">has ${conflict.values.length} concurrent values</span></h3>
        <${ConcurrentValues} values=${conflict.values} authorName=${authorName} onChoose=${can('write') && ((chosen) => choose(conflict, chosen))} />
      </section>
    `,
  );
}
