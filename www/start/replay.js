// Records the drags, clicks and keys that reach the placeholder, and replays them once the app is
// ready. An element of the placeholder stands for the app's element with the same test id.
(() => {
  /** How far outside a pause a press still counts as grabbing the pause's edge, in pixels. */
  const REACH = 10;
  /** No real pointer has this id, so the app cannot capture the real pointer during a replay. */
  const POINTER_ID = -2;
  const BUTTONS = "button, summary, [role=button]";

  const recording = new AbortController();
  const listen = (type, { signal }, listener) =>
    addEventListener(type, (event) => event.isTrusted && listener(event), {
      capture: true,
      signal,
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

  /** Returns an element's position and size along the time axis, and its center across that axis. */
  function measure(element) {
    const { x, y, width, height } = (
      element.querySelector(".hit, .knob-target") ?? element
    ).getBoundingClientRect();
    const isVertical = Boolean(element.closest(".is-down"));
    const [start, length, center] = isVertical
      ? [y, height, x + width / 2]
      : [x, width, y + height / 2];
    return { element, isVertical, start, length, center };
  }

  /** Measures the pause or playhead under a press. */
  function findHandle(drawing, { x, y }) {
    const handle = [
      ...drawing.querySelectorAll("[data-testid^=pause-], [data-testid=playhead]"),
    ].findLast((element) => {
      const { left, right, top, bottom } = element.getBoundingClientRect();
      return left - REACH <= x && x <= right + REACH && top - REACH <= y && y <= bottom + REACH;
    });
    return handle && measure(handle);
  }

  /** Like `findHandle`, for a drawing in an `<img>`, whose elements only a copy can reveal. */
  async function findHandleInImage(image, press) {
    const { x, y, width, height } = image.getBoundingClientRect();
    const text = await (await fetch(image.src)).text();
    const copy = document.body.appendChild(
      new DOMParser().parseFromString(text, "image/svg+xml").documentElement,
    );
    copy.style.cssText = `position: fixed; left: ${x}px; top: ${y}px; width: ${width}px; height: ${height}px`;
    const handle = findHandle(copy, press);
    copy.remove();
    return handle;
  }

  /** Returns a function that repeats a pointer event on the app's drawing, whose layout may differ. */
  function follow(from, press) {
    const element = counterpart(from?.element);
    if (!element) return null;
    const [to, stage] = [measure(element), element.closest(".stage")];
    const offset = (event) => (from.isVertical ? event.y : event.x) - from.start;
    const part =
      offset(press) > from.length - REACH ? "end" : offset(press) < REACH ? "start" : "body";
    const grip = element.querySelector(`[data-grip=${part}]`) ?? element;
    return (event) => {
      const along = to.start + (offset(event) * to.length) / from.length;
      const [clientX, clientY] = to.isVertical ? [to.center, along] : [along, to.center];
      const init = {
        clientX,
        clientY,
        buttons: event.buttons,
        pointerId: POINTER_ID,
        pointerType: "mouse",
        bubbles: true,
      };
      (event === press ? grip : stage).dispatchEvent(new PointerEvent(event.type, init));
    };
  }

  listen("pointerdown", recording, (press) => {
    const drawing = press.target.closest("#first-paint :is(.ll, img)");
    if (!drawing || press.button !== 0) return;
    press.preventDefault(); // Otherwise the browser selects text or drags the image.
    const handle = drawing.src ? findHandleInImage(drawing, press) : findHandle(drawing, press);
    let send, lastMove;
    replay(async () => (send = follow(await handle, press))?.(press));
    // A drag that is still in progress when the app becomes ready is followed to its end.
    const drag = new AbortController();
    for (const type of ["pointermove", "pointerup", "pointercancel"]) {
      listen(type, drag, (event) => {
        if (event.pointerId !== press.pointerId) return;
        event.stopPropagation();
        if (type !== "pointermove") {
          drag.abort();
          return replay(() => send?.(event));
        }
        // Only the latest position matters.
        if (!lastMove) {
          replay(() => {
            send?.(lastMove);
            lastMove = null;
          });
        }
        lastMove = event;
      });
    }
  });

  listen("click", recording, ({ target }) => {
    replay(() =>
      counterpart(target.closest(BUTTONS))?.dispatchEvent(
        new MouseEvent("click", { bubbles: true }),
      ),
    );
  });

  listen("focusin", recording, ({ target }) => replay(() => counterpart(target)?.focus()));

  for (const type of ["keydown", "keyup"]) {
    listen(type, recording, (event) => {
      // These keys click a button, and the click is recorded.
      if (["Enter", " "].includes(event.key) && event.target.closest(BUTTONS)) return;
      replay(() => document.activeElement.dispatchEvent(new KeyboardEvent(type, event)));
    });
  }
})();
