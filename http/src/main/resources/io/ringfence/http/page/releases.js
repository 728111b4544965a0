import { byId, el, fill, setText, show } from "./dom.js";

function item({ active, summary, nodes }) {
  return el("li", {}, el("b", {}, active ? "Active: " : "Not active: "),
    summary + ", on " + (nodes.join(", ") || "no node"));
}

/** The active release comes first. Until a replica reports one, its version is 0. */
export function showReleases({ releases, summary, pending }) {
  show("releases", releases.some(r => r.version > 0));
  fill("release-list", ...releases.map(item));
  show("activation", summary !== null);
  setText("activation", summary ? summary[0].toUpperCase() + summary.slice(1) + "." : "");
  byId("activation").className = pending ? "warn" : "quiet";
}
