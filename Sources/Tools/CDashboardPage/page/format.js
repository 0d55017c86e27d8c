// Numbers and times as text. A value that the server left out is shown as a dash.

const UNKNOWN = "–";
const integers = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

export function integer(value) {
  return value === undefined ? UNKNOWN : integers.format(value);
}

/** With a fraction only where it matters: 0.25, 4.2 or 1,200. */
export function decimal(value) {
  return value < 10 ? String(Number(value.toPrecision(2))) : integer(value);
}

/** "1 node" or "2 nodes". */
export function count(value, noun) {
  return `${integer(value)} ${noun}${value === 1 ? "" : "s"}`;
}

export function bytes(value) {
  if (value === undefined) return UNKNOWN;
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), units.length - 1);
  return `${decimal(value / 1024 ** power)} ${units[power]}`;
}

export function duration(milliseconds) {
  if (milliseconds === undefined) return UNKNOWN;
  return milliseconds < 1000 ? `${decimal(milliseconds)} ms` : `${decimal(milliseconds / 1000)} s`;
}

/** The local time of day. Unlike an age, it need not be redrawn every second. */
export function clock(unixMilliseconds) {
  const date = new Date(unixMilliseconds);
  const parts = [date.getHours(), date.getMinutes(), date.getSeconds()];
  return parts.map((part) => String(part).padStart(2, "0")).join(":");
}
