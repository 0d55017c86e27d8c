// The buttons for processes, the loss of a node and the write load. The server offers them only under `up`.

import { badge, button, h, render } from "./dom.js";
import { clock, count, duration, integer } from "./format.js";

const VERBS = { kill: "Kill", pause: "Pause", resume: "Resume", restart: "Restart" };
const NODE_PROBES = { traffic: "Traffic", address: "Address", pods: "Pods" };

/** What the server offers in one state. `perform(path, description)` carries out an action. */
export class Controls {
  constructor(control, perform) {
    this.processes = control?.processes ?? [];
    this.machines = control?.machines ?? [];
    this.outages = control?.outages ?? [];
    this.nodeLoss = control?.nodeLoss;
    this.load = control?.load;
    this.perform = perform;
  }

  process(name, kind) {
    return this.processes.find((process) => process.name === name && process.kind === kind);
  }

  /** The same three buttons in every state, so that none moves under the pointer or loses the focus. */
  buttons(process) {
    if (!process) return null;
    const actions = ["kill", process.actions.includes("resume") ? "resume" : "pause", "restart"];
    return h("div", { key: "buttons", class: "buttons" }, actions.map((action) => {
      return button(VERBS[action], {
        "aria-label": `${VERBS[action]} ${process.name}`,
        isEnabled: process.actions.includes(action),
        onclick: () => this.act(process, action),
      });
    }));
  }

  act({ name }, action) {
    this.perform(`processes/${encodeURIComponent(name)}/${action}`, `${VERBS[action]} ${name}`);
  }

  /** The buttons that cause a failover. They are disabled while nobody leads. */
  showLeaderButtons(leader) {
    const process = this.process(leader, "master");
    render("leader-buttons", this.processes.length > 0 && ["kill", "pause"].map((action) =>
      button(`${VERBS[action]} the leader`, {
        class: action,
        isEnabled: process?.actions.includes(action) === true,
        onclick: () => this.act(process, action),
      })));
  }

  /** One button for all processes of a master. */
  machineButton(name) {
    const machine = this.machines.find((each) => each.name === name);
    if (!machine) return null;
    const [action, text] = machine.state === "away"
      ? ["bring-back", "Bring machine back"]
      : ["take-away", "Take machine away"];
    const description = text.replace("machine", `machine ${name}`);
    return button(text, {
      key: "machine",
      "aria-label": `${text}: ${name}`,
      title: machine.processes.join(", "),
      isEnabled: machine.state !== "leaving",
      onclick: () => this.perform(`machines/${encodeURIComponent(name)}/${action}`, description),
    });
  }

  showNodeLoss() {
    if (!this.nodeLoss) return render("node-loss");
    const { isRunning, round } = this.nodeLoss;
    const text = "Lose a node";
    const status = round
      ? `${round.node} was cut off at ${clock(Date.parse(round.began))}`
      : isRunning && "Starting a Service with a pod on each node…";
    render("node-loss", h("div", { class: "group" },
      h("div", { class: "heading" },
        button(text, { isEnabled: !isRunning, onclick: () => this.perform("nodes/lose", text) }),
        h("span", { class: "muted" }, status)),
      round && h("ul", {}, Object.entries(NODE_PROBES).map(([kind, title]) =>
        probeRow(title, round.probes[kind], isRunning))),
      problem(null, this.nodeLoss.problem)));
  }

  showLoad() {
    const { load } = this;
    if (!load) return render("load");
    const [action, text] = load.isRunning ? ["stop", "Stop load"] : ["start", "Start load"];
    const verdict = badge(load.lost > 0 ? "bad" : "good",
      `${count(load.checked, "acknowledged write")} checked, ${integer(load.lost)} lost`);
    const errors = load.errors > 0 && h("span", { class: "muted" }, `${count(load.errors, "request")} failed`);
    const failure = h("span", { class: "badge warning failure", title: load.problem }, `Writes fail: ${load.problem}`);
    render("load",
      load.problem ? failure : load.isRunning && errors,
      (load.isRunning || load.checked > 0 || load.lost > 0) && verdict,
      button(text, { key: "load", class: "primary", onclick: () => this.perform(`load/${action}`, text) }));
  }
}

function probeRow(title, { gap, requests, failures }, isRunning) {
  const unmoved = isRunning ? badge("warning", "not moved yet") : badge("bad", "did not move");
  return h("li", { class: "move" },
    h("strong", {}, title),
    gap === undefined ? unmoved : badge("good", `moved after ${duration(gap)}`),
    requests > 0 && h("span", {}, `${integer(failures)} of ${count(requests, "request")} failed`));
}

/** The state of a process that is not running normally. */
export function processBadge(process) {
  if (!process || process.state === "running") return null;
  return badge(process.state === "stopped" ? "bad" : "warning", process.state);
}

/** Why something does not work. How others fail to reach a process that does not run is no news. */
export function problem(process, fallback) {
  const text = process?.problem ?? (processBadge(process) ? null : fallback);
  return text ? h("p", { class: "problem" }, text) : null;
}
