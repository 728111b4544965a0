// The inspector. It shows the view that the address names, and reads only when it is asked to.
import { address, go, href, remember, remembered } from "./address.js";
import { group, link } from "./cells.js";
import { button, byId, count, el, fill, many, moment, setText, show, span, table } from "./dom.js";
import { isKept, isMessages, kindOf } from "./effects.js";
import { isAhead, reach, showEntity } from "./entity.js";
import { allLettersButtons, onLetterChange } from "./letters.js";
import { PAGE_ITEMS, readMore, readView } from "./reading.js";
import { byText, whyNot } from "./requests.js";
import { NotLetIn, isAsking } from "./token.js";
import { columnsOf, rowOf, viewAt } from "./views.js";

/** The age of a view is a warning after this time. */
const OLD_MILLIS = 60_000;

/** The last status of the node. */
let status = {};
/** The address and its view, with the result of readView. Null without a view. */
let shown = null;
/** Counts the reads, so that the late response to an earlier one is dropped. */
let reads = 0;

const isReading = () => byId("inspector").hasAttribute("aria-busy");

/** Returns a test of whether this is still the last read. The old rows stay until the new ones are there. */
function startRead() {
  const own = ++reads;
  byId("inspector").setAttribute("aria-busy", "true");
  say("Reading …", false);
  return () => own === reads;
}

function say(text, failed) {
  byId("inspected").className = failed ? "bad" : "quiet";
  setText("inspected", text);
}

/** Reads what the address names. The result of a change, { text, failed }, precedes the summary. */
async function read(change) {
  const at = address();
  const view = viewAt(at);
  const isWanted = startRead();
  const wanted = remembered().items ?? PAGE_ITEMS;
  const result = view && await readView(view, at.search ?? "", wanted, isWanted);
  if (!isWanted()) return false;
  shown = view && { at, view, ...result };
  showView(change);
  return true;
}

async function more() {
  if (isReading()) return;
  const { at, view, list } = shown;
  const isWanted = startRead();
  const wanted = list.items.length + PAGE_ITEMS;
  const result = await readMore(view, at.search ?? "", list, wanted, isWanted)
    .then(longer => ({ list: longer, failure: null }), failure => ({ failure }));
  if (!isWanted()) return;
  shown = { ...shown, ...result };
  remember({ items: Math.max(PAGE_ITEMS, shown.list.items.length) });
  showView();
}

function summary({ at, view, list: { first, items, total, unanswered } }) {
  const size = total === undefined ? many(items.length, ...view.unit)
    : count(items.length) + " of " + many(total, ...view.unit);
  return (at.search?.trim() ? "Found " : "Showing ") + size
    + (first.at ? (first.entity ? ", up to entry " : ", after entry ") + first.at : "") + "." + reach(first)
    + byText(unanswered).map(text => " The result lacks " + text).join("");
}

function showView(change) {
  const { at = address(), view, list = null, entity = null, failure = null } = shown ?? {};
  byId("inspector").removeAttribute("aria-busy");
  showEntity(entity, at);
  showPath(at);
  show("timeline-lag", at.view === "timeline" && Boolean(list && entity) && isAhead(entity, list.first));
  if (list?.items.length) table("items", columnsOf(view), [{ rows: list.items.map(i => rowOf(view, i)) }]);
  else fill("items");
  fill("actions", list && list.next !== null ? button("More", more) : null,
    ...(view?.outbox && list?.total > 1 ? allLettersButtons(view.outbox) : []));
  const hint = at.view ? "This node has no view \"" + at.view + "\". Choose one above."
    : "Choose what to show. Nothing is read before.";
  const texts = [change?.text, failure && whyNot(failure), list && summary(shown), !view && hint];
  say(texts.filter(Boolean).join(" "),
    change?.failed || failure || list?.unanswered.size || (at.view && !view));
  showAge();
}

function showAge() {
  show("read", shown !== null);
  if (shown === null) return;
  const age = Date.now() - shown.readAt;
  byId("read-at").className = age < OLD_MILLIS ? "quiet" : "warn";
  setText("read-at", "Read at " + moment(shown.readAt) + (age < 10_000 ? "" : ", " + span(age) + " ago"));
}

function showPath({ view, path = "" }) {
  show("path", view === "state");
  const steps = path.split("/");
  fill("path", ...steps.map((step, i) => link(
    i === 0 ? "state" : "/ " + step.replaceAll("~1", "/").replaceAll("~0", "~"),
    { view: "state", path: steps.slice(0, i + 1).join("/") })));
}

function showViews() {
  const at = address();
  const tab = (label, view, name) => link(label, { view, name },
    { "aria-current": view === at.view && name === at.name ? "page" : null });
  // There is an outbox for the messages to each partition.
  const names = (status.outboxes ?? [])
    .filter(o => !o.table && (group.name === null || !isMessages(o) || o.problem)).map(o => o.name);
  fill("views", tab("Entries", "entries"), tab("State", "state"), status.timers ? tab("Timers", "timers") : null,
    ...[...new Set(names.sort())].flatMap(name => isKept({ name })
      ? [tab("Kept events of " + kindOf(name), "outbox", name)]
      : [tab("Outbox " + name, "outbox", name), tab("Dead letters of " + name, "dead-letters", name)]));
}

/** A node whose inspector is off says so to whoever opens the address of a view. */
export function showInspector(next = status) {
  status = next;
  show("inspector", Boolean(status.inspector || address().view));
  group.name = status.partitioned ? status.group : null;
  group.kinds = status.kinds ?? [];
  show("find-entity", group.kinds.length > 0);
  fill("entity-kind", ...group.kinds.map(kind => el("option", { "data-key": kind }, kind)));
  showViews();
  showAge();
  if (shown?.failure instanceof NotLetIn && !isAsking() && !isReading()) read();
}

/** Shows the view of the address. False if another one has been opened meanwhile. */
export function openView() {
  const { view, kind, key, prefix, search } = address();
  showInspector();
  byId("search-text").value = search ?? "";
  if (group.kinds.includes(kind)) byId("entity-kind").value = kind;
  if (kind || !view) byId("entity-key").value = key ?? prefix ?? "";
  return read();
}

function findEntity(whole) {
  const kind = byId("entity-kind").value;
  const key = byId("entity-key").value;
  go(href(whole && key ? { view: "entity", kind, key } : { view: "keys", kind, prefix: key }), byId("find-entity"));
}

onLetterChange(read);
byId("refresh").addEventListener("click", () => read());
byId("list-keys").addEventListener("click", () => findEntity(false));
byId("find-entity").addEventListener("submit", event => {
  event.preventDefault();
  findEntity(true);
});

byId("search").addEventListener("submit", event => {
  event.preventDefault();
  const at = viewAt(address()) ? address() : { view: "entries" };
  go(href({ ...at, search: byId("search-text").value }), byId("search"));
});
