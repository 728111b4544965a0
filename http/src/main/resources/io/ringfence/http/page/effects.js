import { bytes, count, el, many, setText, show, span, table } from "./dom.js";
import { showRepairs } from "./repairs.js";
import { LETTERS, byText } from "./requests.js";

const COLUMNS = ["Outbox", "Events", "Size", "Next event", "Waiting for", "Dead letters"];

/** Timers that are due fire within this time, unless something is wrong. */
const LATE_MILLIS = 1000;

/** Events, rows and messages are normally delivered within this time. */
export const LAG_MILLIS = 10_000;

/** Of one outbox. Its partitions mostly have the same problem, at different events. */
const PROBLEMS_MAX = 3;

function row(outbox) {
  const { name, oldest, oldestPosition, problem } = outbox;
  const position = oldestPosition == null ? "" : "." + oldestPosition;
  return { key: name, notes: problem ? [el("span", { class: "bad" }, problem)] : [],
    cells: [
      el("th", { scope: "row" }, name), el("td", {}, count(outbox.events)),
      el("td", {}, bytes(outbox.bytes)),
      el("td", {}, oldest ? oldest.epoch + "/" + oldest.index + position : "–"),
      el("td", {}, oldest ? span(outbox.ageMillis) : "–"),
      el("td", { class: outbox.deadLetters ? "warn" : null }, count(outbox.deadLetters ?? 0))] };
}

export const isMessages = outbox => outbox.name.startsWith("to.");

export const isKept = outbox => outbox.name.startsWith("kept.");
export const kindOf = name => name.slice("kept.".length);

const where = o => (o.group ?? "this partition") + (isMessages(o) ? " " + o.name : "");
const sentences = (all, text) => byText(all.filter(text).map(o => [where(o), text(o)]));

function problemNotes(all) {
  const problems = sentences(all, o => o.problem);
  const more = problems.length - PROBLEMS_MAX;
  return [...problems.slice(0, PROBLEMS_MAX).map(text => el("span", { class: "bad" }, text)),
    ...(more > 0 ? ["And " + more + " more, which ringfence outbox list shows."] : [])];
}

/** The outboxes include the status of each table of states in each partition. */
function showTables(tables, outboxes) {
  show("tables", tables.length > 0);
  table("tables", ["Table", "State"], [{ rows: tables.map(({ name, summary }) => ({
    key: name, notes: problemNotes(outboxes.filter(o => o.table?.name === name)),
    cells: [el("th", { scope: "row" }, name), el("td", {}, summary)] })) }]);
}

const total = (all, field) => all.reduce((sum, o) => sum + (o[field] ?? 0), 0);
const oldestAge = all => total(all, "events") ? span(Math.max(...all.map(o => o.ageMillis))) : "–";

function showKept(outboxes) {
  const names = [...new Set(outboxes.filter(isKept).map(o => o.name))].sort();
  show("kept", names.length > 0);
  table("kept", ["Retention", "Kept events", "Size", "Oldest"], [{ rows: names.map(name => {
    const all = outboxes.filter(o => o.name === name);
    return { key: name, notes: problemNotes(all), cells: [
      el("th", { scope: "row" }, name), el("td", {}, count(total(all, "events"))),
      el("td", {}, bytes(total(all, "bytes"))), el("td", {}, oldestAge(all))] };
  }) }]);
}

/** One outbox in all partitions, with a note for each problem. */
function sumRow([name, all]) {
  const sum = field => total(all, field);
  const dead = sentences(all, o => o.deadLetters && many(o.deadLetters, ...LETTERS));
  const stopped = all.filter(o => o.stopped).length;
  return { key: name,
    notes: [...problemNotes(all),
      ...(dead.length ? [el("span", { class: "warn" }, dead.join(" "))] : [])],
    cells: [
      el("th", { scope: "row" }, name), el("td", {}, count(sum("events"))),
      el("td", {}, bytes(sum("bytes"))),
      el("td", { class: stopped ? "bad" : null }, stopped ? count(stopped) : "–"),
      el("td", {}, oldestAge(all)),
      el("td", { class: dead.length ? "warn" : null }, count(sum("deadLetters")))] };
}

function showTimers(timers, rest) {
  const late = timers.lateMillis < LATE_MILLIS ? ""
    : "; the earliest is overdue by " + span(timers.lateMillis);
  setText("timers", many(timers.count, "timer is", "timers are") + " scheduled" + late + "." + rest);
}

/** Pairs of a name and the outboxes that have it in the partitions, in the order of the names. */
function byName(outboxes) {
  const found = new Map();
  for (const each of outboxes.filter(o => !o.table && !isKept(o))) {
    const name = isMessages(each) ? "messages between partitions" : each.name;
    found.set(name, [...found.get(name) ?? [], each]);
  }
  return [...found].sort(([a], [b]) => a.localeCompare(b));
}

/** The sums over the partitions that answer. */
export function showAllEffects({ timers, outboxes, tables = [], unanswered }) {
  show("effects", true);
  showTimers(timers, unanswered.length
    ? " These figures lack " + unanswered.map(p => p.name).join(", ") + "." : "");
  const rows = byName(outboxes).map(sumRow);
  show("outboxes", rows.length > 0);
  table("outboxes", COLUMNS.with(3, "Stopped"), [{ rows }]);
  showKept(outboxes);
  showTables(tables, outboxes);
  showRepairs(outboxes);
}

/** Only the leader's node delivers, so only its status has the failures. */
const leaderOf = replicas => replicas.filter(r => r.reachable && r.role === "leader")
  .sort((a, b) => b.term - a.term)[0];

/** The tables and the outboxes that are behind by more than a moment: [{ name, text }]. */
export function lags(status, replicas) {
  const outboxes = (status.partitioned ? status : leaderOf(replicas))?.outboxes ?? [];
  const tables = status.partitioned ? status.tables ?? [] : outboxes.flatMap(o => o.table ?? []);
  return [
    ...tables.filter(t => t.lagEntries > 0 && t.lagMillis >= LAG_MILLIS).map(t => ({ name: t.name,
      text: "The table " + t.name + " is " + many(t.lagEntries, "entry", "entries") + " behind, by "
        + span(t.lagMillis) })),
    ...byName(outboxes).filter(([, all]) => all.some(o => o.events > 0 && o.ageMillis >= LAG_MILLIS))
      .map(([name, all]) => ({ name, text: (isMessages(all[0]) ? "The " + name + " are " : "The outbox " + name + " is ")
        + many(total(all, "events"), "event", "events") + " behind, by " + oldestAge(all) }))];
}

export function showEffects(replicas) {
  const leader = leaderOf(replicas);
  show("effects", Boolean(leader?.timers));
  if (!leader?.timers) return;
  const { timers, outboxes } = leader;
  showTimers(timers, "");
  const rows = outboxes.filter(o => !o.table && !isKept(o)).map(row);
  show("outboxes", rows.length > 0);
  table("outboxes", COLUMNS, [{ rows }]);
  showKept(outboxes);
  showTables(outboxes.flatMap(o => o.table ?? []), outboxes);
}
