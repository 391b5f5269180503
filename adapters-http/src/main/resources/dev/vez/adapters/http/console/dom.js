// Creates and updates elements. What the broker returns becomes text, never HTML.

const SVG = 'http://www.w3.org/2000/svg';

/**
 * Creates an element.
 * @param attributes functions become event handlers, `style` is an object, and null and false are left out
 * @param children elements, texts and lists of them; null and false are left out
 */
export function h(name, attributes = {}, ...children) {
  const node = ['svg', 'path'].includes(name) ? document.createElementNS(SVG, name) : document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') node[key] = value;
    else if (key === 'style')
      for (const [property, text] of Object.entries(value)) node.style.setProperty(property, text);
    else if (value != null && value !== false) node.setAttribute(key, value === true ? '' : value);
  }
  node.append(...children.flat(Infinity).filter(child => child != null && child !== false));
  return node;
}

/**
 * Updates an element's children, reusing the existing elements, so that focus, selection, scroll positions and
 * input survive a refresh. Children are matched by `data-key`, or else by position.
 */
export function update(parent, children) {
  const old = new Map([...parent.childNodes].map((node, i) => [identity(node, i), node]));
  const nodes = children.map((node, i) => {
    const known = old.get(identity(node, i));
    return known ? merge(known, node) : node;
  });
  nodes.forEach((node, i) => {
    if (parent.childNodes[i] !== node) parent.insertBefore(node, parent.childNodes[i] ?? null);
  });
  while (parent.childNodes.length > nodes.length) parent.lastChild.remove();
}

const identity = (node, i) => node.nodeName + (node.dataset?.key ?? i);

function merge(old, next) {
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== next.data) old.data = next.data;
    return old;
  }
  const own = ['style', 'open']; // The content security policy forbids the first, and the user changes the second.
  for (const { name } of [...old.attributes])
    if (!own.includes(name) && !next.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of next.attributes)
    if (!own.includes(name) && old.getAttribute(name) !== value) old.setAttribute(name, value);
  if (old.style.cssText !== next.style.cssText) old.style.cssText = next.style.cssText;
  for (const event of ['onclick', 'onsubmit']) old[event] = next[event];
  update(old, [...next.childNodes]);
  return old;
}
