// The charts of writes and latency over the last two minutes, with elections and restarts marked.

import { h, render } from "./dom.js";
import { count, decimal, duration } from "./format.js";

const SPAN = 120_000;
// Samples that are further apart than this are not joined by a line.
const LONGEST_GAP = 5_000;
const LEFT = 52;
const RIGHT = 6;
const PLOT_HEIGHT = 84;
const LINE_HEIGHT = 14;
// An upper bound, which spares measuring each label.
const CHARACTER_WIDTH = 6.8;
const TICKS = [[SPAN, "2 min ago", "start"], [SPAN / 2, "1 min ago", "middle"], [0, "now", "end"]];

let width = 0;
let shown;

new ResizeObserver(([entry]) => {
  width = Math.floor(entry.contentRect.width);
  if (shown) showCharts(shown);
}).observe(document.getElementById("writes-chart"));

export function showCharts(store) {
  shown = store;
  const latest = store.series.at(-1) ?? {};
  render("writes-now", h("strong", {}, decimal(latest.writesPerSecond)));
  render("latency-now",
    h("span", { class: "key p50" }, "p50 ", h("strong", {}, duration(latest.p50Milliseconds))),
    h("span", { class: "key p99" }, "p99 ", h("strong", {}, duration(latest.p99Milliseconds))));
  if (width <= LEFT + RIGHT) return;
  render("writes-chart", chart(store, {
    title: "Writes a second",
    lines: { writes: "writesPerSecond" },
    format: decimal,
    labelsMarks: true,
  }));
  render("latency-chart", chart(store, {
    title: "Write latency",
    lines: { p99: "p99Milliseconds", p50: "p50Milliseconds" },
    format: duration,
    labelsTime: true,
  }));
}

/** `lines` maps the class of each line to its field in the samples. */
function chart(store, { title, lines, format, labelsMarks, labelsTime }) {
  const isInSpan = ({ time }) => time >= store.time - SPAN;
  const samples = store.series.filter(isInSpan);
  const marks = store.marks.filter(isInSpan);
  const values = Object.values(lines).flatMap((field) => samples.map((sample) => sample[field] ?? 0));
  const peak = Math.max(0, ...values);
  const limit = axisLimit(peak);

  const top = labelsMarks ? 2 * LINE_HEIGHT + 2 : 8;
  const bottom = top + PLOT_HEIGHT;
  const x = (time) => Math.round(width - RIGHT - ((store.time - time) / SPAN) * (width - LEFT - RIGHT));
  const y = (value) => Math.round(bottom - (value / limit) * PLOT_HEIGHT);

  const elections = marks.filter((mark) => mark.kind === "election").length;
  const label = `${title} in the last two minutes: at most ${format(peak)}, ` +
    `with ${count(elections, "election")} and ${count(marks.length - elections, "restart")}`;
  return h("svg", { width, height: bottom + (labelsTime ? 20 : 6), role: "img", "aria-label": label },
    h("g", { class: "axis" },
      [0, limit / 2, limit].map((value) => [
        h("path", { d: `M${LEFT} ${y(value) + 0.5}H${width - RIGHT}` }),
        h("text", { x: LEFT - 6, y: y(value) + 4, "text-anchor": "end" }, value ? format(value) : "0"),
      ]),
      labelsTime && TICKS.map(([age, text, anchor]) =>
        h("text", { x: x(store.time - age), y: bottom + 16, "text-anchor": anchor }, text))),
    Object.entries(lines).map(([name, field]) =>
      h("path", { class: `line ${name}`, d: path(samples, field, x, y) })),
    h("g", {}, marks.map((mark) =>
      h("path", { class: `mark ${mark.kind}`, d: `M${x(mark.time) + 0.5} ${top - 4}V${bottom}` }))),
    labelsMarks && h("g", {}, markLabels(marks, x)));
}

/** The next round number whose half is round too. */
function axisLimit(peak) {
  const power = 10 ** Math.floor(Math.log10(Math.max(peak, 1)));
  return power * [1, 2, 3, 4, 6, 8, 10].find((factor) => factor * power >= peak);
}

/** A line with a gap wherever the value is unknown. A sample without neighbours becomes a dot. */
function path(samples, field, x, y) {
  let joinsUntil = 0;
  return samples.map(({ time, [field]: value }) => {
    const isJoined = time <= joinsUntil;
    joinsUntil = value === undefined ? 0 : time + LONGEST_GAP;
    if (value === undefined) return "";
    return isJoined ? `L${x(time)} ${y(value)}` : `M${x(time)} ${y(value)}h0`;
  }).join("");
}

/** Places the labels in two rows, newest first. One that fits in neither is left out. */
function markLabels(marks, x) {
  const freeUntil = [Infinity, Infinity];
  return [...marks].sort((a, b) => b.time - a.time).map((mark) => {
    const text = `${mark.member} ${mark.kind === "election" ? "elected" : "restarted"}`;
    const length = text.length * CHARACTER_WIDTH;
    const end = Math.max(x(mark.time) - 4, length);
    const row = freeUntil.findIndex((free) => end <= free);
    if (row < 0) return null;
    freeUntil[row] = end - length - 8;
    const baseline = (row + 1) * LINE_HEIGHT - 4;
    const stem = `M${x(mark.time) + 0.5} ${baseline - 9}V${2 * LINE_HEIGHT}`;
    return [
      h("path", { class: `mark ${mark.kind}`, d: stem }),
      h("text", { class: `mark-label ${mark.kind}`, x: Math.round(end), y: baseline }, text),
    ];
  });
}
