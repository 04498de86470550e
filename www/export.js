// Saves the Export dialog's drawing with the selected theme (pictures/*.css). The output matches
// `leaseline svg`. This is rarely used, so it stays out of the WebAssembly bundle.
// Also saves the page as one HTML file.
(() => {
  const SVG = "http://www.w3.org/2000/svg";
  // A PNG is magnified to at least this many pixels across, which keeps it sharp in print.
  const MIN_PNG_WIDTH = 2000;
  // XML 1.0 forbids these characters (section 2.2), but XMLSerializer passes them through.
  const NOT_XML = /[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;
  let objectUrl = "";

  const element = (name, text, attributes = {}) => {
    const node = document.createElementNS(SVG, name);
    node.textContent = text;
    for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
    return node;
  };

  /** Returns the drawing as a self-contained SVG file. */
  async function toSvg(card, svg) {
    const response = await fetch(`pictures/${card.querySelector("[name=theme]").value}.css`);
    if (!response.ok) throw new Error(`its colors could not be loaded (${response.status})`);
    svg.prepend(
      element("title", card.dataset.title),
      element("desc", card.dataset.desc),
      element("style", await response.text()),
      element("rect", "", { class: "paper", width: "100%", height: "100%" }),
    );
    const xml = new XMLSerializer().serializeToString(svg).replace(NOT_XML, "\ufffd");
    return new Blob([xml, "\n"], { type: "image/svg+xml" });
  }

  /** Returns the drawing as PNG. */
  async function toPng(picture, svg) {
    const image = new Image();
    const source = URL.createObjectURL(picture);
    image.src = source;
    await image.decode();
    const canvas = document.createElement("canvas");
    const scale = Math.ceil(MIN_PNG_WIDTH / svg.getAttribute("width"));
    canvas.width = svg.getAttribute("width") * scale;
    canvas.height = svg.getAttribute("height") * scale;
    canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
    URL.revokeObjectURL(source);
    return new Promise((resolve, reject) => {
      canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error("it is too large"))), "image/png");
    });
  }

  async function save(card, kind) {
    const svg = card.querySelector("svg.ll").cloneNode(true);
    let picture = await toSvg(card, svg);
    if (kind === "png") picture = await toPng(picture, svg);
    download(picture, `${card.dataset.export}.${kind}`);
  }

  function download(blob, name) {
    URL.revokeObjectURL(objectUrl);
    objectUrl = URL.createObjectURL(blob);
    const link = document.createElement("a");
    link.href = objectUrl;
    link.download = name;
    link.click();
  }

  async function readSiteFile(name) {
    const response = await fetch(name);
    if (!response.ok) throw new Error(`${name} could not be loaded (${response.status})`);
    return response.blob();
  }

  /** Saves the single HTML file that a button's data describes, and returns a message for the user. */
  async function saveHtml({ standalone: contents, title, query, scenario }) {
    const { pack } = await import(window.leaselineFile?.moduleUrl("standalone.js") ?? "./standalone.js");
    const file = await pack(readSiteFile, { title: title || undefined, query, scenario });
    const words = title.toLowerCase().slice(0, 60).match(/[\p{L}\p{M}\p{N}]+/gu) ?? ["leaseline", contents];
    const name = `${words.join("-")}.html`;
    download(file, name);
    return `Saved ${name} (${(file.size / 1e6).toFixed(1)}\u00a0MB).`;
  }

  document.addEventListener("click", async (event) => {
    const button = event.target.closest?.("[data-standalone]:not([aria-busy])");
    if (!button) return;
    const status = button.closest(".standalone").querySelector("[aria-live]");
    status.textContent = "Preparing the file…";
    button.setAttribute("aria-busy", "true");
    status.textContent = await saveHtml(button.dataset).catch((error) => `Could not create the file: ${error.message}.`);
    button.removeAttribute("aria-busy");
  });

  document.addEventListener("click", (event) => {
    const kind = event.target.closest?.("[data-picture]")?.dataset.picture;
    if (!kind) return;
    const card = event.target.closest("[data-export]");
    const setStatus = (text) => (card.querySelector(".figure-export [role=status]").textContent = text);
    save(card, kind).then(
      () => setStatus("Saved."),
      (error) => setStatus(`Could not export the image: ${error.message}.`),
    );
  });
})();
