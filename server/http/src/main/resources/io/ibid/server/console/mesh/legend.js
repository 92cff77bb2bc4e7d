import { html } from '../html.js';
import { transportOf } from './labels.js';

/** Explains the marks of the graph, with the transports that are in use. */
export function Legend({ links }) {
  const transports = new Map(links.filter((link) => link.state === 'up').map((link) => [link.transport, transportOf(link)]));
  return html`
    <ul class="legend" aria-label="Legend">
      ${[...transports.keys()].sort().map((name) => {
        const { label, colour } = transports.get(name);
        return html`<li key=${name}><span class="legend-line" style=${{ color: colour }} />${label}</li>`;
      })}
      <li><span class="legend-line down" />Not connected</li>
      <li title="Only traffic that this process counts is shown"><span class="legend-line flowing" />Measured traffic</li>
      <li><span class="legend-dot" />Behind</li>
    </ul>
  `;
}
