// Records the clicks and keys that reach the placeholder, and replays them once the app is
// ready. An element of the placeholder stands for the app's element with the same test id.
(() => {
  const BUTTONS = "button, summary, [role=button]";

  const recording = new AbortController();
  const listen = (type, listener) =>
    addEventListener(type, (event) => event.isTrusted && listener(event), {
      capture: true,
      signal: recording.signal,
    });
  const nextFrame = () => new Promise(requestAnimationFrame);
  const counterpart = (element) =>
    document.querySelector(`#app [data-testid="${CSS.escape(element?.dataset.testid)}"]`);

  let queue = new Promise((resolve) => {
    new MutationObserver(() => {
      recording.abort();
      resolve();
    }).observe(document.documentElement, { attributeFilter: ["data-leaseline"] });
  });
  /** Runs an action after the app has rendered the previous action. */
  const replay = (action) => (queue = queue.then(nextFrame).then(action).catch(reportError));

  listen("click", ({ target }) => {
    replay(() =>
      counterpart(target.closest(BUTTONS))?.dispatchEvent(
        new MouseEvent("click", { bubbles: true }),
      ),
    );
  });

  listen("focusin", ({ target }) => replay(() => counterpart(target)?.focus()));

  for (const type of ["keydown", "keyup"]) {
    listen(type, (event) => {
      // These keys click a button, and the click is recorded.
      if (["Enter", " "].includes(event.key) && event.target.closest(BUTTONS)) return;
      replay(() => document.activeElement.dispatchEvent(new KeyboardEvent(type, event)));
    });
  }
})();
