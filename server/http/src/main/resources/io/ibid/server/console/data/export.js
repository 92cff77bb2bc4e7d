import { useState } from 'preact/hooks';
import { saveFile } from '../api.js';
import { BYTE_ORDER_MARK } from '../csv.js';
import { formatBytes } from '../format.js';
import { html } from '../html.js';
import { Button, Checkbox, Dialog, Notice, Select } from '../ui/index.js';
import { conditionOf } from './statements.js';
import { TransferStatus, useTransfer } from './transfer.js';

const FORMATS = [
  { value: 'json', label: 'JSON', hint: 'One array of documents.' },
  { value: 'jsonl', label: 'JSON lines', hint: 'One document on each line.' },
  { value: 'csv', label: 'CSV', hint: 'A column for each field. Text that a spreadsheet would run as a formula gets an apostrophe.' },
  { value: 'ibid', label: 'Ibid archive', hint: 'Keeps counters, registers, binary values, attachments and indexes.' },
];

/** Gathers the events of a file. Each piece becomes a Blob at once, which the browser keeps outside the page's heap. */
class Download {
  pieces = [];
  done = 0;
  total = 0;

  add({ size, chunk }) {
    if (chunk === undefined) {
      this.total = size;
    } else {
      const text = atob(chunk);
      const bytes = new Uint8Array(text.length).map((_zero, index) => text.charCodeAt(index));
      this.pieces.push(new Blob([bytes]));
      this.done += bytes.length;
    }
    return { phase: 'downloading', done: this.done, total: this.total };
  }
}

export function ExportDialog({ selection, onClose }) {
  const { collection } = selection;
  const condition = conditionOf(selection);
  const [format, setFormat] = useState('json');
  const [isFiltered, setFiltered] = useState(true);
  const [saved, setSaved] = useState();
  const transfer = useTransfer();
  async function start() {
    const download = new Download();
    setSaved(undefined);
    if (await transfer.start('api/v5/export', { collection, format, where: isFiltered && condition }, { onEvent: (event) => download.add(event) })) {
      const file = new Blob(format === 'csv' && download.total > 0 ? [BYTE_ORDER_MARK, ...download.pieces] : download.pieces);
      saveFile(file, `${collection}.${format}`);
      setSaved(`Exported ${collection}.${format} (${formatBytes(file.size)})`);
    }
  }
  const isRunning = Boolean(transfer.progress);
  const footer = html`
    <${Button} onClick=${onClose}>${saved ? 'Done' : 'Cancel'}<//>
    <${Button} type="submit" kind="primary" busy=${isRunning}>Export<//>
  `;
  return html`
    <${Dialog} title="Export ${collection}" footer=${footer} onSubmit=${start} onClose=${onClose}>
      <${Select} label="Format" autofocus options=${FORMATS} hint=${FORMATS.find(({ value }) => value === format).hint} value=${format} onChange=${setFormat} disabled=${isRunning} />
      ${condition && html`<${Checkbox} label="Only the documents that match the filter" value=${isFiltered} onChange=${setFiltered} disabled=${isRunning} />`}
      ${selection.search && html`<${Notice}>The search does not limit an export. The filter does, and may use <code>MATCH</code>.<//>`}
      ${saved && html`<div role="status"><${Notice} tone="success">${saved}<//></div>`}
      <${TransferStatus} transfer=${transfer} />
    <//>
  `;
}
