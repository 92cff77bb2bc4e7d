// The concurrent values of a document's fields, with their authors and times, and the choice between them.
import { execute, request } from '../api.js';
import { formatTime } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { nodesOf } from '../mesh/model.js';
import { can, identity } from '../session.js';
import { Badge, Button, confirm, Icon, JsonTree, JsonValue, toast } from '../ui/index.js';
import { AttachmentLabel, typeName } from './fields.js';
import { pathText } from './rows.js';
import { chooseValue } from './writes.js';

/** The time of the values that `INSERT … INITIAL` writes. */
const INITIAL_TIME = 0;

const unknownAuthor = (author) => `Author ${author.slice(0, 8)}`;

const ASK_RELAYED = 'SYNC CONTEXT (PEERS WHERE hops > 1) SELECT _id FROM system:authors WHERE isLocal';

/**
 * Loads the names of the authors that are known peers, by author id. Restricted permissions allow neither of the two
 * requests.
 */
async function loadKnownAuthors(authors, signal) {
  if (identity().isRestricted) return { names: new Map(), nodes: new Map() };
  const [{ items }, mesh] = await Promise.all([
    execute('SELECT * FROM system:authors WHERE _id IN :authors', { authors }, { signal }),
    request('api/v5/mesh', { signal }),
  ]);
  const nodes = nodesOf(mesh);
  const names = new Map(items.map(({ _id, peerKey, isLocal }) => [_id, isLocal ? `This ${identity().kind}` : nodes.get(peerKey)?.name]));
  return { names, nodes };
}

/** Queries the devices behind relays for their author ids, which only they know. */
async function askRelayedAuthors(nodes, signal) {
  const { result } = await request('api/v5/sync/remote_execute', { body: { statement: ASK_RELAYED }, signal, isRead: true });
  return new Map(result.flatMap(({ peer, items }) => items.map((item) => [item?._id, nodes.get(peer)?.name])));
}

/** Returns a function that names an author. If a request fails, that function falls back to the author's id. */
function useAuthorNames(authors) {
  const known = useLoad((signal) => loadKnownAuthors(authors, signal), [authors.join()]).data;
  const isWorthAsking = () => can('admin') && authors.some((author) => !known.names.has(author)) && [...known.nodes.values()].some(({ status }) => status === 'relayed');
  const relayed = useLoad(async (signal) => (known && isWorthAsking() ? askRelayedAuthors(known.nodes, signal) : null), [known]).data;
  return (author) => known?.names.get(author) ?? relayed?.get(author) ?? unknownAuthor(author);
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
  const authorName = useAuthorNames(authors);
  async function choose(conflict, chosen) {
    const field = pathText(conflict.path);
    const isKept = await confirm({
      title: 'Keep this value?',
      message: html`Every device gets <code><${JsonValue} value=${chosen.value} limit=${40} /></code> for <code>${field}</code>. The other values are discarded.`,
      action: 'Keep this value',
      onConfirm: () => chooseValue(collection, row, conflict, chosen),
    });
    if (isKept) toast(`Resolved the conflict in ${field}`);
  }
  return row.conflicts.map(
    (conflict) => html`
      <section key=${stringify(conflict.storedPath)} class="data-conflict">
        <h3><${Icon} name="conflict" size=${14} /><code class="truncate">${pathText(conflict.path)}</code><span class="nowrap">has ${conflict.values.length} concurrent values</span></h3>
        <${ConcurrentValues} values=${conflict.values} authorName=${authorName} onChoose=${can('write') && ((chosen) => choose(conflict, chosen))} />
      </section>
    `,
  );
}
