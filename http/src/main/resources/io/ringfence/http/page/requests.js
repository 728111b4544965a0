// The requests of the page, and their results as text.
import { many } from "./dom.js";
import * as token from "./token.js";

/** A number that JavaScript would print differently, such as a token or 1.50, stays as it is. */
const exact = (key, value, context) => typeof value === "number" && context?.source
  && context.source !== String(value) ? JSON.rawJSON(context.source) : value;

/** Longer than a node waits for its partitions and its databases. */
const TIMEOUT_MILLIS = 60_000;

/** Asks for a token if the node wants another one. */
export async function send(target, method, timeoutMillis) {
  const headers = token.headers();
  const response = await fetch(target,
    { method, headers, cache: "no-store", signal: AbortSignal.timeout(timeoutMillis) });
  if (response.status !== 401) return response;
  token.ask(headers);
  throw new token.NotLetIn("it asks for another token");
}

/** A change that has failed in some partitions still has a result for each. */
export async function request(target, method = "GET") {
  const response = await send(target, method, TIMEOUT_MILLIS);
  const isJson = response.headers.get("Content-Type")?.includes("json");
  const body = isJson ? JSON.parse(await response.text(), exact) : {};
  if (response.ok || body.partitions) return body;
  throw new Error(body.detail ?? "HTTP status " + response.status);
}

export const whyNot = failure => failure instanceof TypeError || failure.name === "TimeoutError"
  ? "This node does not answer." : "This node says: " + failure.message + ".";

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
