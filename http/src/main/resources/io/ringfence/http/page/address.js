// The address names what the page shows. Its parameters are in the fragment, which a browser sends
// to no server. The history also keeps how far each view was read and scrolled.

let listener = () => {};
/** A position is not saved while the view that it belongs to is still being read. */
let settled = false;

export const address = () => Object.fromEntries(new URLSearchParams(location.hash.slice(1)));

export const href = parameters =>
  "#" + new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));

export const remembered = () => history.state ?? {};

export const remember = values => history.replaceState({ ...remembered(), ...values }, "");

function savePosition() {
  if (settled) remember({ top: scrollY });
}

/** Scrolls to where the user has left this entry of the history. False for a new entry. */
export function restorePosition() {
  settled = true;
  const { top } = remembered();
  if (top !== undefined) scrollTo(0, top);
  return top !== undefined;
}

/** The origin is the link or the form that leads there. The same address is read again. */
export function go(target, origin) {
  savePosition();
  settled = true;
  if (target !== href(address())) history.pushState(null, "", target);
  listener(origin);
}

/** The listener gets the origin, or null after Back, Forward or a pasted address. */
export function onNavigation(next) {
  listener = next;
}

history.scrollRestoration = "manual";
addEventListener("scrollend", savePosition);
addEventListener("popstate", () => {
  settled = false;
  listener(null);
});

addEventListener("click", event => {
  const link = event.target.closest("a[href^='#']");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  go(link.getAttribute("href"), link);
});

// The page never ends above the bottom of the window, so a shorter view does not move it.
addEventListener("scroll", () => {
  const bottom = Math.min(scrollY + innerHeight, document.documentElement.scrollHeight);
  document.body.style.minHeight = Math.floor(bottom) + "px";
});
