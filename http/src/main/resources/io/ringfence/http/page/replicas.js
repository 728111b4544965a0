import { bytes, count, el, many, setText, show, span, table } from "./dom.js";
import { differs } from "./digests.js";
import { home } from "./details.js";
import { lastFailover } from "./leader.js";

const COLUMNS = ["Replica", "Role", "Behind", "Disk free", "Heap", "Up for", "Answers"];
const SILENT_MILLIS = 3000;
const LITTLE = 0.1;

const WORDS = {
  removed: "removed",
  amnesiac: "being rebuilt",
  quarantined: "quarantined",
  unfounded: "not in the group yet",
};

/** Of two that say they lead, the one with the older epoch has not noticed yet. */
const leads = (r, replicas) => r.role === "leader"
  && !replicas.some(o => o.reachable && o.role === "leader" && o.term > r.term);

/** Of one that this node never heard, the last votes tell, or the leader that came next. */
function led(r, replicas) {
  // Of several that are down, the last one that led.
  if (replicas.some(o => !o.reachable && o.role === "leader" && o.term > r.term)) return false;
  if (r.ageMillis >= 0) return r.role === "leader";
  const vote = replicas.filter(o => o.vote).sort((a, b) => b.term - a.term)[0]?.vote;
  return home(vote) === r.replica || lastFailover(replicas)?.lastFailover.lost === r.replica;
}

function role(r, { replicas, members }) {
  if (!r.reachable) return ["bad", led(r, replicas) ? "down (was leader)" : "down"];
  if (r.role === "leader") return leads(r, replicas) ? ["good", "leader"] : ["warn", "was leader"];
  if (WORDS[r.role]) return ["bad", WORDS[r.role]];
  return [null, members?.learners.some(l => l.replica === r.replica) ? "learner" : r.role];
}

/** What becomes of it, if anything. */
function aim(r, members) {
  const learner = members?.learners.find(l => l.replica === r.replica);
  if (learner?.inPlaceOf) return "replaces " + learner.inPlaceOf + " once it has the whole log";
  if (learner?.toVote) return "votes once it has the whole log";
  if (learner) return "stays a learner";
  if (!members?.before.length) return null;
  if (!members.voters.includes(r.replica)) return "leaves the voters now";
  return members.before.includes(r.replica) ? null : "joins the voters now";
}

function answers(r, sinceMillis) {
  const age = r.ageMillis + sinceMillis;
  if (r.reachable && age < SILENT_MILLIS) return el("td", {}, "yes");
  if (r.reachable) return el("td", { class: "warn" }, "not for " + span(age));
  return el("td", { class: "bad" }, "no",
    r.ageMillis < 0 ? null : el("small", {}, "shown: " + span(age) + " old"));
}

/** How far it is behind the furthest that is known. */
function behind(r, last) {
  if (r.ageMillis < 0) return el("td", {}, "–");
  const entries = last - r.last.index;
  return el("td", { class: entries > 0 && !r.reachable ? "warn" : null },
    many(entries, "entry", "entries"));
}

function disk(process) {
  if (!process?.diskBytes) return el("td", {}, "–");
  const little = process.diskFreeBytes < LITTLE * process.diskBytes;
  return el("td", { class: little ? "bad" : null },
    bytes(process.diskFreeBytes), el("small", {}, "of " + bytes(process.diskBytes)));
}

/** Above a mark the live heap is known. Below, the figure includes garbage. */
function heap({ process, heap: live }) {
  if (!process) return el("td", {}, "–");
  const kind = live?.full ? "bad" : live?.warning ? "warn" : null;
  return el("td", { class: kind }, bytes(kind ? live.liveBytes : process.heapBytes),
    el("small", {}, "of " + bytes(process.heapMaxBytes)));
}

function heapNotes({ heap: live }) {
  if (!live?.warning) return [];
  return [el("span", { class: live.full ? "bad" : "warn" }, live.warning + ". Above "
    + bytes(live.fullBytes) + " the group rejects commands that add data."
    + " Delete data, or give the node more heap.")];
}

function notes(r, replicas) {
  const found = [];
  const wrong = text => el("span", { class: "bad" }, text);
  if (r.quarantine) found.push(wrong("Quarantined: " + r.quarantine));
  if (r.rules?.halted) found.push(wrong(r.rules.halted));
  if (r.snapshotFailure) found.push(wrong(r.snapshotFailure.reason));
  found.push(...heapNotes(r));
  const at = differs(r, replicas);
  if (at !== null) found.push(wrong("Its state differs from the others' at entry " + count(at)));
  if (r.resync) {
    const { snapshot, source, storedBytes, bytes: size } = r.resync;
    const what = "Receives snapshot " + snapshot.epoch + "/" + count(snapshot.index)
      + " from " + source;
    found.push(el("span", {}, what + ": ",
      el("progress", { max: size, value: storedBytes, "aria-label": what }),
      " " + bytes(storedBytes) + " of " + bytes(size)));
  }
  return found;
}

function row(r, cluster, last, self, sinceMillis) {
  const name = el("th", { scope: "row" }, r.replica);
  if (r.replica === self) name.append(" ", el("span", { class: "tag" }, "this node"));
  name.append(el("small", {}, r.node.replace(/^akka:\/\/[^@]*@/, "") || "no address known"));
  const [kind, word] = role(r, cluster);
  const wish = aim(r, cluster.members);
  const up = r.process && r.reachable ? span(r.process.uptimeMillis) : "–";
  const cells = [name, el("td", { class: kind }, word, wish ? el("small", {}, wish) : null),
    behind(r, last), disk(r.process), heap(r), el("td", {}, up), answers(r, sinceMillis)];
  return { replica: r.replica, away: !r.reachable, notes: notes(r, cluster.replicas), cells };
}

function showChange(members) {
  const changing = Boolean(members?.before.length);
  show("change", changing);
  if (!changing) return;
  setText("change", "The voters change from " + members.before.join(", ") + " to "
    + members.voters.join(", ") + ". Until that is over, a majority of both has to agree.");
}

/** The nodes of a group with partitions, without the roles of their replicas of its table. */
export function showNodes(cluster, self, sinceMillis) {
  const ofNode = all => all.filter((each, i) => !["Role", "Behind"].includes(COLUMNS[i]));
  const rows = cluster.replicas.map(r => {
    const { cells, ...rest } = row(r, cluster, 0, self, sinceMillis);
    return { ...rest, cells: ofNode(cells), notes: heapNotes(r) };
  });
  table("replicas", ofNode(COLUMNS).with(0, "Node"), [{ rows }]);
}

/** Of all replicas, as one node knows them; read so long ago. */
export function showReplicas(cluster, self, sinceMillis) {
  const { replicas, members } = cluster;
  const last = Math.max(0, ...replicas.filter(r => r.ageMillis >= 0).map(r => r.last.index));
  const learns = r => members !== null
    && ![...members.voters, ...members.before].includes(r.replica);
  const rows = of => of.map(r => row(r, cluster, last, self, sinceMillis));
  showChange(members);
  const learners = replicas.filter(learns);
  table("replicas", COLUMNS, [
    { rows: rows(replicas.filter(r => !learns(r))) },
    ...(learners.length
      ? [{ title: "Learners receive the log. They have no vote.", rows: rows(learners) }] : [])]);
}
