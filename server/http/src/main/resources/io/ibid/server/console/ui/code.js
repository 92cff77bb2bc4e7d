import { useEffect, useState } from 'preact/hooks';
import { html } from '../html.js';
import { Button } from './button.js';
import { toastError } from './toast.js';

export function CopyButton({ text, label = 'Copy' }) {
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    const timer = isCopied && setTimeout(setCopied, 1500, false);
    return () => clearTimeout(timer);
  }, [isCopied]);
  const copy = () => navigator.clipboard.writeText(text).then(() => setCopied(true), toastError);
  // Only HTTPS and loopback have a clipboard.
  return navigator.clipboard && html`<${Button} kind="ghost" small icon=${isCopied ? 'check' : 'copy'} label=${isCopied ? 'Copied' : label} onClick=${copy} />`;
}

/** Text to read and copy. The children, if any, are its highlighted form. */
export function CodeBlock({ text, label = 'Code', children }) {
  return html`
    <div class="code-block">
      <pre tabindex="0" role="group" aria-label=${label}><code>${children ?? text}</code></pre>
      <${CopyButton} text=${text} />
    </div>
  `;
}
