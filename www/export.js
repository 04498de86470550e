// Saves the picture on the Export card. The drawing is on the card; the styles for each theme are
// files of the build (pictures/*.css). `leaseline svg` writes the same file. This is not part of the
// program, because few visits need it.
(() => {
  const SVG = "http://www.w3.org/2000/svg";
  const PIXELS = 2; // of a PNG per pixel of the drawing, to be sharp on a slide
  // XML 1.0 forbids these characters (section 2.2), but XMLSerializer passes them through.
  const NOT_XML = /[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;
  let address = "";

  const element = (name, text, attributes = {}) => {
    const made = document.createElementNS(SVG, name);
    made.textContent = text;
    for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
    return made;
  };

  /** The drawing as a self-contained SVG file. */
  async function standAlone(card, svg) {
    const answer = await fetch(`pictures/${card.querySelector("select").value}.css`);
    if (!answer.ok) throw new Error(`its colors could not be loaded (${answer.status})`);
    svg.prepend(
      element("title", card.dataset.title),
      element("desc", card.dataset.desc),
      element("style", await answer.text()),
      element("rect", "", { class: "paper", width: "100%", height: "100%" }),
    );
    const xml = new XMLSerializer().serializeToString(svg).replace(NOT_XML, "\ufffd");
    return new Blob([xml, "\n"], { type: "image/svg+xml" });
  }

  /** The drawing as PNG. */
  async function dots(picture, svg) {
    const image = new Image();
    const source = URL.createObjectURL(picture);
    image.src = source;
    await image.decode();
    const canvas = document.createElement("canvas");
    canvas.width = svg.getAttribute("width") * PIXELS;
    canvas.height = svg.getAttribute("height") * PIXELS;
    canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
    URL.revokeObjectURL(source);
    return new Promise((resolve, reject) => {
      canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error("it is too large"))), "image/png");
    });
  }

  async function save(card, kind) {
    const svg = card.querySelector("svg.ll").cloneNode(true);
    let picture = await standAlone(card, svg);
    if (kind === "png") picture = await dots(picture, svg);
    URL.revokeObjectURL(address);
    address = URL.createObjectURL(picture);
    const link = document.createElement("a");
    link.href = address;
    link.download = `${card.dataset.export}.${kind}`;
    link.click();
  }

  document.addEventListener("click", (event) => {
    const kind = event.target.closest?.("[data-picture]")?.dataset.picture;
    if (!kind) return;
    const card = event.target.closest("[data-export]");
    const say = (text) => (card.querySelector("[role=status]").textContent = text);
    save(card, kind).then(
      () => say("Saved."),
      (error) => say(`The picture could not be made: ${error.message}.`),
    );
  });
})();
