// Builds and updates elements. Strings always become text, never markup.

/** @typedef {Node | string | false | undefined} Child */

/**
 * Returns a new element. A string in place of the attributes is the class.
 * @param {string} tag
 * @param {string | Record<string, string>} attributes
 * @param {Child[]} children
 */
export function el(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(typeof attributes === "string" ? { class: attributes } : attributes)) {
    if (value) element.setAttribute(name, value);
  }
  for (const child of children) {
    if (child) element.append(child);
  }
  return element;
}

/**
 * Returns an element of index.html.
 * @template {HTMLElement} T
 * @param {string} id
 * @param {new () => T} type
 */
export function byId(id, type) {
  const element = document.getElementById(id);
  if (!(element instanceof type)) throw new Error(`the page has no element ${id}`);
  return element;
}

/**
 * Gives a parent the desired children. Nodes that stay are changed in place, so they keep focus and selection.
 * @param {Node} parent
 * @param {Child[]} children
 */
export function update(parent, ...children) {
  const desired = children.flatMap((child) => (child ? [typeof child === "string" ? new Text(child) : child] : []));
  for (const [i, next] of desired.entries()) {
    const current = parent.childNodes[i];
    if (!current) {
      parent.appendChild(next);
    } else if (current instanceof Element && next instanceof Element && current.tagName === next.tagName) {
      if (current.isEqualNode(next)) continue;
      copyAttributes(next, current);
      update(current, ...next.childNodes);
    } else if (!current.isEqualNode(next)) {
      current.replaceWith(next);
    }
  }
  while (parent.childNodes.length > desired.length) parent.lastChild?.remove();
}

/**
 * @param {Element} from
 * @param {Element} to
 */
function copyAttributes(from, to) {
  for (const name of to.getAttributeNames()) {
    if (!from.hasAttribute(name)) to.removeAttribute(name);
  }
  for (const { name, value } of from.attributes) {
    if (to.getAttribute(name) !== value) to.setAttribute(name, value);
  }
}
