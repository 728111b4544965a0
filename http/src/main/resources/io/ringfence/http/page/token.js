import { byId, setText } from "./dom.js";

/** Of this tab, and gone with it. */
const KEY = "ringfence-token";

/** What a header can hold, and a node be given. */
const FORM = /^[A-Za-z0-9._~+/-]+=*$/;

/** The node let nobody in with what was shown, or with nothing. */
export class NotLetIn extends Error {}

let token = remembered();
let asking = false;
/** Where the user was when the form appeared. */
let interrupted = null;

/** A browser may forbid to keep anything: then a reload asks again. */
function remembered() {
  try {
    return sessionStorage.getItem(KEY);
  } catch {
    return null;
  }
}

function remember() {
  try {
    if (token === null) sessionStorage.removeItem(KEY);
    else sessionStorage.setItem(KEY, token);
  } catch {
    // It is in this page, which is enough until that is loaded again.
  }
}

export const headers = () => (token === null ? {} : { Authorization: "Bearer " + token });

/** Whether nothing can be asked until somebody has typed a token. */
export const isAsking = () => asking;

/** Shows the form, unless another token has been typed since those headers were rejected. */
export function ask(rejected) {
  if (asking || rejected.Authorization !== headers().Authorization) return;
  if (byId("token").hidden) interrupted = { focused: document.activeElement, top: scrollY };
  setText("token-said", token === null ? "" : "That is not the token that this node was given.");
  token = null;
  remember();
  asking = true;
  document.body.dataset.token = "wanted";
  byId("token").hidden = false;
  byId("token-text").focus();
}

/** The node took what was shown. */
export function letIn() {
  if (token === null || document.body.dataset.token === "shown") return;
  remember();
  document.body.dataset.token = "shown";
  byId("token").hidden = true;
  byId("token-text").value = "";
  if (interrupted === null) return;
  interrupted.focused.focus({ preventScroll: true });
  scrollTo(0, interrupted.top);
}

byId("token").addEventListener("submit", event => {
  event.preventDefault();
  const typed = byId("token-text").value.trim();
  if (!FORM.test(typed)) {
    setText("token-said",
      "A token is one word of letters, digits and - . _ ~ + /, and = at its end.");
    return;
  }
  setText("token-said", "");
  token = typed;
  asking = false;
});
