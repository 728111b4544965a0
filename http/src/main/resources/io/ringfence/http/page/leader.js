import { byId, count, el, fill, moment, part, seconds, setText, show, span } from "./dom.js";

const PHASES =
  ["WAITING", "PROBING", "CAMPAIGNING", "FOUNDING", "RECOVERING", "FENCING", "SERVING"];
const STRIP_MILLIS = 24 * 60 * 60_000;
const HISTORY_ROWS = 6;
const FAILOVERS_MAX = 8;

const STEPS = {
  detected: "The loss was noticed",
  started: "The next leader started",
  probed: "A majority hears no other leader",
  granted: "A majority granted the new epoch",
  recovered: "The leader has the best log of that majority",
  fenced: "An entry of the new epoch is committed",
  serving: "The nodes know the new leader",
};

function describe(state) {
  if (state.state === "serving") return "Serving, epoch " + count(state.epoch);
  return (state.state === "poisoned" ? "Failed: " : "Not serving: ") + state.reason;
}

export function showLeader(replicas) {
  const leading = replicas.filter(r => r.reachable && r.phase).sort((a, b) => b.term - a.term)[0];
  setText("leader", leading
    ? "The leader is on " + leading.replica + ", in epoch " + count(leading.term) + "."
    : "No node that answers has a leader.");
  fill("phases", ...PHASES.map(name => el("li", {
    "data-phase": name, "aria-current": name === leading?.phase ? "step" : null },
    name.toLowerCase())));
}

/** One change for each time without service, with the reason that held longest. */
function merged(history, readAt) {
  const changes = [];
  history.forEach((h, i) => {
    const held = h.agoMillis - (history[i + 1]?.agoMillis ?? 0);
    const last = changes[changes.length - 1];
    if (h.state !== "not-serving" || last?.state !== h.state) {
      changes.push({ ...h, held, since: readAt - h.agoMillis });
    } else if (held > last.held) {
      Object.assign(last, { held, reason: h.reason });
    }
  });
  return changes;
}

/** What the node knows since it started: { state, epoch, reason, agoMillis }, oldest first. */
export function showHistory(history, readAt) {
  const changes = merged(history, readAt);
  const from = Math.max(changes[0].since, readAt - STRIP_MILLIS);
  const whole = Math.max(1, readAt - from);
  const end = i => (i + 1 < changes.length ? changes[i + 1].since : readAt);
  const within = (h, i) => Math.max(0, end(i) - Math.max(h.since, from));
  fill("strip", ...changes.map((h, i) => part(h.state, within(h, i) / whole)));
  const served = changes.reduce((sum, h, i) =>
    h.state === "serving" ? sum + within(h, i) : sum, 0);
  byId("strip").setAttribute("aria-label",
    "Serving for " + span(served) + " of the last " + span(whole));
  fill("history-rows", ...changes
    .map((h, i) => el("tr", {},
      el("td", { class: "nowrap" }, moment(h.since)),
      el("td", { class: h.state === "serving" ? "good" : "bad" }, describe(h)),
      el("td", { class: "nowrap" }, span(end(i) - h.since))))
    .reverse().slice(0, HISTORY_ROWS));
}

/** The replica that led after it. */
export const lastFailover = replicas => replicas.filter(r => r.lastFailover)
  .sort((a, b) => b.lastFailover.epoch - a.lastFailover.epoch)[0];

/** The last failover of each partition that had one, the newest first. */
export function showFailovers(partitions, bound) {
  const [newest, ...earlier] = partitions
    .map(({ name, replicas }) => ({ name, ...lastFailover(replicas ?? []) }))
    .filter(p => p.lastFailover)
    .sort((a, b) => b.lastFailover.servedAtMillis - a.lastFailover.servedAtMillis);
  showFailover(newest, bound, " " + newest?.name);
  const listed = earlier.slice(0, FAILOVERS_MAX).map(({ name, lastFailover: { lost, ...last } }) =>
    name + " (" + (last.servedAtMillis ? moment(last.servedAtMillis) + ", " : "") + lost + " lost)");
  const more = earlier.length - listed.length;
  show("failovers", earlier.length > 0);
  setText("failovers", "Before that: " + listed.join(", ") + (more ? " and " + more + " more." : "."));
}

/** Of the replica that led after it, if there was one. */
export function showFailover(next, bound, what = "") {
  setText("bound", "Expected failover: " + seconds(bound.endedMillis) + " after a crash, "
    + seconds(bound.silentMillis) + " if a node hangs.");
  show("phases-of-failover", Boolean(next));
  if (!next) {
    setText("failover", "No failover since the nodes started.");
    return;
  }
  const last = next.lastFailover;
  const ends = Object.entries(last.millis);
  const whole = ends.length ? ends[ends.length - 1][1] : 0;
  const when = last.servedAtMillis ? moment(last.servedAtMillis) + ": " : "";
  setText("failover", when + last.lost + " was lost. " + next.replica + " led" + what + " "
    + seconds(whole, whole < 1000 ? 2 : 1) + " after that was noticed, in epoch " + count(last.epoch) + ".");
  // The first phase is the moment from which all is counted.
  const steps = ends.slice(1).map(([phase, end], i) =>
    ({ phase, end, took: end - ends[i][1], kind: "step-" + (i % 8) }));
  fill("timeline", ...steps.map(s =>
    part(s.kind, whole > 0 ? s.took / whole : 0)));
  byId("timeline").setAttribute("aria-label",
    steps.map(s => s.phase + " " + span(s.took)).join(", "));
  fill("failover-rows", ...steps.map(s => el("tr", {},
    el("th", { scope: "row" }, el("span", { class: "key " + s.kind }), s.phase,
      el("small", {}, STEPS[s.phase] ?? "")),
    el("td", { class: "number" }, span(s.took)), el("td", { class: "number" }, span(s.end)))));
}
