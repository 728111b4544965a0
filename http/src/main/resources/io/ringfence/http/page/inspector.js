// The inspector. It reads only when it is asked to, and shows users' data only as text.
import { byId, count, el, many, moment, setText, show, table } from "./dom.js";
import * as token from "./token.js";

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
  route: "outboxes/" + name + "/dead-letters", unit: ["dead letter", "dead letters"],
  columns: ["Id", "Given up", "Event", "Last error", "Actions"], row: e => letterRow(name, e) });

let views = [];
let view = null;
let path = "";
let rows = [];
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

function button(label, action, attributes = {}) {
  const element = el("button", { type: "button", ...attributes }, label);
  element.addEventListener("click", action);
  return element;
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
  notes(e, ["timer", "scheduled", "cancelled", "published", "acknowledged", "metadata"]));
}

function stateRow(item) {
  const open = () => choose(STATE, item.path);
  return row([header(item.path ? button(item.key, open, { class: "link" }) : item.key),
    cell(item.value)]);
}

function letterRow(outbox, e) {
  const which = "event=" + encodeURIComponent(e.id);
  const what = "dead letter " + e.id;
  return row([header(e.id), time(e.givenUp), cell(e.event),
    el("td", { class: "bad" }, e.error, el("small", {}, many(e.attempts, "attempt", "attempts"))),
    el("td", { class: "nowrap" }, ...changes(outbox, which, what, ""))],
  notes(e, ["metadata"]));
}

function changes(outbox, which, what, suffix) {
  const change = async (action, done) => {
    try {
      await request("v1/outboxes/" + outbox + "/dead-letters/" + action + "?" + which, "POST");
      await search(done + " " + what + ". ");
    } catch (failure) {
      fail(failure);
    }
  };
  const drop = () => confirm("Drop " + what + "? This cannot be undone.") && change("drop", "Dropped");
  return [button("Retry" + suffix, () => change("retry", "Retried"), { "aria-label": "Retry " + what }),
    " ", button("Drop" + suffix, drop, { "aria-label": "Drop " + what })];
}

/** A long, such as a token, keeps all its digits. */
const exact = (key, value, context) => typeof value === "number" && context?.source
  && Math.abs(value) > Number.MAX_SAFE_INTEGER ? JSON.rawJSON(context.source) : value;

async function request(target, method = "GET") {
  const answer = await fetch(target, { method, cache: "no-store", headers: token.headers() });
  const body = JSON.parse(await answer.text(), exact);
  if (!answer.ok) throw new Error(body.detail ?? "HTTP status " + answer.status);
  return body;
}

function fail(failure) {
  byId("inspected").className = "bad";
  setText("inspected", failure instanceof TypeError ? "This node does not answer."
    : "This node says: " + failure.message + ".");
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
  byId("items").replaceChildren();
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
      const query = new URLSearchParams({ search: text, path, limit: wanted - rows.length });
      if (page.next !== null) query.set("from", page.next);
      page = await request("v1/inspect/" + view.route + "?" + query);
      if (own !== searches) return;
      rows.push(...page.items.map(view.row));
    }
    showPage(page, text, said);
  } catch (failure) {
    if (own === searches) fail(failure);
  }
}

function showPage(page, text, said) {
  if ("value" in page) rows = [row([header("value"), cell(page.value)])];
  if (rows.length) table("items", view.columns, [{ rows }]);
  const all = page.total === undefined ? "" : " of " + many(page.total, ...view.unit);
  setText("inspected", said + (text.trim() ? "Found " : "Showing ") + count(rows.length) + all
    + (page.at ? ", after entry " + page.at : "") + ".");
  const actions = byId("actions");
  if (page.next !== null) actions.append(button("More", () => more(text, page.next)), " ");
  if (view.outbox && page.total > 1) {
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
}

/** The buttons are replaced only when the outboxes change, so that they keep the focus. */
export function showInspector(status) {
  show("inspector", Boolean(status.inspector));
  const outboxes = (status.outboxes ?? []).flatMap(o => [waiting(o.name), dead(o.name)]);
  const next = [ENTRIES, STATE, ...(status.timers ? [TIMERS] : []), ...outboxes];
  if (next.map(v => v.title).join() === views.map(v => v.title).join()) return;
  views = next;
  showViews();
}

byId("search").addEventListener("submit", event => {
  event.preventDefault();
  if (view === null) choose(ENTRIES);
  else search();
});
