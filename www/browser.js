// Adapts to older browsers, input methods and strict hosts.
(() => {
  if (!("popover" in HTMLElement.prototype)) {
    import(window.leaselineFile?.moduleUrl("popover.js") ?? "./popover.js");
  }

  // Enter and Escape belong to an input method while it composes. Safari ends the composition first,
  // and only its key code tells.
  addEventListener(
    "keydown",
    (event) => (event.isComposing || event.keyCode === 229) && event.stopImmediatePropagation(),
    true,
  );

  // start/frame.js reports failures, unless the host forbids inline scripts.
  window.leaselineFailed ??= () => {
    const alert = Object.assign(document.createElement("p"), {
      id: "load-failure",
      textContent:
        "The interactive timeline could not load. This site's Content-Security-Policy blocks its scripts.",
    });
    alert.setAttribute("role", "alert");
    document.documentElement.dataset.failed = "";
    // Without its script, the placeholder may show another scenario than the link names.
    document.getElementById("first-paint")?.remove();
    document.body.prepend(alert);
  };
})();
