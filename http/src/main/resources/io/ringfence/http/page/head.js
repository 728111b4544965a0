// The first screen: the health, the problems, and the tab's title and icon.
import { byId, el, fill, many, setText, show, span } from "./dom.js";
import { lags } from "./effects.js";

const COLORS = { healthy: "#2da44e", degraded: "#d9922a", unknown: "#8c959f" };

/** A node may name any address: only one of a page becomes a link. It leads to the same view. */
function link(r, self) {
  if (r.replica === self) return el("b", { "aria-current": "page" }, r.replica);
  const page = r.process?.page ?? "";
  return /^https?:\/\//.test(page) ? el("a", { href: page + location.hash }, r.replica)
    : el("span", {}, r.replica);
}

/** Only a node with several groups names them. */
function showGroups(names, shown, root) {
  show("groups", names.length > 1);
  fill("groups", "Groups: ", ...names.map(name => name === shown
    ? el("b", { "aria-current": "page" }, name)
    : el("a", { href: root + "groups/" + name + "/" }, name)));
}

/** The problems of a group with partitions have a section of their own. */
function headline({ summary, problems = [] }, lagging) {
  const text = problems.length
    ? summary.replace(problems.join(". "), many(problems.length, "problem", "problems")) : summary;
  return lagging.length ? text + ". Lagging: " + lagging.map(each => each.name).join(", ") : text;
}

/** The summary of a group without partitions names all problems but the nodes that are down. */
function showProblems({ health, replicas }) {
  const problems = health.problems ?? replicas.filter(r => !r.reachable).map(r => "The node "
    + r.replica + " is down or unreachable: restart it, or see ringfence member replace");
  show("problems", problems.length > 0);
  fill("problem-list", ...problems.map(text => el("li", { "data-key": text.replace(/\d/g, "") }, text)));
}

/** The state is that of the pill. The icon is a ring while it is unknown. */
export function showTab(text, state) {
  const title = [text, byId("group").textContent].filter(Boolean).join(" – ");
  if (document.title !== title) document.title = title;
  const color = COLORS[state] ?? "#cf222e";
  const icon = "data:image/svg+xml," + encodeURIComponent("<svg xmlns='http://www.w3.org/2000/svg'"
    + " viewBox='0 0 16 16'><circle cx='8' cy='8' r='6' stroke-width='2' stroke='" + color
    + "' fill='" + (state === "unknown" ? "none" : color) + "'/></svg>");
  if (byId("icon").getAttribute("href") !== icon) byId("icon").setAttribute("href", icon);
}

/** The age is null while the status is current. */
export function showHead({ cluster, status }, ageMillis, root) {
  const { replicas, health } = cluster;
  const old = ageMillis !== null;
  const lagging = lags(status, replicas);
  const warned = health.state === "healthy" && (health.problems?.length > 0 || lagging.length > 0
    || replicas.some(r => r.heap?.warning) || cluster.strangers?.length > 0);
  const state = old ? "unknown" : warned ? "degraded" : health.state;
  setText("group", cluster.group ?? "");
  showTab(old ? "No status for " + span(ageMillis) : headline(health, lagging), state);
  byId("health").dataset.state = state;
  setText("health", (old ? "Last known: " : "") + headline(health, lagging));
  fill("nodes", "Nodes: ", ...replicas.map(r => link(r, status.replica)));
  showGroups(status.groups ?? [], cluster.group, root);
  const version = status.process?.version;
  setText("seen", "As " + status.replica + " sees it"
    + (old ? ", " + span(ageMillis) + " ago" : "") + (version ? ". Version " + version : ""));
  showProblems(cluster);
  show("lags", lagging.length > 0);
  fill("lag-list", ...lagging.map(({ name, text }) => el("li", { "data-key": name }, text)));
}
