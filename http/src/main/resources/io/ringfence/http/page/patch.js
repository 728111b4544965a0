// Changes the page in place, so that a refresh keeps the focus, the selection and what is unfolded.

/** A link or a button never turns into another one, which a pending key or click would then hit. */
function keyOf(node) {
  if (node.nodeType !== Node.ELEMENT_NODE) return null;
  const control = node.nodeName === "A" || node.nodeName === "BUTTON";
  return node.dataset.key ?? (control ? node.getAttribute("aria-label") ?? node.textContent : null);
}

/** A node without a key is not searched for beyond one that has a key. */
function counterpart(next, first) {
  const key = keyOf(next);
  for (let node = first; node !== null; node = node.nextSibling) {
    if (node.nodeName === next.nodeName && keyOf(node) === key) return node;
    if (key === null && keyOf(node) !== null) break;
  }
  return null;
}

/** A selection outlasts a change of the text beside it. */
function patchText(node, text) {
  const old = node.data;
  if (old === text) return;
  const common = Math.min(old.length, text.length);
  let head = 0;
  while (head < common && old[head] === text[head]) head++;
  let tail = 0;
  while (head + tail < common && old.at(-1 - tail) === text.at(-1 - tail)) tail++;
  node.replaceData(head, old.length - head - tail, text.slice(head, text.length - tail));
}

function patchElement(element, next) {
  for (const name of element.getAttributeNames()) {
    if (name !== "open" && !next.hasAttribute(name)) element.removeAttribute(name);
  }
  for (const { name, value } of next.attributes) {
    if (element.getAttribute(name) === value) continue;
    // The content security policy forbids to set this one as an attribute.
    if (name === "style") element.style.cssText = value;
    else element.setAttribute(name, value);
  }
  element.onclick = next.onclick;
  patchChildren(element, [...next.childNodes]);
}

function patchChildren(parent, wanted) {
  let at = parent.firstChild;
  const removeUpTo = end => {
    while (at !== end) {
      const gone = at;
      at = at.nextSibling;
      gone.remove();
    }
  };
  for (const next of wanted) {
    const node = counterpart(next, at);
    if (node === null) {
      parent.insertBefore(next, at);
      continue;
    }
    removeUpTo(node);
    at = node.nextSibling;
    if (node.nodeType === Node.TEXT_NODE) patchText(node, next.data);
    else patchElement(node, next);
  }
  removeUpTo(null);
}

export const isShown = element => element.getClientRects().length > 0;

/** If the change takes away what has the focus, the nearest region around it gets the focus. */
export function keepingFocus(element, change) {
  const focused = element.contains(document.activeElement) ? document.activeElement : null;
  change();
  if (focused === null || isShown(focused)) return;
  let region = element.closest("[tabindex]");
  while (region && !isShown(region)) region = region.parentElement.closest("[tabindex]");
  region?.focus({ preventScroll: true });
}

/** Gives the element those children. An old one stays if a new one has its tag and its data-key. */
export function patch(element, children) {
  const nodes = children.filter(child => child !== null && child !== "")
    .map(child => typeof child === "string" ? document.createTextNode(child) : child);
  keepingFocus(element, () => patchChildren(element, nodes));
}
