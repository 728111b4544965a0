import { byId, el, many, setText, span } from "./dom.js";
import { lastFailover, showFailover, showFailovers, showHistory, showLeader } from "./leader.js";
import { showNodes, showReplicas } from "./replicas.js";
import { showClocks } from "./clocks.js";
import { showReleases } from "./releases.js";
import { showDetails } from "./details.js";
import { showAllEffects, showEffects } from "./effects.js";
import { showInspector } from "./inspector.js";
import { arrangeForPartitions, findKeys, showPartitions } from "./partitions.js";
import { gauge, note, parse, showCharts } from "./charts.js";
import * as token from "./token.js";

const EVERY_MILLIS = 1000;
const PATIENCE_MILLIS = 4000;
const OLD_MILLIS = 3000;

/** The way to where the node lists its groups. */
const ROOT = /\/groups\/[^/]+\/$/.test(location.pathname) ? "../../" : "";

/** The last that the node said, and when; and why it says nothing now. */
let known = null;
let knownAt = 0;
let trouble = null;

async function read(path) {
  const answer = await fetch(path, {
    cache: "no-store", headers: token.headers(), signal: AbortSignal.timeout(PATIENCE_MILLIS) });
  if (answer.status === 401) throw new token.NotLetIn("it asks for another token");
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

function reasonOf(failure) {
  const lost = failure instanceof TypeError || failure.name === "TimeoutError";
  return lost ? "This node does not answer." : "This node says: " + failure.message + ".";
}

function showBanner(sinceMillis) {
  const banner = byId("banner");
  const stale = trouble !== null && (known === null || sinceMillis > OLD_MILLIS);
  byId("main").classList.toggle("stale", stale);
  banner.hidden = !stale;
  if (!stale) return;
  setText("banner", trouble + (known === null
    ? " It has not answered since this page was opened."
    : " What is shown is " + span(sinceMillis) + " old."));
}

/** A node may name any address: only one of a page becomes a link. */
function link(r, self) {
  if (r.replica === self) return el("b", { "aria-current": "page" }, r.replica);
  const page = r.process?.page ?? "";
  return /^https?:\/\//.test(page) ? el("a", { href: page }, r.replica) : el("span", {}, r.replica);
}

/** Only a node with several groups names them. */
function showGroups(names, shown) {
  byId("groups").hidden = names.length < 2;
  byId("groups").replaceChildren("Groups: ", ...names.map(name => name === shown
    ? el("b", { "aria-current": "page" }, name)
    : el("a", { href: ROOT + "groups/" + name + "/" }, name)));
}

/** The problems of a group with partitions have a section of their own. */
function headline({ summary, problems = [] }) {
  if (!problems.length) return summary;
  return summary.replace(problems.join(". "), many(problems.length, "problem", "problems"));
}

/** The summary of a group without partitions names all problems but the nodes that are down. */
function showProblems({ health, replicas }) {
  const problems = health.problems ?? replicas.filter(r => !r.reachable).map(r => "The node "
    + r.replica + " is down or unreachable: restart it, or see ringfence member replace");
  byId("problems").hidden = problems.length === 0;
  // The list is replaced only when it changes, so that a command in it can be selected.
  if (byId("problem-list").textContent !== problems.join("")) {
    byId("problem-list").replaceChildren(...problems.map(text => el("li", {}, text)));
  }
}

function showHead({ cluster, status }, sinceMillis) {
  const { replicas, health } = cluster;
  const old = sinceMillis > OLD_MILLIS;
  document.title = headline(health) + " – " + cluster.group;
  setText("group", cluster.group ?? "");
  const pill = byId("health");
  const warned = health.state === "healthy" && (health.problems?.length > 0
    || replicas.some(r => r.heap?.warning) || cluster.strangers?.length > 0);
  pill.dataset.state = old ? "unknown" : warned ? "degraded" : health.state;
  setText("health", (old ? "Last known: " : "") + headline(health));
  byId("nodes").replaceChildren("Nodes: ", ...replicas.map(r => link(r, status.replica)));
  showGroups(status.groups ?? [], cluster.group);
  const version = status.process?.version;
  setText("seen", "As " + status.replica + " sees it"
    + (old ? ", " + span(sinceMillis) + " ago" : "") + (version ? ". Version " + version : ""));
}

function show() {
  // There is nothing to show before the node has let us in.
  const covered = known === null && token.isAsking();
  for (const id of ["main", "seen", "nodes", "health"]) byId(id).hidden = covered;
  if (covered) return;
  const sinceMillis = Date.now() - knownAt;
  showBanner(sinceMillis);
  showCharts();
  if (known === null) return;
  const { cluster, status, sample } = known;
  showHead(known, sinceMillis);
  showProblems(cluster);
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

async function look() {
  try {
    known = await ask();
    knownAt = Date.now();
    trouble = null;
    note(known.sample);
  } catch (failure) {
    if (failure instanceof token.NotLetIn) {
      token.ask();
      if (known === null) return show();
    }
    trouble = reasonOf(failure);
    note(null);
  }
  show();
}

/** One look after the other; a page that nobody sees, or that lacks the token, asks nothing. */
async function go() {
  while (true) {
    const begun = performance.now();
    if (!document.hidden && !token.isAsking()) await look();
    const rest = EVERY_MILLIS - (performance.now() - begun);
    await new Promise(resume => setTimeout(resume, Math.max(100, rest)));
  }
}

findKeys(read, ROOT);
setInterval(() => { if (trouble !== null) show(); }, EVERY_MILLIS);
go();
