// How the fields of a document look: their values, the types that JSON does not show, and conflicts.
import { formatBytes } from '../format.js';
import { html } from '../html.js';
import { isEqual } from '../json.js';
import { Badge, Icon, JsonTree, JsonValue } from '../ui/index.js';
import { hasConflict, hiddenType } from './rows.js';

const TYPE_NAMES = { COUNTER: 'counter', PN_COUNTER: 'PN counter', REGISTER: 'register', MAP: 'map', LIST: 'list', BINARY: 'binary', ATTACHMENT: 'attachment' };

export const typeName = (type) => TYPE_NAMES[type] ?? type;

/**
 * Returns the file name in an attachment token's metadata. The name is untrusted, since its author may choose any
 * string.
 */
export const attachmentName = ({ metadata }) => [metadata?.name, metadata?.filename].find((name) => typeof name === 'string' && name) ?? 'attachment';

export function AttachmentLabel({ token }) {
  return html`
    <span class="data-attachment-label">
      <${Icon} name="paperclip" size=${13} /><span class="truncate">${attachmentName(token)}</span><span class="faint">${formatBytes(token.len)}</span>
    </span>
  `;
}

const ConflictMark = () => html`<span class="data-conflict-mark" role="img" aria-label="Has concurrent values" title="Has concurrent values"><${Icon} name="conflict" size=${13} /></span>`;

/** A top-level field on one line. */
export function CellValue({ row, name, value }) {
  const type = hiddenType(row, [name]);
  return html`
    ${hasConflict(row, [name]) && html`<${ConflictMark} />`}
    ${type === 'ATTACHMENT' ? html`<${AttachmentLabel} token=${value} />` : value !== undefined && html`<${JsonValue} value=${value} bare=${value !== ''} />`}
  `;
}

export function DocumentTree({ row, openDepth }) {
  const renderValue = (value, path) => hiddenType(row, path) === 'ATTACHMENT' && html`<${AttachmentLabel} token=${value} />`;
  function annotate(_value, path) {
    const type = hiddenType(row, path);
    const isConflict = row.conflicts.some((conflict) => isEqual(conflict.path, path));
    return html`
      ${type && type !== 'ATTACHMENT' && html`<${Badge}>${typeName(type)}<//>`}
      ${isConflict ? html`<${Badge} tone="warning">conflict<//>` : hasConflict(row, path) && html`<${ConflictMark} />`}
    `;
  }
  return html`<${JsonTree} value=${row.document} ...${{ openDepth, renderValue, annotate }} />`;
}
