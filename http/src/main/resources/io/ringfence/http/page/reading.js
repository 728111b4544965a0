// Reads a view of the inspector, page by page.
import { request } from "./requests.js";

export const PAGE_ITEMS = 20;
const LIMIT_MAX = 500;
/** A search reads this many pages before it asks whether to go on. */
const PAGES_MAX = 20;

const read = (route, query) => request("v1/inspect/" + route + "?" + new URLSearchParams(query));

/**
 * Continues a list until it has that many items. Of the pages of a group with partitions only the
 * first has the total, and unanswered has the first reason of each partition that the items lack.
 */
export async function readMore(view, search, before, wanted, isWanted) {
  let list = before;
  for (let i = 0; i < PAGES_MAX && list.next !== null && list.items.length < wanted && isWanted(); i++) {
    const page = await read(view.route, { ...view.query, search,
      limit: Math.min(LIMIT_MAX, wanted - list.items.length),
      ...(list.next === undefined ? {} : { from: list.next }) });
    const items = "value" in page ? [{ value: page.value }] : page.items;
    list = { ...list, first: list.first ?? page, next: page.next, total: page.total ?? list.total,
      items: [...list.items, ...items.map(item => ({ partition: page.partition, ...item }))],
      unanswered: new Map([...(page.unanswered ?? []).map(p => [p.name, p.reason]), ...list.unanswered]) };
  }
  return list;
}

/**
 * The first items of a view, its entity if it has one, and the failure of either. An entity is read
 * after its timeline, so that its state is never the older of the two.
 */
export async function readView(view, search, wanted, isWanted) {
  const result = { list: null, entity: null, failure: null, readAt: Date.now() };
  const failed = failure => {
    result.failure ??= failure;
    return null;
  };
  const empty = { items: [], unanswered: new Map() };
  result.list = await readMore(view, search, empty, wanted, isWanted).catch(failed);
  if (view.route === "entity") result.entity = result.list?.first ?? null;
  if (view.route === "history") {
    result.entity = await read("entity", { ...view.query, limit: 1 }).catch(failed);
  }
  return result;
}
