// The inspector. It reads only when it is asked to, and shows users' data only as text.
import { button, byId, count, el, many, moment, setText, show, span, table } from "./dom.js";
import { isKept, isMessages, kindOf } from "./effects.js";
import { LETTERS, byText, hasFailed, report, request, whyNot } from "./requests.js";

const PAGE_ITEMS = 20;
/** A search reads this many pages before it asks whether to go on. */
const PAGES_MAX = 20;
/** A longer value is folded. */
const LINE_CHARS = 110;

/** A view has a title, a route, its columns, and a function that makes the row of an item. */
const ENTRIES = { title: "Entries", route: "entries", unit: ["entry", "entries"], row: entryRow,
  columns: ["Entry", "Time", "Command", "Events", "Reply"] };
const STATE = { title: "State", route: "state", unit: ["item", "items"], row: stateRow,
  columns: ["Key", "Value"] };
const TIMERS = { title: "Timers", route: "timers", unit: ["timer", "timers"],
  columns: ["Key", "Due", "Failures"],
  row: t => row([header(t.key), time(t.time), el("td", {}, count(t.failures))]) };
const waiting = name => ({ title: "Outbox " + name, route: "outboxes/" + name,
  unit: ["event", "events"], columns: ["Id", "Time", "Event"],
  row: e => row([header(e.id), time(e.time), cell(e.event)], notes(e, ["metadata"])) });
const dead = name => ({ title: "Dead letters of " + name, outbox: name,
  route: "outboxes/" + name + "/dead-letters", unit: LETTERS,
  columns: ["Id", "Given up", "Event", "Last error", "Actions"], row: e => letterRow(name, e) });
const keys = (kind, prefix) => ({ ...STATE, title: "Keys", route: "entities", query: { kind, prefix } });
const entity = (kind, key) => ({ ...ENTRIES, title: "Entity", route: "entity", query: { kind, key } });
const timeline = (kind, key) => ({ title: "Timeline", route: "history", query: { kind, key },
  row: historyRow, columns: ["Time", "Command", "Events", "Before", "After"] });

/** The kinds of a group of entities. */
let kinds = [];
/** The name of the group if it has partitions; otherwise null. */
let group = null;
let views = [];
let view = null;
let path = "";
let rows = [];
/** Of the pages that a group with partitions returns, only the first has the total. */
let total;
/** The first reason of each partition that the rows lack. */
let unanswered = new Map();
/** Counts the searches, so that the late response to an earlier one is dropped. */
let searches = 0;

const row = (cells, lines = []) => ({ replica: null, away: false, notes: lines, cells });
const header = content => el("th", { scope: "row" }, content);
const time = iso => el("td", { class: "nowrap", title: iso },
  Number.isNaN(Date.parse(iso)) ? iso : moment(Date.parse(iso)));
const cell = (...values) => el("td", {}, ...values.filter(v => v !== undefined).map(json));

function json(value) {
  const line = JSON.stringify(value);
  if (line.length <= LINE_CHARS) return el("code", {}, line);
  return el("details", {}, el("summary", {}, el("code", {}, line.slice(0, LINE_CHARS) + "…")),
    el("pre", {}, JSON.stringify(value, null, 2)));
}

/** The fields that have no column. */
function notes(item, names) {
  const found = names.filter(name => item[name] !== undefined).map(name =>
    el("span", {}, name + " ", el("code", {}, JSON.stringify(item[name]))));
  return found.length ? [el("small", { class: "fields" }, ...found)] : [];
}

function entryRow(e) {
  const what = e.commandType ?? (e.kind === "decision" ? "not recorded" : e.kind);
  const reply = e.rejection === undefined ? cell(e.reply)
    : el("td", { class: "bad" }, "Rejected: " + e.rejection);
  return row([header(e.id), time(e.time),
    el("td", { class: e.commandType ? null : "quiet" }, what),
    cell(...(e.events ?? [e.command ?? e.content])), reply],
  [...messages(e), ...notes(e, ["deleted", "timer", "scheduled", "cancelled", "published", "subscribed",
    ...(e.received ? [] : ["acknowledged"]), "metadata"])]);
}

/** A row of a history. One without states is about the whole partition. */
function historyRow(h) {
  const warn = text => el("span", { class: "warn" }, text);
  const when = el("th", { scope: "row", class: "nowrap", title: h.time }, moment(Date.parse(h.time)));
  if (h.kind === "start" || h.kind === "gap") {
    return row([when, el("td", { colspan: 4 }, warn(h.since
      ? "Gap: decisions between " + moment(Date.parse(h.since)) + " and this time may be missing."
      : "The history starts or resumes here. Earlier decisions may be missing."))]);
  }
  const state = value => value === null ? el("td", { class: "quiet" }, "none") : cell(value);
  const what = h.kind === "missed" ? warn("changed in a gap")
    : h.timer === undefined ? h.commandType ?? "not recorded" : "timer " + h.timer;
  const events = h.rejection !== undefined ? el("td", { class: "bad" }, "Rejected: " + h.rejection)
    : h.events === null ? el("td", { class: "quiet" }, "not recorded") : cell(...[h.events].flat());
  const revisions = h.beforeRevision > 1 || h.afterRevision > 1 ? ["beforeRevision", "afterRevision"] : [];
  return row([when, el("td", { class: h.timer ? null : "nowrap" }, what, el("small", {}, "entry " + h.id)),
    events, state(h.before), state(h.after)],
    [...(h.gap ? [warn("Decisions of this entity are missing between these two states.")] : []),
      ...notes(h, [...revisions, "metadata"])]);
}

const HELD = "messages.held";

const nameOf = partition => group === null ? "partition " + partition : group + "-" + partition;

function messages({ received, sent = [] }) {
  const line = (...parts) => el("small", { class: "message" }, ...parts);
  const from = received ? [line("← received from " + nameOf(received.from)
    + ", entry " + received.id.replace(/\.\d+$/, ""))] : [];
  return [...from, ...sent.map(({ outbox, to, entity: id, command }) => to === undefined
    ? line(outbox === HELD ? "held " : "parked ", json(command))
    : line("→ sent to ", id ? entityLink(id) : nameOf(to), " ", json(command)))];
}

/** An id is KIND/KEY, and only the key may contain a slash. */
function entityLink(id) {
  if (!kinds.length) return el("bdi", {}, id);
  const slash = id.indexOf("/");
  return button(id, () => choose(entity(id.slice(0, slash), id.slice(slash + 1))), { class: "link" });
}

/** What the first page of an entity has beside its entries. */
function showEntity(e) {
  const none = () => el("td");
  const state = e.exists ? button("State", () => choose(STATE, e.path), { class: "link" }) : "Empty state";
  const timer = t => row([header("Timer"), time(t.time), el("td", {}, t.key)],
    t.failures ? notes(t, ["failures"]) : []);
  const fate = m => m.givenUp ? "Parked" : m.outbox === HELD ? "Held" : "Waiting";
  const message = m => row([header(fate(m) + " message"), time(m.time),
    el("td", {}, json(m.event), el("small", {}, "to ", entityLink(m.entity ?? e.entity)))],
  m.givenUp ? [el("span", {}, el("span", { class: "bad" }, m.error), " ", ...letterChanges(m.outbox, m))] : []);
  const rest = (more, what) => more ? [row([header("…"), none(), el("td", {}, "more " + what)])] : [];
  byId("entity-title").replaceChildren(el("bdi", {}, e.entity),
    (e.exists ? " in " : " does not exist in ") + nameOf(e.partition));
  table("entity-parts", ["Part", "Time", "Value"], [{ rows: [row([header(state), none(), cell(e.state)]),
    ...(e.sequence ? [row([header("Sequence number"), none(), el("td", {}, String(e.sequence))])] : []),
    ...e.timers.map(timer), ...rest(e.moreTimers, "timers"),
    ...e.messages.map(message), ...rest(e.moreMessages, "messages")] }]);
  const { kind, key } = view.query;
  const tab = (label, next) => button(label, () => choose(next), { "data-route": next.route });
  byId("entity-views").replaceChildren(
    ...(e.history ? [tab("Recent entries", view), tab("Timeline", timeline(kind, key))] : []));
  showViews();
  show("entity", true);
}

/** What the list of an entity's entries, or its timeline, does not reach. */
function reach({ entriesSince, history, table: source, retentionMillis, entity: id }) {
  if (source) return " The table " + source + " keeps decisions for " + span(retentionMillis) + ".";
  if (!id || !entriesSince) return "";
  return " The log has the entries since " + moment(Date.parse(entriesSince))
    + (history ? "; the timeline has earlier ones." : ". To keep earlier ones, give the kind a table with a history.");
}

/** A history outlasts a change of the number of partitions. */
const namesPartitions = () => group !== null && view.route !== "history";

/** Each row of a group with partitions starts with its partition. */
function rowOf(item) {
  const { cells, notes: lines } = view.row(item);
  const partition = el("th", { scope: "row", class: "nowrap" }, nameOf(item.partition));
  const named = item.entity && view.row !== stateRow && view.route !== "entity";
  return row(namesPartitions() ? [partition, ...cells] : cells,
    named ? [el("small", {}, "entity ", entityLink(item.entity)), ...lines] : lines);
}

function stateRow(item) {
  if (item.entity && kinds.length) return row([header(entityLink(item.entity)), cell(item.value)]);
  const open = () => choose(STATE, item.path);
  return row([header(item.path ? button(item.entity ?? item.key, open, { class: "link" }) : item.key ?? "value"),
    cell(item.value)]);
}

function letterChanges(outbox, e) {
  const which = "event=" + encodeURIComponent(e.id)
    + (group === null ? "" : "&partition=" + e.partition);
  const what = "dead letter " + e.id + (group === null ? "" : " of " + nameOf(e.partition));
  return changes(outbox, which, what, "");
}

function letterRow(outbox, e) {
  return row([header(e.id), time(e.givenUp), cell(e.event),
    el("td", { class: "bad" }, e.error, el("small", {}, many(e.attempts, "attempt", "attempts"))),
    el("td", { class: "nowrap" }, ...letterChanges(outbox, e))],
  notes(e, ["metadata"]));
}

function changes(outbox, which, what, suffix) {
  const change = async (action, done) => {
    try {
      const { partitions } =
        await request("v1/outboxes/" + outbox + "/dead-letters/" + action + "?" + which, "POST");
      await search(partitions ? report(partitions, done.toLowerCase(), LETTERS) + " "
        : done + " " + what + ". ");
      if (partitions && hasFailed(partitions)) byId("inspected").className = "bad";
    } catch (failure) {
      fail(failure);
    }
  };
  const drop = () => confirm("Drop " + what + "? This cannot be undone.") && change("drop", "Dropped");
  return [button("Retry" + suffix, () => change("retry", "Retried"), { "aria-label": "Retry " + what }),
    " ", button("Drop" + suffix, drop, { "aria-label": "Drop " + what })];
}

function fail(failure) {
  byId("inspected").className = "bad";
  setText("inspected", whyNot(failure));
}

function choose(next, at = "") {
  if (view !== null) byId("search-text").value = "";
  view = next;
  path = at;
  showViews();
  showPath();
  return search();
}

function search(said = "") {
  rows = [];
  total = undefined;
  unanswered = new Map();
  byId("items").replaceChildren();
  // A timeline stays below its entity.
  if (view.route !== "history") show("entity", false);
  return more(byId("search-text").value, null, said);
}

async function more(text, from, said = "") {
  const own = ++searches;
  const wanted = rows.length + PAGE_ITEMS;
  byId("actions").replaceChildren();
  byId("inspected").className = "quiet";
  setText("inspected", "Reading …");
  try {
    let page = { next: from };
    for (let i = 0; i === 0 || (i < PAGES_MAX && page.next !== null && rows.length < wanted); i++) {
      const query = new URLSearchParams({ ...view.query, search: text, path, limit: wanted - rows.length });
      if (page.next !== null) query.set("from", page.next);
      page = await request("v1/inspect/" + view.route + "?" + query);
      if (own !== searches) return;
      if (page.messages) showEntity(page);
      rows.push(...page.items.map(item => rowOf({ partition: page.partition, ...item })));
      total = page.total ?? total;
      unanswered = new Map([...(page.unanswered ?? []).map(p => [p.name, p.reason]), ...unanswered]);
    }
    showPage(page, text, said);
  } catch (failure) {
    if (own === searches) fail(failure);
  }
}

function showPage(page, text, said) {
  if ("value" in page) rows = [row([header("value"), cell(page.value)])];
  const columns = namesPartitions() ? ["Partition", ...view.columns] : view.columns;
  if (rows.length) table("items", columns, [{ rows }]);
  const all = total === undefined ? "" : " of " + many(total, ...view.unit);
  const shown = page.table ? many(rows.length, "row", "rows")
    : page.entity ? many(rows.length, "recent entry", "recent entries") : count(rows.length);
  setText("inspected", said + (text.trim() ? "Found " : "Showing ") + shown + all
    + (page.at ? (page.entity ? ", up to entry " : ", after entry ") + page.at : "") + "." + reach(page)
    + byText(unanswered).map(text => " The result lacks " + text).join(""));
  if (unanswered.size) byId("inspected").className = "bad";
  const actions = byId("actions");
  if (page.next !== null) actions.append(button("More", () => more(text, page.next)), " ");
  if (view.outbox && total > 1) {
    actions.append(...changes(view.outbox, "all=true", "all dead letters of " + view.outbox, " all"));
  }
}

function showPath() {
  show("path", view === STATE);
  const steps = path.split("/");
  byId("path").replaceChildren(...steps.map((step, i) => button(
    i === 0 ? "state" : "/ " + step.replaceAll("~1", "/").replaceAll("~0", "~"),
    () => choose(STATE, steps.slice(0, i + 1).join("/")), { class: "link" })));
}

function showViews() {
  byId("views").replaceChildren(...views.map(each => button(each.title, () => choose(each),
    { "aria-pressed": String(each.title === view?.title) })));
  for (const tab of byId("entity-views").children) {
    tab.setAttribute("aria-pressed", String(tab.dataset.route === view?.route));
  }
}

function showKinds(next) {
  if (next.join() === kinds.join()) return;
  kinds = next;
  show("find-entity", kinds.length > 0);
  byId("entity-kind").replaceChildren(...kinds.map(kind => el("option", {}, kind)));
  byId("key-text").placeholder = kinds.length ? "kind/key" : "Key";
}

/** The buttons are replaced only when the outboxes change, so that they keep the focus. */
export function showInspector(status) {
  show("inspector", Boolean(status.inspector));
  group = status.partitioned ? status.group : null;
  showKinds(status.kinds ?? []);
  // There is an outbox for the messages to each partition.
  const names = (status.outboxes ?? [])
    .filter(o => !o.table && (group === null || !isMessages(o) || o.problem)).map(o => o.name);
  const outboxes = [...new Set(names.sort())]
    .flatMap(name => isKept({ name }) ? [{ ...waiting(name), title: "Kept events of " + kindOf(name) }]
      : [waiting(name), dead(name)]);
  const next = [ENTRIES, STATE, ...(status.timers ? [TIMERS] : []), ...outboxes];
  if (next.map(v => v.title).join() === views.map(v => v.title).join()) return;
  views = next;
  showViews();
}

const find = viewOf => choose(viewOf(byId("entity-kind").value, byId("entity-key").value));
byId("list-keys").addEventListener("click", () => find(keys));
byId("find-entity").addEventListener("submit", event => {
  event.preventDefault();
  find(byId("entity-key").value ? entity : keys);
});

byId("search").addEventListener("submit", event => {
  event.preventDefault();
  if (view === null) choose(ENTRIES);
  else search();
});
