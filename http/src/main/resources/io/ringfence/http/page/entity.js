// What the inspector shows of an entity above its entries or its timeline.
import { HELD, cell, entityLink, header, json, link, nameOf, notes, row, when } from "./cells.js";
import { el, fill, show, span, table } from "./dom.js";
import { letterButtons } from "./letters.js";

const value = (...parts) => el("td", { class: "value" }, ...parts);

const timerRow = t => row([header("Timer"), value(t.key, el("small", { title: t.time }, "due " + when(t.time)))],
  t.failures ? notes(t, ["failures"]) : []);

function messageRow(m, owner) {
  const fate = m.givenUp ? "Parked" : m.outbox === HELD ? "Held" : "Waiting";
  const about = el("small", { title: m.time }, "to ", entityLink(m.entity ?? owner), ", since " + when(m.time));
  const error = m.givenUp
    ? [el("span", {}, el("span", { class: "bad" }, m.error), " ", ...letterButtons(m.outbox, m))] : [];
  return { key: m.outbox + " " + m.id, ...row([header(fate + " message"), value(json(m.event), about)], error) };
}

const rest = (more, what) => more ? [row([header("…"), value("more " + what)])] : [];

/** Takes the first page of the route "entity", or null. */
export function showEntity(e, { view, kind, key }) {
  show("entity", e !== null);
  if (e === null) return;
  const state = e.exists ? link("State", { view: "state", path: e.path }) : "Empty state";
  fill("entity-title", el("bdi", {}, e.entity),
    (e.exists ? " in " : " does not exist in ") + nameOf(e.partition));
  table("entity-parts", ["Part", "Value"], [{ rows: [row([header(state), cell(e.state)]),
    ...(e.sequence ? [row([header("Sequence number"), value(String(e.sequence))])] : []),
    ...e.timers.map(timerRow), ...rest(e.moreTimers, "timers"),
    ...e.messages.map(m => messageRow(m, e.entity)), ...rest(e.moreMessages, "messages")] }]);
  const tab = (label, name) =>
    link(label, { view: name, kind, key }, { "aria-current": name === view ? "page" : null });
  fill("entity-views", ...(e.history ? [tab("Recent entries", "entity"), tab("Timeline", "timeline")] : []));
}

/** What the list of an entity's entries, or its timeline, does not reach. */
export function reach({ entriesSince, history, table: source, retentionMillis, entity: id }) {
  if (source) return " The table " + source + " keeps decisions for " + span(retentionMillis) + ".";
  if (!id || !entriesSince) return "";
  return " The log has the entries since " + when(entriesSince)
    + (history ? "; the timeline has earlier ones." : ". To keep earlier ones, give the kind a table with a history.");
}

const indexOf = entry => Number(entry?.split("/")[1] ?? 0);

/** Whether the entity has an entry that the table had not reached when the timeline was read. */
export const isAhead = (entity, timeline) => indexOf(entity.items[0]?.id) > indexOf(timeline.at);
