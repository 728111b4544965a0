import { el, fill } from "./dom.js";

const POINTS = 120;
const WINDOW = 10;
const SVG = "http://www.w3.org/2000/svg";

const REQUESTS = "ringfence_request_latency_seconds";
const GAUGES = ["ringfence_keys", "ringfence_leases"];

/** Prometheus text, of the metrics that the page shows: [{ name, labels, value }]. */
export function parse(text) {
  const found = [];
  for (const line of text.split("\n")) {
    const m = /^(ringfence_[a-z_]+)(?:\{(.*)\})? (\S+)$/.exec(line);
    if (!m || !(m[1].startsWith(REQUESTS) || GAUGES.includes(m[1]))) continue;
    const labels = {};
    for (const [, key, value] of (m[2] ?? "").matchAll(/([a-z_]+)="([^"]*)"/g)) labels[key] = value;
    found.push({ name: m[1], labels, value: Number(m[3]) });
  }
  return found;
}

export const gauge = (samples, name) => samples.find(s => s.name === name)?.value ?? null;

const sum = (samples, name, fits) => samples
  .filter(s => s.name === name && fits(s.labels)).reduce((all, s) => all + s.value, 0);

/** Upper bound of the bucket in which that share of what came between two samples lies. */
function quantile(share, before, after, fits) {
  const buckets = new Map();
  const add = (samples, sign) => samples
    .filter(s => s.name === REQUESTS + "_bucket" && fits(s.labels))
    .forEach(s => buckets.set(Number(s.labels.le.replace("+Inf", "Infinity")),
      (buckets.get(Number(s.labels.le.replace("+Inf", "Infinity"))) ?? 0) + sign * s.value));
  add(after, 1);
  add(before, -1);
  const steps = [...buckets].sort((a, b) => a[0] - b[0]);
  const all = steps.length ? steps[steps.length - 1][1] : 0;
  if (all <= 0) return null;
  let low = 0;
  let under = 0;
  for (const [bound, upTo] of steps) {
    if (upTo >= share * all) {
      if (bound === Infinity) return low * 1000;
      return 1000 * (low + (bound - low) * (share * all - under) / Math.max(1, upTo - under));
    }
    low = bound;
    under = upTo;
  }
  return low * 1000;
}

const done = kind => labels => labels.outcome === "done" && labels.kind === kind;
const notDone = labels => labels.outcome !== "done";

const rate = (of, a, b) => Math.max(0, (of(b) - of(a)) / ((b.at - a.at) / 1000));
const answered = fits => s => sum(s.metrics, REQUESTS + "_count", fits);
const ms = (kind, share) => (a, b, old) => quantile(share, old.metrics, b.metrics, done(kind));

const CHARTS = [
  { title: "Committed by the group", unit: "entries/s", lines: [
    ["", (a, b) => a.lacks === b.lacks ? rate(s => s.commit, a, b) : null]] },
  { title: "Requests at this node", unit: "/s", lines: [
    ["commands", (a, b) => rate(answered(done("command")), a, b)],
    ["queries", (a, b) => rate(answered(done("query")), a, b)],
    ["not done", (a, b) => rate(answered(notDone), a, b)]] },
  { title: "Commands at this node", unit: "ms", lines: [
    ["p50", ms("command", 0.5)], ["p99", ms("command", 0.99)]] },
  { title: "Queries at this node", unit: "ms", lines: [
    ["p50", ms("query", 0.5)], ["p99", ms("query", 0.99)]] },
];

let notedAt = null;
const samples = [];
const points = CHARTS.map(chart => chart.lines.map(() => []));

/** What was read just now: { at, commit, lacks, metrics }; null when the node did not answer. */
export function note(sample) {
  const last = samples[samples.length - 1];
  if (sample) samples.push(sample);
  if (samples.length > WINDOW) samples.shift();
  // Each point is one second, also if the page has asked less often.
  const steps = Math.max(1, Math.min(POINTS, Math.round((Date.now() - (notedAt ?? Date.now())) / 1000)));
  notedAt = Date.now();
  CHARTS.forEach((chart, i) => chart.lines.forEach(([, value], j) => {
    const now = sample && last ? value(last, sample, samples[0]) : null;
    points[i][j] = [...points[i][j], ...Array(steps).fill(now)].slice(-POINTS);
  }));
  // A process that began anew counts from 0.
  if (!sample) samples.length = 0;
}

const shown = n => n === null || n === undefined ? "–"
  : n >= 100 ? Math.round(n).toLocaleString("en") : n >= 10 ? n.toFixed(1) : n.toFixed(2);

/** A round number not below that. */
function top(n) {
  if (n <= 0) return 1;
  const power = 10 ** Math.floor(Math.log10(n));
  return [1, 2, 5, 10].map(f => f * power).find(f => f >= n);
}

function polylines(values, max) {
  const found = [];
  let run = [];
  const end = () => { if (run.length) found.push(run); run = []; };
  values.forEach((v, i) => {
    if (v === null) end();
    else run.push((i + POINTS - values.length) * (100 / (POINTS - 1)) + ","
      + (100 - 96 * Math.min(1, v / max)).toFixed(1));
  });
  end();
  return found.map(each => (each.length === 1 ? [...each, ...each] : each).join(" "));
}

function drawn(chart, lines) {
  const values = lines.flat().filter(v => v !== null);
  const max = top(Math.max(0, ...values));
  const svg = document.createElementNS(SVG, "svg");
  svg.setAttribute("viewBox", "0 0 100 100");
  svg.setAttribute("preserveAspectRatio", "none");
  svg.setAttribute("role", "img");
  const now = lines.map((line, j) =>
    (chart.lines[j][0] + " " + shown(line[line.length - 1]) + " " + chart.unit).trim());
  svg.setAttribute("aria-label", chart.title + ", now: " + now.join(", "));
  lines.forEach((line, j) => polylines(line, max).forEach(run => {
    const polyline = document.createElementNS(SVG, "polyline");
    polyline.setAttribute("points", run);
    polyline.setAttribute("class", "line-" + j);
    svg.append(polyline);
  }));
  const keys = lines.map((line, j) => el("span", {},
    el("span", { class: "key dot-" + j }), " " + now[j]));
  return el("figure", {}, el("figcaption", {}, el("b", {}, chart.title), ...keys),
    svg, el("small", {}, el("span", {}, "0 to " + shown(max) + " " + chart.unit),
      el("span", {}, "last " + POINTS + " s")));
}

export function showCharts() {
  fill("charts", ...CHARTS.map((chart, i) => drawn(chart, points[i])));
}
