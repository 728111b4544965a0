import { el, fill, setText, show, span } from "./dom.js";

const utc = millis => new Date(millis).toISOString().slice(0, 19).replace("T", " ") + " UTC";

const signed = millis => (millis < 0 ? "−" : "+") + span(Math.abs(millis));

/** Only the leader's status has the clocks. */
export function showClocks(clock) {
  show("clocks", Boolean(clock));
  if (!clock) return;
  setText("time", "The replicated time is " + utc(clock.timeMillis)
    + ". The voters agree on " + utc(clock.agreedMillis) + ".");
  setText("differences", "Clocks, compared with the agreed time: "
    + Object.entries(clock.differenceMillis)
      .map(([replica, millis]) => replica + " " + signed(millis)).join(", ") + ".");
  fill("clock-warnings", ...clock.warnings.map(text =>
    el("p", { class: "warn" }, "Warning: " + text + ".")));
}
