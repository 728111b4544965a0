import { address, onNavigation, restorePosition } from "./address.js";
import { byId, many, setText, show as showElement, span } from "./dom.js";
import { showHead, showTab } from "./head.js";
import { lastFailover, showFailover, showFailovers, showHistory, showLeader } from "./leader.js";
import { showNodes, showReplicas } from "./replicas.js";
import { showClocks } from "./clocks.js";
import { showReleases } from "./releases.js";
import { showDetails } from "./details.js";
import { showAllEffects, showEffects } from "./effects.js";
import { openView, showInspector } from "./inspector.js";
import { arrangeForPartitions, findKey, showPartitions } from "./partitions.js";
import { gauge, note, parse, showCharts } from "./charts.js";
import { isShown } from "./patch.js";
import { send, whyNot } from "./requests.js";
import * as token from "./token.js";

const EVERY_MILLIS = 1000;
/** Often enough for the title of a tab in the background. */
const HIDDEN_EVERY_MILLIS = 10_000;
const PATIENCE_MILLIS = 4000;
const OLD_MILLIS = 3000;

/** The way to where the node lists its groups. */
const ROOT = /\/groups\/[^/]+\/$/.test(location.pathname) ? "../../" : "";

/** The last that the node said, and when; and why it says nothing now. */
let known = null;
let knownAt = 0;
let trouble = null;

async function read(path) {
  const answer = await send(path, "GET", PATIENCE_MILLIS);
  if (path.startsWith("v1/")) token.letIn();
  if (answer.ok) return answer;
  const problem = await answer.json().catch(() => ({}));
  throw new Error(problem.detail ?? "HTTP status " + answer.status);
}

/** All of one moment, or nothing. */
async function ask() {
  const [cluster, status, metrics] = await Promise.all([
    read("v1/cluster").then(a => a.json()),
    read("v1/status").then(a => a.json()),
    read("metrics").then(a => a.text())]);
  const placement = status.partitioned ? await (await read("v1/partitions")).json() : null;
  return { cluster, status, placement, sample: sampleOf(cluster, status, parse(metrics)) };
}

/** The commits of two samples can be compared only if they lack the same partitions. */
function sampleOf(cluster, status, metrics) {
  const at = performance.now();
  if (!status.partitioned) {
    const commits = cluster.replicas.filter(r => r.reachable).map(r => r.commitIndex);
    return { at, commit: Math.max(0, ...commits), metrics };
  }
  const names = new Set(cluster.partitions.map(p => p.name));
  return { at, commit: status.committedEntries, lacks: status.unanswered.map(p => p.name).join(),
    metrics: metrics.filter(m => names.has(m.labels.group)) };
}

/** A request may still be in flight, so without a failure the status is old only after its timeout. */
const isOld = () => Date.now() - knownAt > (trouble === null ? EVERY_MILLIS + PATIENCE_MILLIS : OLD_MILLIS);

function showBanner(sinceMillis) {
  const stale = trouble !== null && isOld();
  byId("main").classList.toggle("stale", known !== null && isOld());
  showElement("banner", stale);
  if (!stale) return;
  setText("banner", trouble + (known === null
    ? " It has not answered since this page was opened."
    : " What is shown is " + span(sinceMillis) + " old."));
}

function show() {
  // There is nothing to show before the node has let us in.
  const covered = known === null && token.isAsking();
  for (const id of ["main", "seen", "nodes", "health"]) byId(id).hidden = covered;
  if (known === null) showTab(covered ? "Token required" : "No status", "unknown");
  if (covered) return;
  const sinceMillis = Date.now() - knownAt;
  showBanner(sinceMillis);
  showCharts();
  if (known === null) return;
  const { cluster, status, sample } = known;
  showHead(known, isOld() ? sinceMillis : null, ROOT);
  if (status.partitioned) {
    if (byId("partitions").hidden) arrangeForPartitions();
    showPartitions(known, ROOT);
    showNodes(cluster, status.replica, sinceMillis);
    showAllEffects(status);
    showFailovers(cluster.partitions, status.failoverBound);
  } else {
    showReplicas(cluster, status.replica, sinceMillis);
    showEffects(cluster.replicas);
    showFailover(lastFailover(cluster.replicas), status.failoverBound);
  }
  showReleases(cluster.rules);
  showInspector(status);
  showClocks(cluster.clock);
  showHistory(status.history, knownAt);
  const keys = gauge(sample.metrics, "ringfence_keys");
  setText("counts", keys === null ? "" : many(keys, "key", "keys") + ", "
    + many(gauge(sample.metrics, "ringfence_leases"), "lease", "leases") + " held");
  showLeader(cluster.replicas);
  showDetails(cluster.replicas);
}

/**
 * Shows what the address names. A link that is still on the page keeps the focus and the position.
 * Otherwise the page goes to where it was at this address, or else to the view.
 */
async function navigate(origin) {
  if (known === null) return;
  const lookup = findKey(ROOT);
  if (origin === byId("find-key")) return;
  if (!await openView()) return;
  await lookup;
  if (origin !== null && isShown(origin)) return;
  if (restorePosition() || !address().view) return;
  byId("inspector").scrollIntoView();
  byId("inspector").focus({ preventScroll: true });
}

async function look() {
  const first = known === null;
  try {
    known = await ask();
    knownAt = Date.now();
    trouble = null;
    note(known.sample);
  } catch (failure) {
    if (failure instanceof token.NotLetIn && known === null) return show();
    trouble = whyNot(failure);
    note(null);
  }
  show();
  if (first) navigate(null);
}

/** One look after the other. A page that lacks the token asks nothing. */
async function go() {
  let lookedAt = 0;
  while (true) {
    const begun = performance.now();
    const due = !document.hidden || Date.now() - lookedAt >= HIDDEN_EVERY_MILLIS;
    if (due && !token.isAsking()) {
      lookedAt = Date.now();
      await look();
    }
    const rest = EVERY_MILLIS - (performance.now() - begun);
    await new Promise(resume => setTimeout(resume, Math.max(100, rest)));
  }
}

function showIfOld() {
  if (trouble !== null || (known !== null && !document.hidden && isOld())) show();
}

onNavigation(navigate);
setInterval(showIfOld, EVERY_MILLIS);
document.addEventListener("visibilitychange", showIfOld);
// A browser may put a tab in the background to sleep, and keeps its title.
document.addEventListener("freeze", () => showTab("Ringfence", "unknown"));
go();
