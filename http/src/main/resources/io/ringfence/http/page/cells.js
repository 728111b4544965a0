// The parts that the inspector's tables are made of. Users' data is shown only as text.
import { href } from "./address.js";
import { el, moment } from "./dom.js";

/** A longer value is folded. */
const LINE_CHARS = 110;

export const HELD = "messages.held";

/** The group's name if it has partitions, and the kinds of its entities. */
export const group = { name: null, kinds: [] };

export const nameOf = partition => group.name === null ? "partition " + partition : group.name + "-" + partition;

export const row = (cells, lines = []) => ({ notes: lines, cells });
export const header = content => el("th", { scope: "row" }, el("span", { class: "id" }, content));
export const quiet = text => el("td", { class: "quiet" }, text);
export const warn = text => el("span", { class: "warn" }, text);

export const when = iso => Number.isNaN(Date.parse(iso)) ? iso : moment(Date.parse(iso));
export const time = (iso, tag = "td") => el(tag, { class: "nowrap", title: iso }, when(iso));

/** A line may break after a comma between two values. */
function code(text) {
  return el("code", {}, ...text.split(/(?<=,)(?=["{[])/).flatMap((part, i) => i ? [el("wbr"), part] : part));
}

export function json(value) {
  const line = JSON.stringify(value);
  if (line.length <= LINE_CHARS) return code(line);
  return el("details", {}, el("summary", {}, code(line.slice(0, LINE_CHARS) + "…")),
    el("pre", {}, JSON.stringify(value, null, 2)));
}

export const cell = (...values) =>
  el("td", { class: "value" }, ...values.filter(v => v !== undefined).map(json));

/** The fields that have no column. */
export function notes(item, names) {
  const found = names.filter(name => item[name] !== undefined).map(name =>
    el("span", {}, name + " ", code(JSON.stringify(item[name]))));
  return found.length ? [el("small", { class: "fields" }, ...found)] : [];
}

export const link = (label, parameters, attributes = {}) =>
  el("a", { href: href(parameters), ...attributes }, label);

/** An id is KIND/KEY, and only the key may contain a slash. */
export function entityLink(id) {
  if (!group.kinds.length) return el("bdi", {}, id);
  const slash = id.indexOf("/");
  return link(id, { view: "entity", kind: id.slice(0, slash), key: id.slice(slash + 1) });
}
