// Views describe elements as plain values, and `render` changes only what differs from the last description.
// Unchanged elements cost no layout and keep their focus, selection and scroll position.
// A string always becomes a text node, so nothing that the cluster says can become markup.

const SVG = "http://www.w3.org/2000/svg";
const descriptions = new WeakMap();

/**
 * Describes an element. The attribute `key` identifies it among its siblings, and `onclick` is a function.
 * Attributes and children that are false, null or undefined are left out.
 */
export function h(tag, { key, onclick, ...attributes } = {}, ...children) {
  return { tag, key, onclick, attributes, children };
}

/** Makes the children of the element with this ID match the descriptions. */
export function render(id, ...children) {
  const focused = document.activeElement;
  const section = focused?.closest("section");
  updateChildren(document.getElementById(id), children);
  // Moving or removing an element drops its focus, which would send the keyboard back to the top.
  if (focused && focused !== document.activeElement) {
    (focused.isConnected ? focused : section)?.focus({ preventScroll: true });
  }
}

/** A state in words, with a symbol and a colour for its tone: good, active, idle, warning or bad. */
export function badge(tone, text) {
  return h("span", { class: `badge ${tone}` }, text);
}

/** What stands in the place of an empty list. */
export function placeholder(text) {
  return h("p", { class: "placeholder" }, text);
}

/** A button that stays focusable while it is disabled, as it may be right after it was pressed. */
export function button(text, { isEnabled = true, onclick, ...attributes }) {
  const state = isEnabled ? { onclick } : { "aria-disabled": "true" };
  return h("button", { type: "button", ...attributes, ...state }, text);
}

/** A horizontal bar between two fractions of the available width. */
export function bar(from, to) {
  const percent = (fraction) => `${(100 * Math.min(Math.max(fraction, 0), 1)).toFixed(1)}%`;
  const width = Math.max(to - from, 0.015);
  return h("svg", { class: "bar", "aria-hidden": "true" },
    h("rect", { x: percent(Math.min(from, 1 - width)), width: percent(width), height: "100%", rx: 2 }));
}

/** Compares two JSON values. Their texts would not do, because the server writes fields in any order. */
export function isEqual(one, other) {
  if (!(one instanceof Object && other instanceof Object)) return one === other;
  const keys = Object.keys(one);
  return keys.length === Object.keys(other).length && keys.every((key) => isEqual(one[key], other[key]));
}

function isPresent(value) {
  return value !== undefined && value !== null && value !== false;
}

function updateChildren(parent, children) {
  const identity = (description, index) =>
    description?.tag ? `${description.tag} ${description.key ?? index}` : `text ${index}`;
  const unused = new Map();
  const old = [...parent.childNodes];
  old.forEach((node, index) => unused.set(identity(descriptions.get(node), index), node));

  const nodes = children.flat(Infinity).filter(isPresent).map((child, index) => {
    const name = identity(child, index);
    const node = unused.get(name) ?? create(child, parent);
    unused.delete(name);
    update(node, child);
    return node;
  });

  const kept = new Set(nodes);
  for (const node of old) if (!kept.has(node)) node.remove();
  let next = parent.firstChild;
  for (const node of nodes) {
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
  }
}

function create({ tag }, parent) {
  if (!tag) return document.createTextNode("");
  const isSVG = tag === "svg" || parent.namespaceURI === SVG;
  return isSVG ? document.createElementNS(SVG, tag) : document.createElement(tag);
}

function update(node, description) {
  if (node.nodeType === Node.TEXT_NODE) {
    if (node.textContent !== String(description)) node.textContent = description;
    return;
  }
  const before = descriptions.get(node)?.attributes ?? {};
  for (const name in { ...before, ...description.attributes }) {
    const value = description.attributes[name];
    if (value === before[name]) continue;
    if (isPresent(value)) node.setAttribute(name, value);
    else node.removeAttribute(name);
  }
  if (node.onclick || description.onclick) node.onclick = description.onclick ?? null;
  descriptions.set(node, description);
  updateChildren(node, description.children);
}
