// The requests that a button makes, and their results as text.
import { many } from "./dom.js";
import * as token from "./token.js";

/** A number that JavaScript would print differently, such as a token or 1.50, stays as it is. */
const exact = (key, value, context) => typeof value === "number" && context?.source
  && context.source !== String(value) ? JSON.rawJSON(context.source) : value;

/** A change that has failed in some partitions still has a result for each. */
export async function request(target, method = "GET") {
  const answer = await fetch(target, { method, cache: "no-store", headers: token.headers() });
  const body = JSON.parse(await answer.text(), exact);
  if (answer.ok || body.partitions) return body;
  throw new Error(body.detail ?? "HTTP status " + answer.status);
}

export const whyNot = failure => failure instanceof TypeError ? "This node does not answer."
  : "This node says: " + failure.message + ".";

/** One sentence for each text, with the names of the partitions that have it. */
export function byText(pairs) {
  const names = new Map();
  for (const [name, text] of pairs) names.set(text, [...names.get(text) ?? [], name]);
  return [...names].map(([text, all]) => all.join(", ") + ": " + text.replace(/\.?$/, "."));
}

export const LETTERS = ["dead letter", "dead letters"];

/** What each partition has done, such as "retried 2 dead letters". */
export function report(partitions, verb, unit) {
  return byText(partitions.map(({ name, outcome, changed, reason }) => {
    if (outcome === "unknown") return [name, "the outcome is unknown, because " + reason];
    if (outcome !== "done") return [name, "rejected, because " + reason];
    const sum = Object.values(changed).reduce((a, b) => a + b, 0);
    return [name, sum ? verb + " " + many(sum, ...unit) : "nothing to do"];
  })).join(" ");
}

export const hasFailed = partitions => partitions.some(p => p.outcome !== "done");
