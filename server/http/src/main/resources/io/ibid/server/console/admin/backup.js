import { useEffect, useMemo, useState } from 'preact/hooks';
import { request, requestBlob, saveFile } from '../api.js';
import { formatBytes, formatTime } from '../format.js';
import { useAction } from '../hooks.js';
import { html } from '../html.js';
import { can, identity, serverUrl } from '../session.js';
import { Button, Card, CodeBlock, confirm, ErrorNotice, Page, Segmented, toast } from '../ui/index.js';
import { HoldCard } from './hold.js';

function Erasure() {
  async function erase() {
    const { erased, bytes, kept } = await request('api/v5/unreferenced-attachments', { method: 'DELETE' });
    toast(`Attachments erased: ${erased} (${formatBytes(Number(bytes))}). Kept for now: ${kept}.`);
  }
  const question = {
    title: 'Erase the unreferenced attachments?',
    message: 'This cannot be undone. Uploads of the last hour that still await their document are kept.',
    action: 'Erase attachments',
    onConfirm: erase,
  };
  return html`
    <${Card} title="Unreferenced attachments" description="Attachments that no document refers to are kept, and backed up, for attachment_grace_seconds.">
      <${Button} icon="trash" onClick=${() => confirm(question)}>Erase now<//>
    <//>
  `;
}

export function Backup() {
  const { database, kind } = identity();
  const [scope, setScope] = useState('database');
  const [receivedBytes, setReceivedBytes] = useState(0);
  const leaving = useMemo(() => new AbortController(), []);
  useEffect(() => () => leaving.abort(), []);

  const download = useAction(async () => {
    setReceivedBytes(0);
    const url = scope === 'database' ? 'api/v5/backup?scope=database' : `${serverUrl()}api/v5/backup`;
    const file = await requestBlob(url, { signal: leaving.signal, onProgress: setReceivedBytes });
    const name = `${scope === 'database' ? database : 'ibid'}-${formatTime(Date.now()).replaceAll(/\D/g, '-')}.backup`;
    saveFile(file, name);
    toast(`Downloaded ${name}, ${formatBytes(file.size)}`);
  });
  const scopes = [
    { id: 'database', label: 'This database' },
    { id: 'server', label: 'All databases' },
  ];
  const url = scope === 'database' ? location.origin + location.pathname : serverUrl().href;
  return html`
    <${Page} title="Backup" description="A consistent copy of documents, attachments and keys. Reads and writes continue while it is made.">
      <${HoldCard} />
      <${Card} title="Download a backup" description="The file holds secrets, and is encrypted only if the server is. Stay on this page until it is complete.">
        <div class="stack">
          <div class="row">
            ${kind === 'server' && can('operator') && html`<${Segmented} label="Contents" items=${scopes} value=${scope} onChange=${setScope} />`}
            <${Button} kind="primary" icon="download" busy=${download.isBusy} onClick=${download.run}>Download<//>
            ${download.isBusy && html`<span class="muted">${formatBytes(receivedBytes)} so far</span>`}
          </div>
          <${ErrorNotice} error=${download.error} />
        </div>
      <//>
      <${Card} title="Back up from a script" description="This command also verifies the file. Prefer it for large databases.">
        <${CodeBlock} label="Backup command" text=${`ibid backup monday.backup --url ${url} --api-key "$KEY"${scope === 'database' ? ` --database ${database}` : ''}`} />
      <//>
      <${Card} title="Restore" description="Restore into a folder that no server has open, and then start a server on it.">
        <${CodeBlock} label="Restore command" text="ibid restore monday.backup --data DIR" />
      <//>
      <${Erasure} />
    <//>
  `;
}
