import { address, go, href } from "./address.js";
import { byId, bytes, count, el, fill, many, setText, show, span } from "./dom.js";
import { LAG_MILLIS } from "./effects.js";
import { request, whyNot } from "./requests.js";

/** The partition of the key that was looked up. */
let found = null;

/** The page of a partition on its leader's node. Any other node redirects there. */
function link(row, nodes, root) {
  const url = nodes.find(n => n.node === row.leader)?.url ?? "";
  const base = /^https?:\/\//.test(url) ? url + "/" : root;
  return el("a", { href: base + "groups/" + row.name + "/" }, row.name);
}

function heading(node) {
  const state = [node.zone, node.reachable ? "" : "down", node.draining ? "draining" : ""];
  return el("th", { scope: "col", class: node.reachable ? null : "bad" },
    el("b", {}, node.node), " " + state.filter(Boolean).join(", "),
    el("small", {}, many(node.replicas, "replica", "replicas") + ", leads " + node.leaders),
    node.liveBytes === null ? null : el("small", {}, bytes(node.liveBytes) + " of heap"));
}

/** The kind of a cell, its text, and perhaps a reason. */
function role(row, node) {
  const status = row.statuses.find(r => r.replica === node && r.reachable);
  if (status?.rules?.halted) return ["missing", "halted", status.rules.halted];
  if (status?.quarantine) return ["missing", "quarantined", status.quarantine];
  const replica = row.replicas.find(r => r.node === node);
  if (row.move?.to === node) {
    const percent = replica?.receivedPercent ?? null;
    return ["moving", "arriving" + (percent === null ? "" : ", " + percent + " %")];
  }
  if (!row.nodes.includes(node)) return replica ? ["moving", "deleting"] : [null, ""];
  if (!replica) return ["missing", "down"];
  if (row.move?.from === node && !row.move.grows) return ["moving", "leaving"];
  if (row.leader === node) return ["leading", "leader"];
  if (replica.ready) return ["following", "follower"];
  if (replica.role === "failed") return ["missing", "failed", status?.serving.reason];
  return ["missing", row.leader ? "behind" : "no leader"];
}

function backlog({ waiting, ageMillis, held, parked, waitsFor }) {
  const by = waitsFor.length ? ", held up by " + waitsFor.join(", ") : "";
  const kind = ageMillis >= LAG_MILLIS || held || parked ? "warn" : waiting ? "" : "none";
  return el("td", { class: "backlog " + kind },
    [waiting && count(waiting) + " for " + span(ageMillis) + by, held && count(held) + " held",
      parked && count(parked) + " parked"].filter(Boolean).join("; ") || "–");
}

function line(row, nodes, root) {
  const size = Math.max(0, ...row.replicas.map(r => r.bytes));
  return el("tr", { "data-key": row.name, "aria-current": row.partition === found ? "true" : null },
    el("th", { scope: "row" }, link(row, nodes, root),
      row.silent ? el("small", { class: "bad" }, "does not answer") : null),
    ...nodes.map(({ node }) => {
      const [kind, text, title] = role(row, node);
      return el("td", {}, kind ? el("span", { class: "cell " + kind, title, "data-node": node }, text) : null);
    }),
    el("td", { class: "number" }, bytes(size)), backlog(row.messages));
}

/** Makes room for the partitions: what concerns only their table goes to the details. */
export function arrangeForPartitions() {
  show("partitions", true);
  show("table", true);
  setText("replicas-title", "Nodes");
  setText("details-title", "Details: the placement table");
  setText("history-title", "Serving by the table, since this node started");
  byId("failover").parentElement.classList.add("wide");
  byId("details").append(byId("clocks"), byId("history").parentElement);
}

export function showPartitions({ placement, cluster, status }, root) {
  const { nodes } = placement;
  if (placement.entities || status.kinds?.length) byId("key-text").placeholder = "KIND/KEY";
  const partitions = placement.partitions.map(row => ({ ...row,
    statuses: cluster.partitions.find(p => p.partition === row.partition)?.replicas ?? [],
    silent: status.unanswered.some(p => p.partition === row.partition) }));
  setText("table", "The table says which nodes host which partition. " + cluster.table.summary);
  const moves = partitions.filter(row => row.move)
    .map(row => row.name + (row.move.grows ? ": a new replica" : " from " + row.move.from)
      + " to " + row.move.to);
  show("moves", moves.length > 0);
  setText("moves", "Moving " + moves.join(", ") + ".");
  fill("grid",
    el("thead", {}, el("tr", {}, el("th", { scope: "col" }, "Partition"), ...nodes.map(heading),
      el("th", { scope: "col", class: "number" }, "Stored"),
      el("th", { scope: "col" }, "Messages waiting"))),
    el("tbody", {}, ...partitions.map(row => line(row, nodes, root))));
}

/** Looks up the key that the address names. */
export async function findKey(root) {
  const { find: key = "" } = address();
  byId("key-text").value = key;
  const [partition, ...text] = !key ? [null] : await request("v1/partitions?" + new URLSearchParams({ key })).then(
    ({ nodes, partitions: [row] }) => row
      ? [row.partition, "It is in ", link(row, nodes, root), "."] : [null, "The partitions do not exist yet."],
    failure => [null, whyNot(failure)]);
  if (key !== (address().find ?? "")) return;
  found = partition;
  fill("key-found", ...text);
}

byId("find-key").addEventListener("submit", event => {
  event.preventDefault();
  go(href({ ...address(), find: byId("key-text").value }), byId("find-key"));
});
