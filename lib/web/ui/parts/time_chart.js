// A line chart over time. index.html loads Chart.js, which defines the global `Chart`.
import { el, h } from "./element.js";
import * as format from "./format.js";
import { swatch } from "./layout.js";
import { useScreen } from "../state/screen.js";

/** @typedef {[ms: number, value: number, tooltip?: string]} Point */

/**
 * @typedef {object} Series
 * @property {string} label
 * @property {string} tone
 * @property {Point[]} points
 * @property {"right"} [axis]
 * @property {boolean} [dashed]
 * @property {boolean} [thin]
 * @property {boolean} [filled]
 * @property {boolean} [guide] A guide has no tooltip.
 */

/** @typedef {{format: (value: number) => string, precision?: number, [option: string]: unknown}} Axis A Chart.js scale. */
/** @typedef {Record<string, Axis>} Axes The keys are `y` and `right`. */
/** @typedef {{value: number}[]} Ticks */

/**
 * Resolves a color variable of style.css for the current theme, because a canvas cannot use CSS variables.
 * @param {string} variable
 */
function color(variable, alpha = 1) {
  const probe = document.body.appendChild(document.createElement("span"));
  probe.style.color = `var(--${variable})`;
  const [red, green, blue] = getComputedStyle(probe).color.match(/[\d.]+/g) ?? [];
  probe.remove();
  return `rgba(${red}, ${green}, ${blue}, ${alpha})`;
}

/**
 * Places the ticks at round local times. Chart.js's own time scale would need a date library.
 * @param {{min: number, max: number, ticks: Ticks, chart: {width: number}}} axis
 */
function placeTimeTicks(axis) {
  const stepsInMinutes = [1, 5, 15, 60, 180, 360, 720, 1440, 2880, 4320, 10080, 20160, 43200];
  const smallest = (axis.max - axis.min) / Math.max(axis.chart.width / 90, 2);
  const step = stepsInMinutes.map((minutes) => minutes * 60e3).find((ms) => ms >= smallest) ?? smallest;
  axis.ticks = [];
  for (let value = new Date(axis.min).setHours(0, 0, 0, 0); value <= axis.max; value += step) {
    if (value >= axis.min) axis.ticks.push({ value });
  }
}

/** @type {(value: number, index: number, ticks: Ticks) => string} */
function timeLabel(value, _, ticks) {
  const daily = ticks.length > 1 && ticks[1].value - ticks[0].value >= format.DAY_MS;
  // The added hour keeps the date right after daylight saving time ends.
  return daily || format.clock(value) === "00:00" ? format.day(value + format.HOUR_MS) : format.clock(value);
}

/** @param {Series} series */
const dataset = ({ label, tone, points, axis, dashed, thin, filled, guide }) => ({
  label,
  guide,
  fill: filled ? "origin" : false,
  data: points.map(([x, y, text]) => ({ x, y, text })),
  yAxisID: axis ?? "y",
  borderColor: color(tone),
  backgroundColor: color(tone, 0.12),
  pointBackgroundColor: color(tone),
  borderWidth: guide || thin ? 1 : 2,
  borderDash: dashed ? [5, 4] : [],
  pointRadius: points.length === 1 ? 3 : 0,
  pointHoverRadius: guide ? 0 : 4,
});

/** @param {Axes} axes */
function scalesOf(axes) {
  const ticks = { color: color("muted"), font: { family: getComputedStyle(document.body).fontFamily, size: 11 } };
  const grid = { color: color("border", 0.6), drawBorder: false, tickLength: 6, tickColor: "transparent" };
  /** @type {Record<string, object>} */
  const scales = {
    x: {
      type: "linear",
      bounds: "data",
      grid,
      afterBuildTicks: placeTimeTicks,
      ticks: { ...ticks, maxRotation: 0, callback: timeLabel },
    },
  };
  for (const [id, { format: text, precision, ...options }] of Object.entries(axes)) {
    scales[id] = {
      display: "auto",
      position: id === "y" ? "left" : "right",
      beginAtZero: true,
      ...options,
      grid: { ...grid, drawOnChartArea: id === "y" },
      ticks: { ...ticks, maxTicksLimit: 6, precision, callback: (/** @type {number} */ value) => text(value) },
    };
  }
  return scales;
}

/** @param {Axes} axes */
function optionsOf(axes) {
  /** @typedef {{dataset: ReturnType<typeof dataset>, raw: {x: number, y: number, text?: string}}} Item */
  const tooltip = {
    displayColors: false,
    filter: (/** @type {Item} */ item) => !item.dataset.guide,
    callbacks: {
      title: (/** @type {Item[]} */ [item]) => item && format.time(item.raw.x),
      label: (/** @type {Item} */ { dataset, raw }) =>
        `${dataset.label}: ${raw.text ?? axes[dataset.yAxisID].format(raw.y)}`,
    },
  };
  return {
    animation: false,
    maintainAspectRatio: false,
    scales: scalesOf(axes),
    interaction: { mode: "nearest", axis: "x", intersect: false },
    plugins: { legend: { display: false }, tooltip },
  };
}

/** @param {{description: string, series: Series[], axes: Axes}} props */
function TimeChart({ description, series, axes }) {
  const { theme } = useScreen();
  const canvas = React.useRef(null);
  React.useLayoutEffect(() => {
    const chart = new Chart(canvas.current, {
      type: "line",
      data: { datasets: series.map(dataset) },
      options: optionsOf(axes),
    });
    return () => chart.destroy();
  }, [JSON.stringify([series, axes]), theme]);
  const legend = series.map(({ label, tone, dashed }) =>
    el("span", swatch(`${tone}.${dashed ? "dashed" : "line"}`), label),
  );
  return el(
    "figure.chart",
    el("div", el("canvas", { ref: canvas, role: "img", "aria-label": description })),
    el("figcaption.legend", ...legend),
  );
}

/** @type {(description: string, series: Series[], axes: Axes) => Content} Screen readers read `description`. */
export const timeChart = (description, series, axes) =>
  h(TimeChart, { description, series: series.filter(({ points }) => points.length > 0), axes });
