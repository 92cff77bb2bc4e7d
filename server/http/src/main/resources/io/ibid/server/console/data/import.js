import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { href, navigate } from '../router.js';
import { Button, Checkbox, CodeBlock, confirm, Dialog, Notice, Select, TextField } from '../ui/index.js';
import { FileField } from './attachments.js';
import { TransferStatus, useTransfer } from './transfer.js';

/**
 * The largest file that gets a preview, since a preview uploads the file. The import itself checks every file before it
 * writes.
 */
const PREVIEW_BYTES = 5_000_000;
const PREVIEW_DELAY_MS = 250;

/**
 * The server's default limit. A server closes the connection when an upload is too large, and a browser then cannot
 * read the reason.
 */
const DEFAULT_UPLOAD_BYTES = 100 * 2 ** 20;
const LARGE_FILE_ADVICE = 'A server accepts 100 MiB unless --max-attachment allows more. Compress the file with gzip, or use ibid import.';

const CONFLICT_POLICIES = [
  { value: 'fail', label: 'Stop the import' },
  { value: 'nothing', label: 'Keep the stored document' },
  { value: 'update', label: 'Write the file’s fields over it' },
];

/**
 * The options that override the importer's detection. When a detection fails, the importer's message names the option.
 */
const OVERRIDES = [
  ['encoding', 'Encoding', 'windows-1251'],
  ['separator', 'CSV separator', '; or tab'],
  ['header-line', 'CSV header line', '3'],
  ['decimal', 'CSV decimal mark', 'point or comma'],
  ['records', 'Path of the JSON records', 'data.items'],
];

const isTable = (file) => /\.(csv|tsv)(\.gz)?$/i.test(file.name);

/** The labels have the names of the options, because the importer's messages use them. */
function Options({ options, onChange }) {
  const bind = (name) => ({ value: options[name] ?? '', onChange: (value) => onChange({ ...options, [name]: value }) });
  const label = (text, name) => html`${text} <code class="faint">--${name}</code>`;
  return html`
    <${TextField} label=${label('Take each id from the column or field', 'id')} mono placeholder="_id" ...${bind('id')} />
    <${TextField} label=${label('Types of fields', 'declare')} mono placeholder="stock COUNTER, size REGISTER" ...${bind('declare')} />
    <${TextField} label=${label('Columns of dates', 'dates')} mono placeholder="ordered, delivered:dmy, seen@Europe/Berlin" ...${bind('dates')} />
    <${Select} label=${label('When an id exists', 'on-conflict')} options=${CONFLICT_POLICIES} ...${bind('on-conflict')} />
    <${Checkbox} label=${label('Read numbers, booleans and JSON in CSV cells', 'types')} ...${bind('types')} />
    <details>
      <summary>Override what is detected</summary>
      <div class="data-field-pairs">
        ${OVERRIDES.map(([name, text, example]) => html`<${TextField} label=${label(text, name)} mono placeholder=${example} ...${bind(name)} />`)}
        <${Checkbox} label=${label('Keep MongoDB’s wrappers', 'keep-wrappers')} ...${bind('keep-wrappers')} />
      </div>
    </details>
  `;
}

/** Imports a file. Without a selection, the dialog proposes the file's name as the collection. */
export function ImportDialog({ selection, onClose }) {
  const [file, setFile] = useState();
  const [options, setOptions] = useState({ collection: selection?.collection ?? '', 'on-conflict': 'fail' });
  const preview = useTransfer();
  const transfer = useTransfer();
  const previewTimer = useRef();
  const start = (which, extra) => which.start('api/v5/import', { ...options, name: file.name, ...extra }, { body: file });

  useLayoutEffect(() => {
    preview.cancel();
    transfer.cancel();
    if (file?.size <= PREVIEW_BYTES) previewTimer.current = setTimeout(start, PREVIEW_DELAY_MS, preview, { 'dry-run': true });
    return () => clearTimeout(previewTimer.current);
  }, [file, stringify(options)]);

  function choose(chosen) {
    setFile(chosen);
    if (!chosen) return;
    const proposed = /\.ibid(\.gz)?$/i.test(chosen.name) ? '' : chosen.name.split('.')[0];
    setOptions({ ...options, collection: options.collection || proposed, types: isTable(chosen) });
  }
  async function submit() {
    const question = { title: 'Overwrite stored documents?', message: 'Where an id exists, the file’s fields replace the stored ones on every device.', action: 'Overwrite' };
    if (options['on-conflict'] === 'update' && !(await confirm(question))) return;
    clearTimeout(previewTimer.current);
    preview.cancel();
    if ((await start(transfer)) && options.collection && options.collection !== selection?.collection) navigate(href(['data', options.collection]));
  }
  async function close() {
    const question = { title: 'Stop the import?', message: 'The documents that it has written so far stay.', action: 'Stop' };
    if (!transfer.progress || (await confirm(question))) onClose();
  }

  if (transfer.report) {
    return html`
      <${Dialog} title="Import a file" kind="wide" footer=${html`<${Button} type="submit" kind="primary">Done<//>`} onSubmit=${onClose} onClose=${onClose}>
        <div role="status"><${Notice} tone="success" title=${file.name}>${transfer.report.join('\n')}<//></div>
        <${TransferStatus} transfer=${transfer} />
      <//>
    `;
  }
  const footer = html`
    <${Button} onClick=${close}>Cancel<//>
    <${Button} type="submit" kind="primary" busy=${Boolean(transfer.progress)} disabled=${!file}>Import<//>
  `;
  return html`
    <${Dialog} title="Import a file" kind="wide" footer=${footer} onSubmit=${submit} onClose=${close}>
      <fieldset class="data-options stack" disabled=${Boolean(transfer.progress)}>
        <div class="data-field-pairs">
          <${FileField} autofocus hint="JSON, JSON lines, CSV, TSV or an Ibid archive, also with gzip." onChange=${choose} />
          <${TextField} label="Collection" mono value=${options.collection} onChange=${(collection) => setOptions({ ...options, collection })} />
        </div>
        <${Options} options=${options} onChange=${setOptions} />
      </fieldset>
      ${file?.size > DEFAULT_UPLOAD_BYTES && html`<${Notice} tone="warning">${LARGE_FILE_ADVICE}<//>`}
      ${preview.report && html`<${CodeBlock} label="Preview" text=${preview.report.join('\n')} />`}
      <${TransferStatus} transfer=${transfer.progress || transfer.error ? transfer : preview} />
    <//>
  `;
}
