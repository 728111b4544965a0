import { keepingFocus, patch } from "./patch.js";

/** An element with attributes and children; text is text, never markup. */
export function el(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== null && value !== undefined) element.setAttribute(name, value);
  }
  element.append(...children.filter(child => child !== null));
  return element;
}

/** The second click of a double click is ignored, because it may land on another button. */
export function button(label, action, attributes = {}) {
  const element = el("button", { type: "button", ...attributes }, label);
  element.onclick = event => { if (event.detail < 2) action(); };
  return element;
}

export const byId = id => document.getElementById(id);

export const fill = (id, ...children) => patch(byId(id), children);

export const setText = (id, text) => fill(id, text);

export const show = (id, shown) => keepingFocus(byId(id), () => { byId(id).hidden = !shown; });

/**
 * Fills a table, whose rows are laid out as cards on a narrow screen; to a reader they stay rows.
 * Groups are { title, rows }, and rows { replica, away, notes, cells }. A row that others may come to
 * precede has a key.
 */
export function table(id, columns, groups) {
  const line = (attributes, ...cells) => el("tr", { role: "row", ...attributes }, ...cells);
  const whole = (tag, role, child) => el(tag, { colspan: columns.length, role }, child);
  const head = el("thead", { role: "rowgroup" }, line({}, ...columns.map(name =>
    el("th", { scope: "col", role: "columnheader" }, name))));
  fill(id, head, ...groups.map(group => el("tbody", { role: "rowgroup" },
    group.title ? line({ class: "title" }, whole("th", "cell", group.title)) : null,
    ...group.rows.flatMap(({ replica, key = replica, away, notes, cells }) => {
      cells.forEach((cell, i) => {
        cell.setAttribute("role", i === 0 ? "rowheader" : "cell");
        cell.dataset.label = columns[i];
      });
      const kind = [away ? "away" : "", notes.length ? "noted" : ""].join(" ").trim();
      return [line({ class: kind || null, "data-replica": replica, "data-key": key }, ...cells),
        ...notes.map((note, i) =>
          line({ class: "note", "data-key": key && key + " " + i }, whole("td", "cell", note)))];
    }))));
}

export function part(className, share) {
  const span = el("span", { class: className });
  span.style.width = (100 * Math.max(0, share)).toFixed(2) + "%";
  return span;
}

export const count = n => n.toLocaleString("en");

export const many = (n, one, more) => count(n) + " " + (n === 1 ? one : more);

export function bytes(n) {
  if (n < 1024) return n + " B";
  const units = ["KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(units.length, Math.floor(Math.log2(n) / 10));
  return (n / 2 ** (10 * power)).toFixed(1) + " " + units[power - 1];
}

/** The time of day, with the date when that is another. */
export function moment(millis) {
  const then = new Date(millis);
  const time = then.toLocaleTimeString("en-GB");
  if (then.toDateString() === new Date().toDateString()) return time;
  const year = then.getFullYear() === new Date().getFullYear() ? undefined : "numeric";
  return then.toLocaleDateString("en-GB", { day: "numeric", month: "short", year }) + ", " + time;
}

export const seconds = (millis, digits = 1) => (millis / 1000).toFixed(digits) + " s";

export function span(millis) {
  if (millis < 1000) return Math.round(millis) + " ms";
  if (millis < 9950) return (millis / 1000).toFixed(1) + " s";
  const seconds = Math.round(millis / 1000);
  if (seconds < 120) return seconds + " s";
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) return minutes + " min";
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return hours + " h " + (minutes % 60) + " min";
  return Math.floor(hours / 24) + " days";
}
