// Creates elements. Text from a cluster or a file becomes text or an attribute, never markup, and
// characters that cannot be seen become escapes.

import { pieces, visible } from './text.mjs';

const SVG = 'http://www.w3.org/2000/svg';

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (value !== null && value !== undefined && value !== false) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.filter((child) => child !== null && child !== undefined)
    .map((child) => (typeof child === 'string' ? visible(child) : child)));
  return element;
}

export function el(tag, attributes, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

export function svg(tag, attributes, ...children) {
  return fill(document.createElementNS(SVG, tag), attributes, children);
}

export const byId = (id) => document.getElementById(id);

/** Sets a text only if it has changed, so that screen readers read it once. */
export function say(element, text) {
  if (element.textContent !== visible(text)) {
    element.textContent = visible(text);
  }
}

/** Returns an element for a key, value or name in an answer. Its direction of writing does not reach its neighbours. */
export function stored(field, encoding) {
  const parts = pieces(field, encoding).map((piece, i) => (i % 2 ? el('span', { class: 'escape' }, piece) : piece));
  return field === '' ? el('i', {}, 'empty') : el('code', { dir: 'ltr' }, ...parts);
}

/** Makes these the children of an element. Those that stay are not moved, because that would take the focus away. */
export function arrange(parent, children) {
  [...parent.children].filter((child) => !children.includes(child)).forEach((child) => child.remove());
  children.forEach((child, i) => {
    if (parent.children[i] !== child) {
      parent.insertBefore(child, parent.children[i] ?? null);
    }
  });
}

const drawn = new WeakMap();

/** Gives an element a child for each item, and keeps the children of the items that have not changed. */
export function redraw(parent, items, draw) {
  const before = drawn.get(parent) ?? [];
  const now = items.map((item) => {
    const key = JSON.stringify(item);
    const known = before.findIndex((one) => one.key === key);
    return known < 0 ? { key, child: draw(item) } : before.splice(known, 1)[0];
  });
  drawn.set(parent, now);
  arrange(parent, now.map(({ child }) => child));
}

/** Gives the table of a `tbody` its head. */
export function drawTitles(body, titles) {
  const head = body.parentNode.createTHead();
  redraw(head.rows[0] ?? head.insertRow(), titles, (title) => el('th', { scope: 'col' }, title));
}

/** Draws a table from rows of texts. The first text of a row is its name. */
export function drawTable(body, titles, rows, drawName = String) {
  drawTitles(body, titles);
  redraw(body, rows, ([name, ...cells]) => el('tr', {}, el('th', { scope: 'row' }, drawName(name)),
    ...cells.map((text, i) => el('td', { 'data-label': titles[i + 1] }, text))));
}
