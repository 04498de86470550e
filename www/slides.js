// A frame keeps the focus after a drag, so it receives the keys that a presenter's clicker sends.
// This script passes those keys to the deck around the frame; see docs/guides/embedding.md.
(() => {
  if (parent === window) return;
  const PAGE_KEY = /^Page(Up|Down)$/;
  const OTHER_CLICKER_KEY = /^(Arrow\w+|[ .b])$/;
  const callDeck = (method, ...args) => parent.postMessage(JSON.stringify({ method, args }), "*");
  let isOnSlide = false;
  let usesPointer = false;

  addEventListener("message", ({ source, data }) => {
    if (source === parent && data === "slide:start") isOnSlide = true;
  });
  // The deck may have sent `slide:start` before this script ran, so ask for the message again.
  callDeck("startEmbeddedContent");
  addEventListener("pointerdown", () => (usesPointer = true), true);

  const belongsToHost = ({ key, target, ctrlKey, metaKey, altKey, shiftKey }) => {
    if (ctrlKey || metaKey || altKey || shiftKey || document.querySelector(".is-presented"))
      return false;
    if (PAGE_KEY.test(key))
      return isOnSlide || (usesPointer && !document.querySelector(".lesson-page"));
    return (
      isOnSlide &&
      usesPointer &&
      OTHER_CLICKER_KEY.test(key) &&
      !target.matches("input, select, textarea")
    );
  };

  addEventListener(
    "keydown",
    (event) => {
      if (event.key === "Tab") usesPointer = false;
      if (!belongsToHost(event)) return;
      event.stopImmediatePropagation();
      callDeck("triggerKey", event.keyCode);
      // Any other host ignores the message, and the key scrolls as usual.
      if (!isOnSlide) return;
      // Marp has no messages of its own, so embed.js presses the key for it.
      parent.postMessage({ leaseline: { v: 1, type: "key", key: event.key } }, "*");
      event.preventDefault();
      parent.focus();
    },
    true,
  );
})();
