// Works without the app: reports a failure to load it, and tells a host page how tall the content
// of its frame is. docs/guides/embedding.md describes the messages.
(() => {
  /** How long the app may take to load before the user hears about it. */
  const PATIENCE_MS = 30_000;
  const root = document.documentElement;
  const isFramed = parent !== window;
  const isReady = () => root.dataset.leaseline === "ready";
  const post = (message) =>
    isFramed && parent.postMessage({ leaseline: { v: 1, ...message } }, "*");

  // This unit arrived after everything else that the app needs in order to start.
  const isOldBrowser = !CSS.supports("height", "1dvh");

  let failure = null;

  /** Names the likely cause of an `error`, or of the failure to load the script at `url`. */
  async function explainFailure(error, url) {
    if (isOldBrowser) return "This browser is too old to run it.";
    if (!window.WebAssembly)
      return "This browser has WebAssembly turned off. Turn it on, or use another browser.";
    if (window.origin === "null") {
      return "This frame is sandboxed. Its author can add allow-same-origin to the sandbox, or host Leaseline with CORS.";
    }
    if (/Content.Security.Policy|CSP|unsafe-eval/i.test(error?.message)) {
      return "This site's Content-Security-Policy forbids WebAssembly. It needs 'wasm-unsafe-eval'.";
    }
    const response = url && (await fetch(url).catch(() => null));
    if (response && !response.ok) return `The server answered ${response.status} for ${url}.`;
    const type = response ? response.headers.get("content-type") : null;
    if (response && !/(java|ecma)script/.test(type)) {
      return `The server sends .js files as ${type ?? "no type"} instead of text/javascript.`;
    }
    return "Check your connection, and reload the page.";
  }

  /** Shows a message above the placeholder, which stays. */
  function showFailure(message) {
    if (isReady()) return;
    failure = message;
    root.dataset.failed = "";
    document.getElementById("load-failure")?.remove();
    const alert = Object.assign(document.createElement("p"), {
      id: "load-failure",
      textContent: `${message} `,
    });
    alert.setAttribute("role", "alert");
    alert.append(
      Object.assign(document.createElement("button"), {
        textContent: "Try again",
        onclick: () => location.reload(),
      }),
    );
    document.body.prepend(alert);
    // Nothing in the placeholder can be dragged now.
    for (const label of document.querySelectorAll("#first-paint text")) {
      if (label.textContent.includes("Drag")) label.remove();
    }
    post({ type: "failed", message });
  }

  const reportLoadFailure = async (error, url) => {
    if (error) console.error(error);
    const cause = await explainFailure(error, url);
    const show = () => showFailure(`The interactive timeline could not load. ${cause}`);
    if (document.readyState === "loading") addEventListener("DOMContentLoaded", show);
    else show();
  };
  window.leaselineFailed = reportLoadFailure;
  addEventListener(
    "error",
    ({ target }) =>
      (target.type === "module" || isOldBrowser) &&
      reportLoadFailure(null, target.src || document.querySelector("script[src]")?.src),
    true,
  );
  setTimeout(
    () =>
      failure ??
      showFailure("The interactive timeline is still loading. Your connection may be slow."),
    PATIENCE_MS,
  );
  new MutationObserver(() => {
    delete root.dataset.failed;
    document.getElementById("load-failure")?.remove();
    if (isFramed) watchHeight();
  }).observe(root, { attributeFilter: ["data-leaseline"] });

  /** Returns the height at which nothing scrolls and the drawing has its full size. */
  function naturalHeight() {
    const frame = document.querySelector("#app > .frame");
    if (!frame) return Math.ceil(document.getElementById("app").offsetHeight);
    const rows = [...frame.children].filter(
      (row) => !["absolute", "fixed"].includes(getComputedStyle(row).position),
    );
    let height = rows.reduce((sum, row) => sum + row.getBoundingClientRect().height, 0);
    for (const drawing of frame.querySelectorAll(".stage > svg.ll")) {
      const { width, height: drawnHeight } = drawing.getBoundingClientRect();
      const viewBox = drawing.viewBox.baseVal;
      height += (width * viewBox.height) / viewBox.width - drawnHeight;
    }
    // Without the tolerance, rounding errors would make the height flicker by a pixel.
    return Math.ceil(height - 0.1);
  }

  let reportedHeight = null;
  let nextMeasurement = 0;

  function reportHeight() {
    const height = naturalHeight();
    if (height === reportedHeight) return;
    reportedHeight = height;
    post({ type: "resize", height, width: innerWidth });
    parent.postMessage({ subject: "lti.frameResize", height }, "*");
  }

  function watchHeight() {
    const measureSoon = () => {
      cancelAnimationFrame(nextMeasurement);
      nextMeasurement = requestAnimationFrame(reportHeight);
    };
    const changes = {
      subtree: true,
      childList: true,
      characterData: true,
      attributeFilter: ["viewBox", "open"],
    };
    new MutationObserver(measureSoon).observe(document.getElementById("app"), changes);
    addEventListener("resize", measureSoon);
    reportHeight();
  }

  addEventListener("message", ({ source, data }) => {
    if (!isFramed || source !== parent || data?.leaseline?.type !== "ping") return;
    if (!isReady())
      return post(failure ? { type: "failed", message: failure } : { type: "loading" });
    reportedHeight = null;
    reportHeight();
  });
})();
