// The entry point. It asks the server for the state while the page is visible, and shows it.

import { Controls } from "./actions.js";
import { badge, h, isEqual, render } from "./dom.js";
import { clock } from "./format.js";
import { kubernetesSummary, showKubernetes } from "./kubernetes.js";
import { showStore, storeSummary, withProcessStates } from "./store.js";

// In milliseconds.
const POLL_INTERVAL = 1000;
// A browser spends about as much on an update that changes little as on any other, so a page that is left open
// on a steady cluster polls less often. The charts lose nothing, since the server keeps their samples.
const IDLE_POLL_INTERVAL = 3000;
const IDLE_AFTER = 10_000;
const POLL_TIMEOUT = 5000;
const ACTION_TIMEOUT = 60_000;
const TYPING_DELAY = 150;
const OUTCOME_DURATION = 4000;

const query = { filter: "", offset: 0, limit: 24 };
const pendingActions = new Set();
let token = takeToken();
let lastUpdate;
let lastHealth;
let lastActivity = 0;
let pollTimer;
let outcomeTimer;
// Grows with each scheduled poll, so that the response to an earlier one can be dropped.
let generation = 0;

/** Moves the token from the address, where onlookers see it, to the tab's storage, which outlasts a reload. */
function takeToken() {
  const given = new URLSearchParams(location.hash.slice(1)).get("token")?.match(/^\w+/)?.[0];
  try {
    if (!given) return sessionStorage.getItem("token");
    sessionStorage.setItem("token", given);
    history.replaceState(null, "", location.pathname);
  } catch {
    // The browser forbids storage, so the token stays in the address.
  }
  return given;
}

/** Returns the response's JSON, or throws an error with the HTTP `status`, if there was a response. */
async function request(method, path, timeout) {
  const response = await fetch(`api/${path}`, {
    method,
    headers: { Authorization: `Bearer ${token}` },
    cache: "no-store",
    signal: AbortSignal.timeout(timeout),
  });
  if (response.ok) return response.json();
  const body = await response.json().catch(() => ({}));
  const { status } = response;
  throw Object.assign(new Error(body.error ?? `HTTP status ${status}.`), { status });
}

function schedulePoll(delay = 0) {
  clearTimeout(pollTimer);
  generation += 1;
  if (!document.hidden) pollTimer = setTimeout(poll, delay);
}

async function poll() {
  if (!token) return showTokenProblem();
  const started = generation;
  const parameters = `filter=${encodeURIComponent(query.filter)}&offset=${query.offset}&limit=${query.limit}`;
  const { state, error } = await request("GET", `state?${parameters}`, POLL_TIMEOUT)
    .then((state) => ({ state }), (error) => ({ error }));
  if (started !== generation) return;
  if (error?.status === 401) return showTokenProblem();
  if (state) noteHealth(state);
  schedulePoll(performance.now() - lastActivity < IDLE_AFTER ? POLL_INTERVAL : IDLE_POLL_INTERVAL);
  if (state) return show(state);
  showDisconnected(error.status
    ? `The dashboard's server refused the request: ${error.message}`
    : "Cannot reach the dashboard's server. Check that it still runs; this page keeps trying.");
}

function noteActivity() {
  lastActivity = performance.now();
}

/** A change of roles or readiness counts as activity, because more usually follows. */
function noteHealth({ store, kubernetes, control }) {
  const masters = store?.masters.map(({ role, readiness }) => [role, readiness]);
  const health = [masters, kubernetes?.totals, control?.nodeLoss];
  if (!isEqual(health, lastHealth)) noteActivity();
  lastHealth = health;
}

function show({ now, store: polled, kubernetes, control }) {
  // Without Kubernetes a machine is only its member, whose own buttons do the same.
  const controls = new Controls(control && { ...control, machines: kubernetes ? control.machines : [] }, perform);
  const store = polled && withProcessStates(polled, controls);
  lastUpdate = now;
  document.body.classList.toggle("disconnected", false);
  render("connection");
  for (const element of document.querySelectorAll("[data-part]")) {
    element.toggleAttribute("hidden", !{ store, kubernetes }[element.dataset.part]);
  }
  controls.showLoad();
  controls.showNodeLoss();
  render("summary", store && storeSummary(store), kubernetes && kubernetesSummary(kubernetes));
  if (store) showStore(store, controls);
  if (kubernetes) showKubernetes(kubernetes, controls, turnPage);
  // The nodes of this page may have been deleted.
  if (kubernetes?.nodes.length === 0 && query.offset > 0) turnPage(0);
}

function showDisconnected(reason) {
  document.body.classList.toggle("disconnected", true);
  render("summary", badge("bad", "Not connected"));
  render("connection", h("p", { class: "notice" },
    h("strong", {}, reason), lastUpdate !== undefined && ` What follows is the state at ${clock(lastUpdate)}.`));
}

function showTokenProblem() {
  const cause = token
    ? "The token is not valid; it changes when the dashboard starts."
    : "The address has no token.";
  showDisconnected(`${cause} Open the whole address that the subcommand up, status or dashboard prints.`);
}

function turnPage(offset) {
  query.offset = offset;
  schedulePoll();
}

async function perform(path, description) {
  if (pendingActions.has(path)) return;
  pendingActions.add(path);
  showOutcome("idle", `${description}…`);
  try {
    await request("POST", path, ACTION_TIMEOUT);
    showOutcome("good", `${description}: done`, OUTCOME_DURATION);
  } catch (error) {
    const reason = error.status ? error.message : "the dashboard's server did not respond";
    showOutcome("bad", `${description} failed: ${reason}`, 4 * OUTCOME_DURATION);
  }
  pendingActions.delete(path);
  schedulePoll();
}

function showOutcome(tone, text, duration) {
  render("outcome", badge(tone, text));
  clearTimeout(outcomeTimer);
  if (duration) outcomeTimer = setTimeout(() => render("outcome"), duration);
}

document.getElementById("filter").addEventListener("input", ({ target }) => {
  Object.assign(query, { filter: target.value.trim(), offset: 0 });
  schedulePoll(TYPING_DELAY);
});
for (const type of ["pointerdown", "pointermove", "keydown"]) document.addEventListener(type, noteActivity);
document.addEventListener("visibilitychange", () => schedulePoll());
// Opening an address that differs only in its token does not load the page again.
window.addEventListener("hashchange", () => {
  token = takeToken();
  schedulePoll();
});
schedulePoll();
