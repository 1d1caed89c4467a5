// The keyboard.
import { search } from "./overview.js";
import { moveFocus } from "./rows.js";

/** @type {Record<string, number>} */
const distances = { ArrowDown: 1, ArrowUp: -1, PageDown: 15, PageUp: -15, Home: -Infinity, End: Infinity };

/** @param {{ inDetails: () => boolean, closeDetails: () => void, clearFilter: () => void }} page */
export function listenToKeys(page) {
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
    const action = actionOf(event.key, event.target);
    if (!action) return;
    event.preventDefault();
    action();
  });

  /**
   * @param {string} key
   * @param {EventTarget | null} target
   */
  function actionOf(key, target) {
    if (key === "Escape") return page.inDetails() ? page.closeDetails : page.clearFilter;
    if (key === "/" && target !== search) return beginSearch;
    if (page.inDetails() || target instanceof HTMLSelectElement) return undefined;
    if (target !== search) {
      const distance = distances[key];
      return distance ? () => moveFocus(distance) : undefined;
    }
    if (key === "Enter") return openFirst;
    return key === "ArrowDown" ? () => moveFocus(-Infinity) : undefined;
  }

  function beginSearch() {
    if (page.inDetails()) page.closeDetails();
    search.focus();
    search.select();
  }

  function openFirst() {
    moveFocus(-Infinity);
    if (document.activeElement instanceof HTMLAnchorElement) document.activeElement.click();
  }
}
