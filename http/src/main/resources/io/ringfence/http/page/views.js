// The views of the inspector: for each address, its route, its columns and the row of an item.
import { HELD, cell, entityLink, group, header, json, link, nameOf, notes, quiet, row, time, warn, when }
  from "./cells.js";
import { count, el, many } from "./dom.js";
import { letterButtons } from "./letters.js";
import { LETTERS } from "./requests.js";

const ENTRIES = { unit: ["entry", "entries"], row: entryRow,
  columns: ["Entry", "Time", "Command", "Events", "Reply"] };
const ITEMS = { unit: ["item", "items"], row: stateRow, columns: ["Key", "Value"] };

const outboxRoute = name => "outboxes/" + encodeURIComponent(name);

const VIEWS = {
  entries: () => ({ ...ENTRIES, route: "entries" }),
  state: ({ path = "" }) => ({ ...ITEMS, route: "state", query: { path } }),
  timers: () => ({ route: "timers", unit: ["timer", "timers"], columns: ["Key", "Due", "Failures"],
    row: t => row([header(t.key), time(t.time), el("td", {}, count(t.failures))]) }),
  outbox: ({ name = "" }) => ({ route: outboxRoute(name),
    unit: ["event", "events"], columns: ["Id", "Time", "Event"],
    row: e => row([header(e.id), time(e.time), cell(e.event)], notes(e, ["metadata"])) }),
  "dead-letters": ({ name = "" }) => ({ route: outboxRoute(name) + "/dead-letters", outbox: name,
    unit: LETTERS, columns: ["Id", "Given up", "Event", "Last error", "Actions"],
    row: e => letterRow(name, e) }),
  keys: ({ kind = "", prefix = "" }) => ({ ...ITEMS, route: "entities", query: { kind, prefix },
    unit: ["key", "keys"] }),
  entity: ({ kind = "", key = "" }) => ({ ...ENTRIES, route: "entity", query: { kind, key },
    unit: ["recent entry", "recent entries"] }),
  timeline: ({ kind = "", key = "" }) => ({ route: "history", query: { kind, key },
    unit: ["row", "rows"], row: historyRow, columns: ["Time", "Command", "Result", "Before", "After"] }),
};

/** Null if the address names none. */
export const viewAt = address =>
  Object.hasOwn(VIEWS, address.view) ? VIEWS[address.view](address) : null;

const rejected = why => el("td", { class: "bad value" }, "Rejected: " + why);

function entryRow(e) {
  const what = e.commandType ?? (e.kind === "decision" ? "not recorded" : e.kind);
  const reply = e.rejection !== undefined ? rejected(e.rejection)
    : e.kind === "message" ? quiet("none for a message") : cell(e.reply);
  return row([header(e.id), time(e.time),
    el("td", { class: e.commandType ? "nowrap" : "quiet nowrap" }, what),
    cell(...(e.events ?? [e.command ?? e.content])), reply],
  [...messages(e), ...notes(e, ["deleted", "timer", "scheduled", "cancelled", "published", "subscribed",
    ...(e.received ? [] : ["acknowledged"]), "metadata"])]);
}

/** A decision without events has its reply and its messages instead. */
function result(h) {
  if (h.rejection !== undefined) return rejected(h.rejection);
  if (h.events === null) return quiet("not recorded");
  if (h.events.length > 0) return cell(...[h.events].flat());
  const sent = typeof h.sent === "string" ? [json(h.sent)] : messages(h);
  return el("td", { class: "value" }, el("span", { class: "quiet" }, "no events"),
    h.reply === undefined ? null : el("small", { class: "message" }, "reply ", json(h.reply)), ...sent);
}

/** A row of a history. One without states is about the whole partition. */
function historyRow(h) {
  if (h.kind === "start" || h.kind === "gap") {
    return row([time(h.time, "th"), el("td", { colspan: 4 }, warn(h.since
      ? "Gap: decisions between " + when(h.since) + " and this time may be missing."
      : "The history starts or resumes here. Earlier decisions may be missing."))]);
  }
  const state = value => value === null ? quiet("none") : cell(value);
  const what = h.kind === "missed" ? warn("changed in a gap")
    : h.timer === undefined ? h.commandType ?? "not recorded" : "timer " + h.timer;
  const revisions = h.beforeRevision > 1 || h.afterRevision > 1 ? ["beforeRevision", "afterRevision"] : [];
  return row([time(h.time, "th"),
    el("td", { class: h.timer ? null : "nowrap" }, what, el("small", {}, "entry " + h.id)),
    result(h), state(h.before), state(h.after)],
  [...(h.gap ? [warn("Decisions of this entity are missing between these two states.")] : []),
    ...notes(h, [...revisions, "metadata"])]);
}

function messages({ received, sent = [] }) {
  const line = (...parts) => el("small", { class: "message" }, ...parts);
  const from = received ? [line("← received from " + nameOf(received.from)
    + ", entry " + received.id.replace(/\.\d+$/, ""))] : [];
  return [...from, ...sent.map(({ outbox, to, entity, command }) => outbox && to === undefined
    ? line(outbox === HELD ? "held " : "parked ", json(command))
    : line("→ sent to ", entity ? entityLink(entity) : nameOf(to), " ", json(command)))];
}

function stateRow(item) {
  const label = item.entity && group.kinds.length ? entityLink(item.entity)
    : item.path ? link(item.entity ?? item.key, { view: "state", path: item.path }) : item.key ?? "value";
  return row([header(label), cell(item.value)]);
}

function letterRow(outbox, e) {
  return row([header(e.id), time(e.givenUp), cell(e.event),
    el("td", { class: "bad value" }, e.error, el("small", {}, many(e.attempts, "attempt", "attempts"))),
    el("td", { class: "nowrap" }, ...letterButtons(outbox, e))],
  notes(e, ["metadata"]));
}

/** An entity names its partition once, and a history outlasts a change of their number. */
const namesPartitions = view => group.name !== null && view.query?.key === undefined;

export const columnsOf = view => namesPartitions(view) ? ["Partition", ...view.columns] : view.columns;

export function rowOf(view, item) {
  const { cells, notes: lines } = view.row(item);
  const named = item.entity && view.row !== stateRow && view.route !== "entity";
  const partition = namesPartitions(view) && item.partition !== undefined ? nameOf(item.partition) : "";
  return { key: JSON.stringify([view.route, item.partition, item.id, item.entity, item.key]),
    cells: namesPartitions(view) ? [el("th", { scope: "row", class: "nowrap" }, partition), ...cells] : cells,
    notes: named ? [el("small", {}, "entity ", entityLink(item.entity)), ...lines] : lines };
}
