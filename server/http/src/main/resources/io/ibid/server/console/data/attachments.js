// Previews, downloads and uploads attachments. Attachments are untrusted, so only their bytes decide how they are
// shown: raster images, sound and video get a fixed media type, and anything else, including HTML and SVG, is at most
// shown as text.
import { useEffect, useMemo, useState } from 'preact/hooks';
import { requestBlob, saveFile } from '../api.js';
import { formatBytes } from '../format.js';
import { useAction, useLoad } from '../hooks.js';
import { html } from '../html.js';
import { fieldOf } from '../json.js';
import { Button, ErrorNotice, FormDialog, Loading, Notice, TextField, toast } from '../ui/index.js';
import { AttachmentLabel, attachmentName } from './fields.js';
import { hiddenType } from './rows.js';
import { saveChanges, uploadAttachment } from './writes.js';

const SAMPLE_BYTES = 16_000;
const MEDIA_BYTES = 20_000_000;

/** Media types by the pattern of a file's first bytes, read as Latin-1. */
const MEDIA_TYPES = [
  [/^.PNG\r\n/s, 'image/png'],
  [/^\xff\xd8\xff/, 'image/jpeg'],
  [/^GIF8[79]a/, 'image/gif'],
  [/^RIFF.{4}WEBP/s, 'image/webp'],
  [/^.{4}ftypavif/s, 'image/avif'],
  [/^RIFF.{4}WAVE/s, 'audio/wav'],
  [/^ID3[^ -~]/, 'audio/mpeg'],
  [/^OggS/, 'audio/ogg'],
  [/^.{4}ftyp(isom|mp4|M4|avc1)/s, 'video/mp4'],
  [/^.E\xdf\xa3/s, 'video/webm'],
];

const pathOf = (token) => `api/v5/attachments/${encodeURIComponent(token.id)}`;

/**
 * Decodes UTF-8, or returns undefined if the bytes are invalid or contain a NUL. The bytes may end inside a character.
 */
function decodeText(bytes) {
  try {
    return bytes.includes(0) ? undefined : new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: true });
  } catch {
    return undefined;
  }
}

/** @returns {Promise<{media?: Blob, text?: string}>} neither, if there is no preview */
async function loadPreview(token, signal) {
  if (token.len === 0) return {};
  const sample = await requestBlob(pathOf(token), { signal, headers: { Range: `bytes=0-${SAMPLE_BYTES - 1}` } });
  const bytes = new Uint8Array(await sample.arrayBuffer());
  const [, type] = MEDIA_TYPES.find(([pattern]) => pattern.test(String.fromCharCode(...bytes.subarray(0, 16)))) ?? [];
  if (!type) return { text: decodeText(bytes) };
  if (token.len > MEDIA_BYTES) return {};
  return { media: new Blob([token.len > SAMPLE_BYTES ? await requestBlob(pathOf(token), { signal }) : sample], { type }) };
}

function Media({ blob, name }) {
  const url = useMemo(() => URL.createObjectURL(blob), [blob]);
  useEffect(() => () => URL.revokeObjectURL(url), [url]);
  const [kind] = blob.type.split('/');
  return kind === 'image' ? html`<img src=${url} alt="Preview of ${name}" />` : html`<${kind} src=${url} controls aria-label="Preview of ${name}" />`;
}

function Preview({ token }) {
  const { data, error, reload } = useLoad((signal) => loadPreview(token, signal), [token.id]);
  if (error) {
    const message = error.status === 404 ? 'The content has not arrived here yet.' : error.message;
    return html`<p class="muted">${message} <${Button} small icon="refresh" onClick=${reload}>Try again<//></p>`;
  }
  if (!data) return html`<${Loading} />`;
  if (data.media) return html`<${Media} blob=${data.media} name=${attachmentName(token)} />`;
  if (!data.text) return html`<p class="muted">There is no preview of this file.</p>`;
  return html`
    <pre tabindex="0" role="group" aria-label="Preview of ${attachmentName(token)}">${data.text}</pre>
    ${token.len > SAMPLE_BYTES && html`<p class="muted">These are the first ${formatBytes(SAMPLE_BYTES)}.</p>`}
  `;
}

export function Attachment({ field, token }) {
  const download = useAction(async () => saveFile(await requestBlob(pathOf(token)), attachmentName(token)));
  return html`
    <section class="data-attachment">
      <div class="data-attachment-header">
        <code class="truncate">${field}</code><${AttachmentLabel} token=${token} />
        <${Button} kind="ghost" small icon="download" label="Download ${attachmentName(token)}" busy=${download.isBusy} onClick=${download.run} />
      </div>
      <${Preview} token=${token} />
      <${ErrorNotice} error=${download.error} />
    </section>
  `;
}

export function FileField({ onChange, ...rest }) {
  return html`<${TextField} type="file" label="File" class="data-file" onInput=${(event) => onChange(event.target.files[0])} ...${rest} />`;
}

/** Uploads a file into a new field, or in place of an attachment. */
export function AttachDialog({ collection, opened, onClose }) {
  const [field, setField] = useState('');
  const [file, setFile] = useState();
  const isReplacement = hiddenType(opened, [field]) === 'ATTACHMENT';
  const isTaken = !isReplacement && fieldOf(opened.document, field) !== undefined;
  async function attach() {
    await saveChanges(collection, opened, [{ kind: 'set', path: [field], type: 'ATTACHMENT', value: await uploadAttachment(file) }]);
    toast(`Attached ${file.name}`);
  }
  return html`
    <${FormDialog} title="Attach a file" action=${isReplacement ? 'Replace' : 'Attach'} danger=${isReplacement} disabled=${!file || !field || isTaken} onSubmit=${attach} onClose=${onClose}>
      <${TextField} label="Field" mono autofocus value=${field} onChange=${setField} error=${isTaken ? 'This field has another value. Remove it first.' : undefined} />
      <${FileField} onChange=${setFile} />
      ${isReplacement && html`<${Notice} tone="warning">This replaces the attachment in that field on every device.<//>`}
    <//>
  `;
}
