// Lets a visitor drag the first lesson's pause before the app has loaded. The build draws the step
// for many lengths of the pause (src/ui/lesson/prerender.rs), and this shows the nearest picture.
(() => {
  const placeholder = document.getElementById("first-paint");
  const stages = [...(placeholder?.querySelectorAll("[data-previews]") ?? [])];
  if (stages.length === 0) return;

  /** The drawing for the window's width. */
  let stage = null;
  let previews = [];
  let shown = null;
  /** The pointer's latest event, while it holds the handle. */
  let held = null;
  /** The distance from the handle's center to the point at which it was grabbed. */
  let grabOffset = 0;
  /** Where the visitor has put the handle, in the drawing's coordinates. */
  let wantedX = null;

  function showNearest() {
    if (wantedX === null || previews.length === 0) return;
    const distance = (preview) => Math.abs(preview.x - wantedX);
    const nearest = previews.reduce((a, b) => (distance(b) < distance(a) ? b : a));
    if (shown === nearest) return;
    shown = nearest;
    // The app starts from this value, so the handle stays where it is.
    placeholder.dataset.value = nearest.value;
    stage.innerHTML = nearest.drawing;
    placeholder.querySelector(".drawing-outcome").outerHTML = nearest.outcome;
  }

  async function load() {
    const visible = stages.find((element) => element.offsetWidth > 0);
    if (!visible || visible === stage) return;
    stage = visible;
    // The app lays the step out at the same width.
    placeholder.dataset.width = stage.dataset.width;
    previews = [];
    wantedX = null;
    // Without pictures, the handle starts to move when the app is ready.
    const list = await fetch(visible.dataset.previews)
      .then((response) => response.json())
      .catch(() => []);
    if (visible !== stage) return;
    previews = list;
    wantedX ??= list.find(({ value }) => value === placeholder.dataset.value)?.x ?? null;
    showNearest();
  }
  load();
  addEventListener("resize", load);

  placeholder.addEventListener("pointerdown", (event) => {
    const handle = event.target.closest(".knob")?.querySelector(".knob-target");
    if (!handle || event.button !== 0) return;
    event.preventDefault();
    const { x, width } = handle.getBoundingClientRect();
    grabOffset = event.clientX - (x + width / 2);
    held = event;
    stage.setPointerCapture(event.pointerId);
  });
  placeholder.addEventListener("pointermove", (event) => {
    if (event.pointerId !== held?.pointerId) return;
    held = event;
    const toDrawing = stage.querySelector("svg").getScreenCTM().inverse();
    wantedX = new DOMPoint(event.clientX - grabOffset, 0).matrixTransform(toDrawing).x;
    showNearest();
  });
  for (const type of ["pointerup", "pointercancel"]) {
    placeholder.addEventListener(type, () => {
      held = null;
    });
  }

  // A drag that outlasts the placeholder continues on the app's handle.
  new MutationObserver(() => {
    const handle = document.querySelector("#app .knob-target");
    if (!held || !handle) return;
    const { pointerId, pointerType, clientY } = held;
    // The pointer may have gone past the handle's limit, so press where it grabbed the handle.
    const { x, width } = handle.getBoundingClientRect();
    const clientX = x + width / 2 + grabOffset;
    const press = {
      pointerId,
      pointerType,
      clientX,
      clientY,
      isPrimary: true,
      buttons: 1,
      bubbles: true,
    };
    held = null;
    handle.dispatchEvent(new PointerEvent("pointerdown", press));
  }).observe(document.documentElement, { attributeFilter: ["data-leaseline"] });
})();
