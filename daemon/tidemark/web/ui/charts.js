// Line charts over time. Chart.js is loaded by index.html and defines the global `Chart`.
import { swatch } from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";

/** Resolves a color variable of style.css for the current theme, because a canvas cannot use CSS variables. */
function color(variable, alpha = 1) {
  const probe = document.body.appendChild(el("span", { style: { color: `var(--${variable})` } }));
  const [red, green, blue] = getComputedStyle(probe).color.match(/[\d.]+/g);
  probe.remove();
  return `rgba(${red}, ${green}, ${blue}, ${alpha})`;
}

/** Places the ticks at round local times. Chart.js's own time scale would need a date library. */
function placeTimeTicks(axis) {
  const stepsInMinutes = [1, 5, 15, 60, 180, 360, 720, 1440, 2880, 4320, 10080, 20160, 43200];
  const smallest = (axis.max - axis.min) / Math.max(axis.chart.width / 90, 2);
  const step = stepsInMinutes.map((minutes) => minutes * 60e3).find((ms) => ms >= smallest) ?? smallest;
  axis.ticks = [];
  for (let value = new Date(axis.min).setHours(0, 0, 0, 0); value <= axis.max; value += step) {
    if (value >= axis.min) axis.ticks.push({ value });
  }
}

function timeLabel(value, _, ticks) {
  const daily = ticks.length > 1 && ticks[1].value - ticks[0].value >= format.DAY_MS;
  // The added hour keeps the date right after daylight saving time ends.
  return daily || format.clock(value) === "00:00" ? format.day(value + format.HOUR_MS) : format.clock(value);
}

function dataset({ label, tone, points, axis = "y", dashed, thin, fill = false, guide }) {
  return {
    label,
    guide,
    fill,
    data: points.map(([x, y, text]) => ({ x, y, text })),
    yAxisID: axis,
    borderColor: color(tone),
    backgroundColor: color(tone, 0.12),
    pointBackgroundColor: color(tone),
    borderWidth: guide || thin ? 1 : 2,
    borderDash: dashed ? [5, 4] : [],
    pointRadius: points.length === 1 ? 3 : 0,
    pointHoverRadius: guide ? 0 : 4,
  };
}

/**
 * Returns a chart with its legend. `description` is read by screen readers.
 * A series has a `label`, a `tone` and `points` of [Unix ms, value, optional tooltip text]. It may set `axis: "right"`, `dashed`,
 * `thin`, Chart.js's `fill`, and `guide` to have no tooltip. `axes.y` and `axes.right` have a `format` function and
 * any options of a Chart.js scale.
 */
export function timeChart(description, series, axes) {
  series = series.filter((line) => line?.points.length > 0);
  const ticks = { color: color("muted"), font: { family: getComputedStyle(document.body).fontFamily, size: 11 } };
  const grid = { color: color("border", 0.6), drawBorder: false, tickLength: 6, tickColor: "transparent" };
  const scales = {
    x: {
      type: "linear",
      bounds: "data",
      grid,
      afterBuildTicks: placeTimeTicks,
      ticks: { ...ticks, maxRotation: 0, callback: timeLabel },
    },
  };
  for (const [id, { format: callback, precision, ...options }] of Object.entries(axes)) {
    scales[id] = {
      display: "auto",
      position: id === "y" ? "left" : "right",
      beginAtZero: true,
      ...options,
      grid: { ...grid, drawOnChartArea: id === "y" },
      ticks: { ...ticks, maxTicksLimit: 6, precision, callback: (value) => callback(value) },
    };
  }
  const tooltip = {
    displayColors: false,
    filter: (item) => !item.dataset.guide,
    callbacks: {
      title: ([item]) => item && format.time(item.raw.x),
      label: ({ dataset, raw }) => `${dataset.label}: ${raw.text ?? axes[dataset.yAxisID].format(raw.y)}`,
    },
  };
  const canvas = el("canvas", { role: "img", "aria-label": description });
  const figure = el(
    "figure.chart",
    el("div", canvas),
    el(
      "figcaption.legend",
      series
        .filter((line) => line.label)
        .map((line) => el("span", swatch(`${line.tone}.${line.dashed ? "dashed" : "line"}`), line.label)),
    ),
  );
  new Chart(canvas, {
    type: "line",
    data: { datasets: series.map(dataset) },
    options: {
      animation: false,
      maintainAspectRatio: false,
      scales,
      interaction: { mode: "nearest", axis: "x", intersect: false },
      plugins: { legend: { display: false }, tooltip },
    },
  });
  return figure;
}

/** Frees the charts that are no longer on the page. */
export function destroyDetachedCharts() {
  for (const chart of Object.values(Chart.instances)) {
    if (!chart.canvas.isConnected) chart.destroy();
  }
}

const WEEK_MS = 7 * format.DAY_MS;
const FORECAST_HORIZON_MS = 30 * format.DAY_MS;

/** Returns a straight line with enough points for tooltips. */
const straightLine = (startMs, lengthMs, from, to) =>
  Array.from({ length: 25 }, (_, i) => [startMs + (lengthMs * i) / 24, from + ((to - from) * i) / 24]);

/** Returns the series that extends a disk's usage to its limit, or for one week if that is over a month away. */
export function forecastSeries(disk, limitRatio, nowMs, label = "Forecast") {
  const leftMs = disk.forecast?.full_ms - nowMs;
  if (!(leftMs > 0)) return [];
  const lengthMs = leftMs <= FORECAST_HORIZON_MS ? leftMs : WEEK_MS;
  const end = disk.usage_ratio + ((limitRatio - disk.usage_ratio) * lengthMs) / leftMs;
  return [{ label, tone: "warning", dashed: true, points: straightLine(nowMs, lengthMs, disk.usage_ratio, end) }];
}

/** Returns the series for the API's `disk_after_step`. It covers twice the time that `disk` has left, from 7 to 30 days. */
export function afterStepSeries(after, disk, limitRatio, nowMs) {
  const leftMs = (disk.forecast?.full_ms ?? nowMs) - nowMs;
  const perMs = Math.max(after.ratio_per_day, 0) / format.DAY_MS;
  const untilLimitMs = perMs > 0 ? Math.max(limitRatio - after.usage_ratio, 0) / perMs : Infinity;
  const lengthMs = Math.min(Math.max(2 * leftMs, WEEK_MS), FORECAST_HORIZON_MS, untilLimitMs);
  const line = straightLine(nowMs, lengthMs, after.usage_ratio, after.usage_ratio + perMs * lengthMs);
  return {
    label: `With step ${after.step}${after.conditional ? ", if other backlogs keep growing" : ""}`,
    tone: "good",
    dashed: true,
    points: [[nowMs, disk.usage_ratio], ...line],
  };
}

/** Returns a horizontal line at a bookie's usage limit that spans the given series. */
export function limitSeries(limitRatio, series) {
  const times = series.flatMap((line) => line.points.map(([ms]) => ms));
  const points = [Math.min(...times), Math.max(...times)].map((ms) => [ms, limitRatio]);
  return { label: `Limit (${format.percent(limitRatio)})`, tone: "critical", dashed: true, guide: true, points };
}

export const USAGE_AXIS = { format: format.percent, max: 1 };
