// Kubernetes: the control plane, nodes with their pods, moves of pods, and events.

import { problem, processBadge } from "./actions.js";
import { badge, button, h, isEqual, placeholder, render } from "./dom.js";
import { clock, count, integer } from "./format.js";

const ROLES = {
  scheduler: "Schedulers",
  "controller-manager": "Controller managers",
  "cloud-controller-manager": "Cloud controller managers",
};
const STATES = {
  ready: ["good", "ready"],
  notReady: ["warning", "not ready"],
  unreachable: ["bad", "unreachable"],
  active: ["active", "active"],
  standby: ["idle", "standby"],
  stopped: ["bad", "stopped"],
  expired: ["warning", "lease expired"],
  running: ["good", "running"],
  unknown: ["idle", "unknown"],
};
const MOVES_LISTED = 5;
const MOVES_ANIMATED = 12;

const byName = new Intl.Collator("en", { numeric: true });
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
let lastMove;
let lastShown;

/** `turnPage(offset)` asks the server for other nodes. */
export function showKubernetes(view, controls, turnPage) {
  // Most seconds bring no news, and comparing the data is cheaper than comparing the elements.
  const shown = [view, controls.processes];
  if (isEqual(shown, lastShown)) return;
  lastShown = shown;
  render("kubernetes-problems", problems(view));
  render("component-list", controlPlane(view, controls));
  render("totals", view.state !== "connecting" && totals(view.totals));
  render("node-processes", nodeProcesses(view, controls));
  render("node-list", nodeList(view, controls));
  render("pager", pager(view.nodePage, turnPage));
  render("moves", moveList(view.moves));
  render("event-list", eventList(view.events));
  animateMoves(view.moves);
}

/** Kubernetes' health in a few words, for the top of the page. */
export function kubernetesSummary({ state, apiServers, totals }) {
  if (state === "connecting") return badge("idle", "Connecting to Kubernetes");
  if (state === "stale") return badge("bad", "Cannot read from Kubernetes");
  const servers = apiServers.filter(({ state }) => state === "notReady" || state === "unreachable").length;
  const nodes = totals.nodes - totals.readyNodes;
  return [
    state === "partial" && badge("warning", "Cannot read all of Kubernetes"),
    servers > 0 && badge("warning", `${count(servers, "API server")} not ready`),
    nodes > 0 && badge("warning", `${count(nodes, "node")} not ready`),
    nodes === 0 && totals.nodes > 0 && badge("good", `${count(totals.nodes, "node")} ready`),
  ];
}

/** One notice for each cause, which usually affects several resources. */
function problems(view) {
  const causes = new Map();
  for (const each of view.problems) causes.set(each.message, [...(causes.get(each.message) ?? []), each]);
  return [...causes].map(([message, affected]) => {
    const resources = new Intl.ListFormat("en").format(affected.map(({ resource }) => resource));
    const since = clock(Math.min(...affected.map(({ since }) => since)));
    const [news, detail] = affected[0].reason === "notReady"
      ? [`No API server has been ready since ${since}, so changes may be missing.`, "Check the masters."]
      : [`Cannot read ${resources}, so they may be out of date.`, `Since ${since}: ${message}`];
    return h("p", { class: "notice" }, h("strong", {}, `${news} `), detail);
  });
}

function controlPlane(view, controls) {
  const group = (title, kind, instances, note) => {
    // A process that Kubernetes does not know of still needs its buttons.
    const others = controls.processes
      .filter((process) => process.kind === kind && !instances.some(({ name }) => name === process.name))
      .map(({ name }) => ({ name, state: kind === "balancer" ? "running" : "unknown" }));
    const rows = [...instances, ...others].sort((a, b) => byName.compare(a.name, b.name))
      .map((instance) => processRow(instance, controls.process(instance.name, kind), controls));
    if (rows.length === 0 && !note) return null;
    return h("div", { key: kind, class: "group", role: "group", "aria-label": title },
      h("h3", {}, title), h("ul", {}, rows), note && h("p", { class: "muted" }, note));
  };
  const servers = view.apiServers.map((server) => ({ ...server, name: server.name ?? server.address }));
  return [
    group("API servers", "apiserver", servers),
    group("Load balancer", "balancer", []),
    Object.entries(ROLES).map(([role, title]) => {
      const component = view.components.find((each) => each.role === role);
      return group(title, role, component?.instances ?? [], component && componentNote(component));
    }),
  ];
}

function componentNote({ instances, standbysKnown }) {
  if (instances.length === 0) return "None is known.";
  return standbysKnown ? null : "Standbys are unknown.";
}

function processRow({ name, state, message, detail }, process, controls) {
  return h("li", { key: name, class: "process" },
    h("span", { class: "name" }, name, detail && h("span", { class: "muted" }, ` ${detail}`)),
    processBadge(process) ?? badge(...(STATES[state] ?? STATES.unknown)),
    controls.buttons(process),
    problem(process, message));
}

function totals({ nodes, readyNodes, pods, readyPods }) {
  return `${integer(readyNodes)} of ${integer(nodes)} ready · ` +
    `${integer(readyPods)} of ${count(pods, "pod")} ready`;
}

/** The processes without a node's card: those that simulate many nodes, or all while no node is known. */
function nodeProcesses(view, controls) {
  const rows = controls.processes
    .filter(({ kind }) => kind === "node")
    .filter(({ firstNode, lastNode }) => firstNode !== lastNode || view.totals.nodes === 0)
    .map((process) => {
      const { name, firstNode, lastNode } = process;
      const detail = firstNode !== lastNode && `node-${firstNode} to node-${lastNode}`;
      return processRow({ name, state: "running", detail }, process, controls);
    });
  return rows.length > 0 && h("ul", { "aria-label": "Processes of nodes" }, rows);
}

function nodeList(view, controls) {
  const nodes = [...view.nodes];
  // The server puts changed nodes first. Where all fit, a fixed order makes a move easier to follow.
  if (view.nodePage.matching <= view.nodePage.limit) nodes.sort((a, b) => byName.compare(a.name, b.name));
  const cards = nodes.map((node) => nodeCard(node, controls));
  if (view.totals.unscheduledPods > 0) {
    cards.push(h("li", { key: "/unscheduled", class: "card unscheduled" },
      h("div", { class: "heading" }, h("h3", {}, "Not scheduled")),
      podList(view.unscheduled, view.totals.unscheduledPods)));
  }
  const absence = view.nodePage.filter ? "No node matches the filter." : "No nodes are known.";
  return [nodes.length === 0 && placeholder(absence), h("ul", { key: "cards", class: "nodes" }, cards)];
}

function nodeCard(node, controls) {
  const process = controls.process(node.name, "node");
  const style = node.ready && !node.silence ? "card" : "card unreachable";
  const attributes = { class: style, "aria-label": `Node ${node.name}` };
  return h("li", { key: node.name, "data-node": node.name, ...attributes },
    h("div", { class: "heading" },
      h("h3", {}, node.name),
      node.ready ? badge("good", "ready") : badge("bad", "not ready"),
      node.silence && badge(node.silence === "lost" ? "bad" : "warning", `silent: ${node.silence}`),
      node.unschedulable && badge("warning", "cordoned"),
      processBadge(process)),
    controls.buttons(process),
    problem(process, node.message),
    podList(node.pods, node.podCount));
}

function podList(pods, total) {
  return h("ul", { key: "pods", class: "pods" },
    pods.map(podItem),
    total === 0 && h("li", { class: "muted" }, "No pods"),
    total > pods.length && h("li", { class: "muted" }, `and ${integer(total - pods.length)} more`));
}

function podItem(pod) {
  const name = `${pod.namespace}/${pod.name}`;
  const state = podState(pod);
  const style = pod.movedFrom ? "pod moved" : "pod";
  return h("li", { key: name, class: style, "data-pod": name, title: `${name}: ${state}` },
    badge(state === "ready" ? "good" : "warning", pod.name),
    state !== "ready" && h("span", { class: "muted" }, state),
    pod.movedFrom && h("span", { class: "origin" }, `from ${pod.movedFrom}`));
}

function podState({ terminating, ready, phase }) {
  if (terminating) return "terminating";
  if (ready) return "ready";
  return phase === "Pending" ? "pending" : "not ready";
}

function pager({ offset, limit, matching }, turnPage) {
  if (matching <= limit) return null;
  const end = Math.min(offset + limit, matching);
  const range = `${integer(offset + 1)} to ${integer(end)} of ${integer(matching)}`;
  return h("nav", { class: "pager", "aria-label": "Pages of nodes" },
    h("span", { class: "muted" }, `${range}, those with problems first`),
    button("Previous", { isEnabled: offset > 0, onclick: () => turnPage(Math.max(offset - limit, 0)) }),
    button("Next", { isEnabled: end < matching, onclick: () => turnPage(end) }));
}

function moveList(moves) {
  return moves.length > 0 && h("div", { class: "group" },
    h("h3", {}, "Pods that moved"),
    h("ul", {}, moves.slice(0, MOVES_LISTED).map((move) =>
      h("li", { key: move.id, class: "move" },
        h("span", { class: "muted" }, clock(move.time)),
        h("strong", {}, `${move.fromNode} → ${move.toNode}`),
        h("span", {}, `${move.namespace}/${move.toPod} replaces ${move.fromPod}`)))));
}

/** Slides each pod that has just moved from its old node to its place, once. */
function animateMoves(moves) {
  const fresh = lastMove === undefined ? [] : moves.filter((move) => move.id > lastMove);
  lastMove = moves[0]?.id ?? 0;
  if (reducedMotion.matches) return;
  const find = (attribute, value) => document.querySelector(`[${attribute}="${CSS.escape(value)}"]`);
  for (const move of fresh.slice(0, MOVES_ANIMATED)) {
    const pod = find("data-pod", `${move.namespace}/${move.toPod}`);
    const source = find("data-pod", `${move.namespace}/${move.fromPod}`) ?? find("data-node", move.fromNode);
    if (!pod || !source) continue;
    const [from, to] = [source.getBoundingClientRect(), pod.getBoundingClientRect()];
    const transform = [`translate(${from.left - to.left}px, ${from.top - to.top}px)`, "none"];
    pod.animate({ transform }, { duration: 900, easing: "ease-in-out" });
  }
}

function eventList(events) {
  if (events.length === 0) return placeholder("No events are known.");
  return h("ul", {}, events.map((event) =>
    h("li", { key: `${event.time} ${event.object} ${event.reason} ${event.message}`, class: "event" },
      h("span", { class: "muted" }, clock(event.time)),
      event.type === "Warning" ? badge("warning", event.reason) : h("span", {}, event.reason),
      h("span", { class: "muted" }, event.namespace ? `${event.object} in ${event.namespace}` : event.object),
      h("span", {}, event.message, event.count > 1 && ` (${integer(event.count)} times)`))));
}
