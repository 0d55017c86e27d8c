// The store: its masters and their links, failovers, key prefixes and watchers.

import { problem, processBadge } from "./actions.js";
import { showCharts } from "./charts.js";
import { badge, bar, h, placeholder, render } from "./dom.js";
import { bytes, clock, decimal, duration, integer } from "./format.js";

const ROLE_TONES = {
  leader: "active",
  follower: "good",
  learner: "idle",
  candidate: "warning",
  unreachable: "bad",
};
const STEPS = {
  leaderLost: "Leader lost",
  suspected: "Suspected",
  elected: "Elected",
  firstWrite: "First write",
};
const OUTAGE_STEPS = { takenAway: "Taken away", apiWrites: "API writes" };
// From the worst state of a link to the best.
const LINK_TONES = { down: "bad", silent: "warning", unconfirmed: "idle", up: "good" };
// The states of a process in which it cannot respond.
const ABSENCES = {
  stopped: "Its process has ended. Restart starts it again with its data.",
  paused: "Its process is frozen: its connections stay open, but it sends nothing until you resume it.",
};

/**
 * Corrects the polled view by the states of the processes. Those are current, whereas a poll takes up to a
 * second to find that a member is gone.
 */
export function withProcessStates(store, controls) {
  const stateOf = (name) => controls.process(name, "master")?.state;
  const isAbsent = (name) => stateOf(name) in ABSENCES;
  const linkState = ({ peer, isConnected }) => {
    if (!isConnected || stateOf(peer) === "stopped") return "down";
    if (stateOf(peer) === "paused") return "silent";
    // An open connection does not show that the other end works.
    return store.masters.find(({ name }) => name === peer)?.role === "unreachable" ? "unconfirmed" : "up";
  };
  const masters = store.masters.map((master) => isAbsent(master.name)
    ? { ...master, role: "unreachable", readiness: undefined, links: [] }
    : { ...master, links: master.links.map((link) => ({ ...link, state: linkState(link) })) });
  return { ...store, masters, leader: isAbsent(store.leader) ? undefined : store.leader };
}

export function showStore(store, controls) {
  controls.showLeaderButtons(store.leader);
  render("links", store.masters.length > 0 && diagram(store.masters));
  render("master-list", store.masters.map((master) => masterCard(master, controls)));
  render("store-notes", store.notes.map((note) => h("p", { class: "notice" }, note)));
  showCharts(store);
  const entries = timelines(store.failovers, controls.outages);
  render("failover-list", entries, entries.length === 0 &&
    placeholder(controls.load ? "None yet. Start the load and kill the leader to see one." : "None yet."));
  render("prefix-list", prefixTable(store.prefixes));
  render("watcher-count", store.watcherCount > 0 && `${integer(store.watcherCount)} in all`);
  render("watcher-list", watcherTable(store.watchers));
}

/** The store's health in a few words, for the top of the page. */
export function storeSummary(store) {
  if (store.time === 0) return badge("idle", "Connecting to the masters");
  const unreachable = store.masters.filter(({ role }) => role === "unreachable").map(({ name }) => name);
  if (unreachable.length === store.masters.length) return badge("bad", "Cannot reach any master");
  const leader = store.masters.find((master) => master.name === store.leader);
  const unready = store.masters.filter(isUnready).map(({ name }) => name);
  const alarms = new Set(store.masters.flatMap((master) => master.alarms));
  return [
    leader ? badge("good", `${leader.name} leads in term ${integer(leader.term)}`) : badge("bad", "No leader"),
    unreachable.length > 0 && badge("warning", `Cannot reach ${unreachable.join(", ")}`),
    leader && unready.length > 0 && badge("warning", `Not ready: ${unready.join(", ")}`),
    alarms.size > 0 && badge("bad", `Alarm: ${[...alarms].join(", ")}`),
  ];
}

/** An unreachable master has no readiness. */
function isUnready({ readiness }) {
  return readiness !== undefined && readiness !== "ready";
}

function classes(master) {
  return isUnready(master) ? `${master.role} unready` : master.role;
}

function masterCard(master, controls) {
  const process = controls.process(master.name, "master");
  const fact = (name, value, style) => h("div", { class: style }, h("dt", {}, name), h("dd", {}, value));
  const lag = master.lag !== undefined && fact("Lag", integer(master.lag));
  const alarms = master.alarms.length > 0 ? master.alarms.map((alarm) => badge("bad", alarm)) : "none";
  const links = master.links.map(({ peer, state }) => badge(LINK_TONES[state], `${peer} ${state}`));
  return h("li", { key: master.name, class: `card ${classes(master)}`, "aria-label": `Master ${master.name}` },
    h("div", { class: "heading" },
      h("h3", {}, master.name),
      badge(ROLE_TONES[master.role], master.role),
      isUnready(master) && badge("warning", master.readiness.replaceAll("-", " ")),
      processBadge(process),
      h("span", { class: "muted endpoint" }, master.endpoint)),
    h("dl", {}, master.role === "unreachable" ? lag : [
      fact("Term", integer(master.term)),
      fact("Commit index", integer(master.commitIndex)),
      fact("Applied index", integer(master.appliedIndex)),
      lag,
      fact("Database", bytes(master.databaseBytes)),
      fact("Alarms", alarms),
      links.length > 0 && fact("Links", links, "links"),
    ]),
    problem(process, master.problem) ??
      (process?.state in ABSENCES && h("p", { class: "problem" }, ABSENCES[process.state])),
    controls.buttons(process),
    controls.machineButton(master.name));
}

/** The masters on a circle, with a line for each pair. The cards say the same in words. */
function diagram(masters) {
  const radius = masters.length > 5 ? 15 : 21;
  const points = masters.map((master, index) => {
    const angle = 2 * Math.PI * (index / masters.length) + (masters.length === 2 ? Math.PI / 2 : 0);
    const distance = masters.length > 1 ? 64 : 0;
    const centre = masters.length === 3 ? 104 : 90;
    const [x, y] = [100 + distance * Math.sin(angle), centre - distance * Math.cos(angle)].map(Math.round);
    return { master, x, y };
  });
  const pairs = points.flatMap((from, index) => points.slice(index + 1).map((to) => [from, to]));
  return h("svg", { viewBox: "0 0 200 180", role: "img", "aria-label": "The links between the masters" },
    pairs.map(([from, to]) => {
      const state = pairState(from.master, to.master);
      const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
      return h("g", { class: `link ${state}` },
        h("path", { d: `M${from.x} ${from.y}L${to.x} ${to.y}` }),
        state !== "up" && h("text", middle, state === "down" || state === "silent" ? "✕" : "?"));
    }),
    points.map(({ master, x, y }) =>
      h("g", { class: `member ${classes(master)}` },
        h("title", {}, `${master.name}: ${master.role}`),
        master.role === "leader" && h("circle", { class: "ring", cx: x, cy: y, r: radius + 4 }),
        h("circle", { cx: x, cy: y, r: radius }),
        // Names such as master-1 differ at their end.
        h("text", { x, y }, master.name.length > 4 ? `…${master.name.slice(-3)}` : master.name))));
}

/** The worse of what the two ends report. */
function pairState(one, other) {
  const reports = [[one, other], [other, one]].flatMap(([from, to]) =>
    from.links.filter((link) => link.peer === to.name));
  return Object.keys(LINK_TONES).find((state) => reports.some((link) => link.state === state)) ?? "unknown";
}

/** The changes of leader and the machines that were taken away, newest first. */
function timelines(failovers, outages) {
  const entries = [...failovers.map(failoverTimeline), ...outages.map(outageTimeline)];
  return entries.reverse().sort((one, other) => other.end - one.end).map(({ element }) => element);
}

function failoverTimeline(failover) {
  const { oldLeader = "?", newLeader = "no leader yet" } = failover;
  const title = oldLeader === newLeader ? `${newLeader} again` : `${oldLeader} → ${newLeader}`;
  const term = failover.term !== undefined && `term ${integer(failover.term)}`;
  return timeline(title, STEPS, failover, term);
}

function outageTimeline(outage) {
  return timeline(`Machine ${outage.machine} away`, OUTAGE_STEPS, outage);
}

/** Each step with its time since the first, and a bar from the step before. */
function timeline(title, names, event, detail) {
  const times = Object.keys(names).map((step) => event[step]).filter((time) => time !== undefined);
  const start = Math.min(...times);
  const end = Math.max(...times);
  const fraction = (time) => (time - start) / Math.max(end - start, 1);
  let previous = start;
  const steps = Object.entries(names).map(([step, name]) => {
    const time = event[step];
    if (time === undefined) {
      return h("li", { class: "muted" }, h("span", {}, name), h("span"), h("span", {}, "–"));
    }
    const elapsed = bar(fraction(previous), fraction(time));
    previous = time;
    return h("li", {}, h("span", {}, name), elapsed, h("span", {}, `+${duration(time - start)}`));
  });
  const isComplete = event[Object.keys(names).at(-1)] !== undefined;
  const element = h("article", { class: "failover" },
    h("div", { class: "heading" },
      h("h3", {}, title),
      h("span", { class: "muted" }, [detail, times.length > 0 && clock(start)].filter(Boolean).join(" · ")),
      isComplete && h("strong", { class: "total" }, duration(end - start))),
    h("ol", {}, steps),
    problem(null, event.problem));
  // A failover's first write can come long after it, so its election stands for it.
  return { element, end: event.elected ?? (times.length > 0 ? end : Date.now()) };
}

function table(columns, rows) {
  const head = h("tr", {}, columns.map((name) => h("th", { scope: "col" }, name)));
  return h("table", {},
    h("thead", {}, head),
    h("tbody", {}, rows.map((cells) => h("tr", {}, cells.map((cell) => h("td", {}, cell))))));
}

function prefixTable(prefixes) {
  if (prefixes.length === 0) return placeholder("No recent writes are known.");
  return table(["Prefix", "Share", "Writes/s"], prefixes.map(({ prefix, share, writesPerSecond }) => [
    h("code", {}, prefix),
    h("span", { class: "share" }, bar(0, share), `${Math.round(100 * share)}%`),
    decimal(writesPerSecond),
  ]));
}

function watcherTable(watchers) {
  if (watchers.length === 0) return placeholder("No watchers are known. A client such as etcdctl watch appears here.");
  return table(["Keys", "Client", "Revisions behind"], watchers.map((watcher) => [
    h("code", {}, watcher.range),
    h("span", { class: "muted" }, `${watcher.client ?? "unknown"} on ${watcher.member}`),
    integer(watcher.revisionsBehind),
  ]));
}
