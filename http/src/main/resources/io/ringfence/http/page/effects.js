import { bytes, count, el, many, setText, show, span, table } from "./dom.js";

const COLUMNS = ["Outbox", "Events", "Size", "Next event", "Waiting for", "Dead letters"];

/** Timers that are due fire within this time, unless something is wrong. */
const LATE_MILLIS = 1000;

function row(outbox) {
  const { name, oldest, oldestPosition, problem } = outbox;
  const position = oldestPosition == null ? "" : "." + oldestPosition;
  return { replica: null, away: false, notes: problem ? [el("span", { class: "bad" }, problem)] : [],
    cells: [
      el("th", { scope: "row" }, name), el("td", {}, count(outbox.events)),
      el("td", {}, bytes(outbox.bytes)),
      el("td", {}, oldest ? oldest.epoch + "/" + oldest.index + position : "–"),
      el("td", {}, oldest ? span(outbox.ageMillis) : "–"),
      el("td", { class: outbox.deadLetters ? "warn" : null }, count(outbox.deadLetters ?? 0))] };
}

/** Only the leader's node delivers, so only its status has the failures. */
export function showEffects(replicas) {
  const leader = replicas.filter(r => r.reachable && r.role === "leader")
    .sort((a, b) => b.term - a.term)[0];
  show("effects", Boolean(leader?.timers));
  if (!leader?.timers) return;
  const { timers, outboxes } = leader;
  const late = timers.lateMillis < LATE_MILLIS ? ""
    : "; the earliest is overdue by " + span(timers.lateMillis);
  setText("timers", many(timers.count, "timer is", "timers are") + " scheduled" + late + ".");
  show("outboxes", outboxes.length > 0);
  table("outboxes", COLUMNS, [{ rows: outboxes.map(row) }]);
}
