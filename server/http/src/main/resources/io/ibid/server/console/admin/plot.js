import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { html } from '../html.js';
import { color, useTheme } from '../theme.js';

const HEIGHT = 150;
const WHOLE_STEPS = Array.from({ length: 12 }, (_, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat();

const seriesToken = (index) => `--series-${index + 1}`;
const clockTime = (seconds) => new Date(seconds * 1000).toLocaleTimeString('sv-SE');

function options({ series, format, isWhole }, width, onCursor) {
  const axis = { stroke: color('--text-faint'), font: `11px ${getComputedStyle(document.body).fontFamily}`, ticks: { show: false } };
  return {
    width,
    height: HEIGHT,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'monitoring' }, points: { size: 6 } },
    hooks: { setCursor: [(plot) => onCursor(plot.cursor.idx)] },
    scales: { y: { range: (_plot, _least, most) => [0, Math.max(most * 1.15, isWhole ? 2 : 1)] } },
    axes: [
      { ...axis, size: 28, space: 90, grid: { show: false }, values: (_plot, times) => times.map(clockTime) },
      {
        ...axis,
        size: 68,
        incrs: isWhole ? WHOLE_STEPS : undefined,
        grid: { stroke: color('--border'), width: 1 },
        values: (_plot, values) => values.map(format),
      },
    ],
    series: [
      {},
      ...series.map((_, index) => {
        const stroke = color(seriesToken(index));
        return {
          stroke,
          width: 1.5,
          fill: `color-mix(in srgb, ${stroke} 8%, transparent)`,
          paths: isWhole ? uPlot.paths.stepped({ align: 1 }) : undefined,
          // A line needs two values, so a value between two gaps is drawn as a dot.
          points: { show: false, size: 4, fill: stroke, filter: (plot, column) => isolatedValues(plot.data[column]) },
        };
      }),
    ],
  };
}

function isolatedValues(values) {
  return [...values.keys()].filter((at) => values[at] !== null && (values[at - 1] ?? values[at + 1] ?? null) === null);
}

/**
 * Lines over time, with a legend that shows the values under the pointer, or else the latest ones.
 *
 * @param {object} props
 * @param {{title: string, description: string, format: function(number): string, isWhole?: boolean, series: Array<{label: string}>}} props.chart
 * @param {Array<Array<number|null>>} props.columns the times in seconds, and then the values of each series
 * @param {number} props.seconds how much time the plot spans
 */
export function Plot({ chart, columns, seconds }) {
  const box = useRef();
  const [plot, setPlot] = useState(null);
  const [cursor, setCursor] = useState(null);
  const theme = useTheme();

  useEffect(() => {
    const created = new uPlot(options(chart, box.current.clientWidth, setCursor), columns, box.current);
    const resizing = new ResizeObserver(([{ contentRect }]) => created.setSize({ width: contentRect.width, height: HEIGHT }));
    resizing.observe(box.current);
    setPlot(created);
    return () => {
      resizing.disconnect();
      created.destroy();
    };
  }, [theme]);

  useEffect(() => {
    const end = columns[0].at(-1);
    plot?.setData(columns, false);
    plot?.setScale('x', { min: end - seconds, max: end });
  }, [plot, columns, seconds]);

  const legend = chart.series.map(({ label }, index) => {
    const value = columns[index + 1].at(cursor ?? -1) ?? null;
    return html`
      <li style=${{ '--series': `var(${seriesToken(index)})` }}><span class="muted">${label}</span><strong>${value === null ? '–' : chart.format(value)}</strong></li>
    `;
  });
  return html`
    <section class="card admin-plot" aria-label=${chart.title}>
      <header>
        <div><h2>${chart.title}</h2><p class="faint">${chart.description}</p></div>
        <ul>${legend}</ul>
      </header>
      <div ref=${box} class="admin-canvas" role="img" aria-label="Plot of ${chart.title}" />
    </section>
  `;
}
