// Elements without a framework.

export const RIGHT_TO_LEFT = /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
/** These change the direction of all text after them. */
const DIRECTION_CONTROLS = /[\u202a-\u202e\u2066-\u2069]/g;

/** A name or a sentence with the controls of direction written by their numbers. For places that take no elements. */
export function revealed(text) {
  return text.replace(DIRECTION_CONTROLS, (each) => `\\u${each.charCodeAt(0).toString(16)}`);
}

/** The same as pieces, in which words that run from right to left cannot move the words and numbers around them. */
function isolated(text) {
  const plain = revealed(text);
  if (!RIGHT_TO_LEFT.test(plain)) {
    return [plain];
  }
  const pieces = [];
  plain.split(/([\s"',:;()]+|\.(?=\s|$))/).forEach((word) => {
    if (!RIGHT_TO_LEFT.test(word)) {
      pieces.push(word);
    } else if (pieces.at(-1) === ' ' && pieces.at(-2) instanceof Node) {
      pieces.at(-2).append(pieces.pop(), word);
    } else {
      pieces.push(h('bdi', {}, new Text(word)));
    }
  });
  return pieces;
}

/** Builds an element: attributes that begin with "on" are listeners, those that are false or null are left out. */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) {
      continue;
    }
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else {
      mark(element, name, value === true ? '' : value);
    }
  }
  element.append(...children.flat().filter((child) => child !== null && child !== undefined)
    .flatMap((child) => (typeof child === 'string' ? isolated(child) : child)));
  return element;
}

/** Sets a text only if it is another one, so that what stays costs no layout. */
export function say(element, text) {
  if (element.spoken !== text) {
    element.spoken = text;
    element.replaceChildren(...isolated(`${text ?? ''}`).filter((piece) => piece !== ''));
  }
}

/** Sets an attribute only if it is another one; null takes it away. */
export function mark(element, name, value) {
  if (value === null || value === undefined || value === false) {
    if (element.hasAttribute(name)) {
      element.removeAttribute(name);
    }
    return;
  }
  const text = name === 'title' ? revealed(String(value)) : String(value);
  if (element.getAttribute(name) !== text) {
    element.setAttribute(name, text);
  }
}

/** The element with this id, which the page is known to have. */
export function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/** A table that keeps its cells while it has as many rows. */
export function rows(element, caption, heads, values, otherwise) {
  if (values.length === 0) {
    if (element.firstElementChild?.tagName !== 'P') {
      element.replaceChildren(h('p', { class: 'soft' }));
    }
    say(element.firstElementChild, otherwise);
    return;
  }
  let body = element.querySelector('tbody');
  if (body === null || body.childElementCount !== values.length) {
    body = h('tbody', {}, values.map(() => h('tr', {}, heads.map((head, i) => (i === 0 ? h('th', { scope: 'row' }) : h('td', { 'data-head': head }))))));
    element.replaceChildren(h('table', {}, h('caption', { class: 'unseen' }, caption),
      h('thead', {}, h('tr', {}, heads.map((head) => h('th', { scope: 'col' }, head)))), body));
  }
  values.forEach((cells, row) => cells.forEach((cell, column) => fill(body.children[row].children[column], cell)));
}

/** With a text, or with a list of texts and of links as [text, address]. */
function fill(element, cell) {
  if (!Array.isArray(cell)) {
    say(element, `${cell}`);
  } else if (element.spoken !== `${cell}`) {
    element.spoken = `${cell}`;
    element.replaceChildren(...cell.flatMap((each) => [', ', Array.isArray(each) ? h('a', { href: each[1] }, each[0]) : each]).slice(1));
  }
}
