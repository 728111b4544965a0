// The buttons that retry and drop dead letters in the inspector.
import { group, nameOf } from "./cells.js";
import { button } from "./dom.js";
import { LETTERS, hasFailed, report, request, whyNot } from "./requests.js";

let listener = () => {};

/** The listener gets the result of each change as { text, failed }. */
export function onLetterChange(next) {
  listener = next;
}

function changes(outbox, which, what, suffix) {
  const change = async (action, done) => {
    const path = "v1/outboxes/" + encodeURIComponent(outbox) + "/dead-letters/" + action;
    listener(await request(path + "?" + new URLSearchParams(which), "POST").then(
      ({ partitions }) => partitions
        ? { text: report(partitions, done.toLowerCase(), LETTERS), failed: hasFailed(partitions) }
        : { text: done + " " + what + ".", failed: false },
      failure => ({ text: whyNot(failure), failed: true })));
  };
  const drop = () => confirm("Drop " + what + "? This cannot be undone.") && change("drop", "Dropped");
  return [button("Retry" + suffix, () => change("retry", "Retried"), { "aria-label": "Retry " + what }),
    " ", button("Drop" + suffix, drop, { "aria-label": "Drop " + what })];
}

export function letterButtons(outbox, { id, partition }) {
  if (group.name === null) return changes(outbox, { event: id }, "dead letter " + id, "");
  return changes(outbox, { event: id, partition }, "dead letter " + id + " of " + nameOf(partition), "");
}

export const allLettersButtons = outbox =>
  changes(outbox, { all: true }, "all dead letters of " + outbox, " all");
