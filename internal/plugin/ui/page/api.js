// Reads from the program, with the token.

/** The program needs at most 15 seconds for an answer. */
const timeout = 30_000;

let token = storedToken();

/** Unlike a cookie, this storage belongs to one port. Other tabs find the token there. */
function storedToken() {
  try {
    return localStorage.getItem("token") ?? "";
  } catch {
    return ""; // the browser forbids storage
  }
}

/** @param {string} accepted */
function storeToken(accepted) {
  try {
    localStorage.setItem("token", accepted);
  } catch {
    // Without storage, the token lasts until the page is reloaded.
  }
}

/** Takes the token out of the address, so that a copied address does not contain the token. */
export function takeToken() {
  const match = /^#token=(\w*)/.exec(location.hash);
  if (!match) return;
  token = match[1] ?? "";
  history.replaceState(null, "", "#/");
}

/**
 * Returns the answer of the program. The message of an error is meant for the user.
 * @param {string} path
 * @returns {Promise<unknown>}
 */
export async function read(path) {
  const used = token;
  let response;
  try {
    response = await fetch(path, { headers: { Authorization: `Bearer ${used}` }, signal: AbortSignal.timeout(timeout) });
    if (response.ok) {
      storeToken(used);
      return await response.json();
    }
  } catch {
    throw new Error("kubectl drover ui does not respond. If the command has ended, run the command again.");
  }
  if (response.status !== 401) throw new Error(`kubectl drover ui has responded with status ${response.status}.`);
  // Another tab may have the token of a new run.
  if (token === used) token = storedToken();
  throw new Error("The token is missing or wrong. Open the address that kubectl drover ui has printed.");
}

/**
 * Runs a task again and again, never twice at the same time. A hidden tab runs the task less often.
 * @param {() => Promise<void>} task
 * @param {number} interval milliseconds
 * @returns {() => void} runs the task as soon as possible
 */
export function repeat(task, interval) {
  let timer = 0;
  let running = false;
  let again = false;
  async function run() {
    again = running;
    if (running) return;
    running = true;
    clearTimeout(timer);
    try {
      await task();
    } finally {
      running = false;
      const usual = document.hidden ? 10 * interval : interval;
      timer = window.setTimeout(run, again ? 0 : usual);
    }
  }
  document.addEventListener("visibilitychange", run);
  return run;
}
