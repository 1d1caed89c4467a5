// Reads from the program, with the token.

/** The program needs at most 15 seconds for an answer. */
const timeout = 30_000;

/** The token of the address, until the program has accepted it. */
let offered = "";

/** Takes the token out of the address, so that a copied address does not contain the token. */
export function takeToken() {
  const match = /^#token=(\w*)/.exec(location.hash);
  if (!match) return;
  offered = match[1] ?? "";
  history.replaceState(null, "", "#/");
}

/**
 * Returns the answer of the program. The message of an error is meant for the user.
 * @param {string} path
 * @returns {Promise<unknown>}
 */
export async function read(path) {
  // Unlike a cookie, this storage belongs to one port. Other tabs find the token there.
  const token = offered || (localStorage.getItem("token") ?? "");
  let response;
  try {
    response = await fetch(path, { headers: { Authorization: `Bearer ${token}` }, signal: AbortSignal.timeout(timeout) });
    if (response.ok) {
      if (token === offered) localStorage.setItem("token", token);
      return await response.json();
    }
  } catch {
    throw new Error("kubectl drover ui does not respond. If the command has ended, run the command again.");
  } finally {
    if (response && token === offered) offered = "";
  }
  if (response.status === 401) {
    throw new Error("The token is missing or wrong. Open the address that kubectl drover ui has printed.");
  }
  throw new Error(`kubectl drover ui has responded with status ${response.status}.`);
}

/**
 * Runs a task again and again, never twice at the same time. A hidden tab runs the task only at the longer interval.
 * @param {() => Promise<void>} task
 * @param {number} interval milliseconds
 * @param {number} hiddenInterval milliseconds
 * @returns {() => void} runs the task as soon as possible
 */
export function repeat(task, interval, hiddenInterval) {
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
      const usual = document.hidden ? hiddenInterval : interval;
      timer = window.setTimeout(run, again ? 0 : usual);
    }
  }
  document.addEventListener("visibilitychange", run);
  return run;
}
