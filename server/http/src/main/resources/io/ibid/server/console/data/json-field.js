import { useMemo } from 'preact/hooks';
import { html } from '../html.js';
import { parse, stringify } from '../json.js';
import { Button, CodeEditor, highlighting } from '../ui/index.js';

const TOKEN = /"(?:\\.|[^"\\\n])*"(?<name>\s*:)?|(?<number>-?\d[\d.eE+-]*)|(?<boolean>true|false)|(?<null>null)/g;

function markTokens(text) {
  return [...text.matchAll(TOKEN)]
    .filter(({ groups }) => !groups.name)
    .map((match) => {
      const type = Object.keys(match.groups).find((group) => match.groups[group]) ?? 'string';
      return { from: match.index, to: match.index + match[0].length, class: `json-${type}` };
    });
}

const EXTENSIONS = [highlighting(markTokens)];

/** Returns the position of a syntax error, if the browser's message names one. */
function locate(text, message) {
  const [, position] = /in JSON at position (\d+)/.exec(message) ?? [];
  if (position === undefined) return undefined;
  const from = Math.max(0, Math.min(Number(position), text.length - 1));
  return { from, to: Math.min(from + 1, text.length), message };
}

function submitOnControlEnter(event) {
  if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) event.target.closest('form').querySelector('[type=submit]').click();
}

/** Edits a JSON object in a form. The caret begins where the first field does. `error` replaces `hint`. */
export function JsonField({ value, onChange, error, hint, autofocus }) {
  const mistake = useMemo(() => locate(value, error ?? ''), [value, error]);
  return html`
    <div class="field" onKeyDown=${submitOnControlEnter}>
      <${CodeEditor} class="data-json" label="JSON" extensions=${EXTENSIONS} caret=${'{\n  '.length} ...${{ value, onChange, mistake, autofocus }} />
      <div class="data-json-note">
        <p class=${error ? 'field-error' : 'field-hint'} role="status">${error ?? hint}</p>
        <${Button} kind="ghost" small icon="braces" disabled=${Boolean(error)} onClick=${() => onChange(stringify(parse(value), 2))}>Format<//>
      </div>
    </div>
  `;
}
