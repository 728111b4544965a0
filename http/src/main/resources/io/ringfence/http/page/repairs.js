// The buttons that resume the outboxes of all partitions.
import { button, byId, fill, moment, setText } from "./dom.js";
import { LETTERS, hasFailed, report, request, whyNot } from "./requests.js";

const ACCEPT = { label: "Resume the stopped outboxes", path: "accept",
  verb: "resumed", unit: ["outbox", "outboxes"],
  question: "Resume all stopped outboxes as they are? Whatever was lost stays lost." };
const refill = name => ({ label: "Refill the table " + name, path: "table." + name + "/accept",
  verb: "started", unit: ["refill", "refills"],
  question: "Replace all rows of the table " + name + " by this group's entities?" });
const retry = name => ({ label: "Retry the dead letters of " + name,
  path: name + "/dead-letters/retry?all=true", verb: "retried", unit: LETTERS });
const drop = name => ({ label: "Drop the dead letters of " + name,
  path: name + "/dead-letters/drop?all=true", verb: "dropped", unit: LETTERS,
  question: "Drop all dead letters of " + name + "? This cannot be undone." });

function say(kind, text) {
  byId("repaired").className = kind;
  setText("repaired", moment(Date.now()) + ": " + text);
}

async function perform({ path, verb, unit, question }) {
  if (question && !confirm(question)) return;
  say("quiet", "Waiting for the partitions …");
  try {
    const { partitions } = await request("v1/outboxes/" + path, "POST");
    say(hasFailed(partitions) ? "bad" : "good", report(partitions, verb, unit));
  } catch (failure) {
    say("bad", whyNot(failure));
  }
}

export function showRepairs(outboxes) {
  const dead = new Set(outboxes.filter(o => o.deadLetters).map(o => o.name).sort());
  // A rewound consumer waits until its read model has been emptied.
  const stopped = outboxes.filter(o => o.stopped && o.stopped !== "rewound");
  const tables = [...new Set(stopped.flatMap(o => o.table?.name ?? []).sort())];
  const accept = tables.length ? { ...ACCEPT, question: ACCEPT.question
    + " This also replaces all rows of the tables " + tables.join(", ") + "." } : ACCEPT;
  const repairs = [...(stopped.some(o => !o.table) ? [accept] : []), ...tables.map(refill),
    ...[...dead].flatMap(name => [retry(name), drop(name)])];
  fill("repairs", ...repairs.map(r => button(r.label, () => perform(r))));
}
