// Saves what the Share dialog offers: an image, a story's images as a zip file, and the page as
// one HTML file.
(() => {
  // A PNG is magnified to at least this many pixels across, which keeps it sharp in print.
  const MIN_PNG_WIDTH = 2000;
  const LOAD_ADVICE =
    "Check your connection and reload the page, because the site may have been updated.";
  let objectUrl = "";

  // A sandbox without allow-downloads discards a download, and the page cannot tell. A tab can be
  // sandboxed too, which gives it the same origin, "null", that a local file has.
  const mayBlockDownloads =
    window.top !== window || (window.origin === "null" && location.protocol !== "file:");
  window.leaselineMayBlockDownloads = mayBlockDownloads;

  /** A failure to load a file of the site. */
  class LoadError extends Error {
    constructor(name) {
      super(`${name} could not be loaded`);
    }
  }

  /** Says what failed and what to do about it. */
  const explain = (failure, error) =>
    `${failure}: ${error.message}. ${error instanceof LoadError ? LOAD_ADVICE : "Try again, or choose other settings."}`;

  /** Converts the text of an SVG file to a file of the given kind, "svg" or "png". */
  async function toImage(svg, kind) {
    const picture = new Blob([svg], { type: "image/svg+xml" });
    if (kind === "svg") return picture;
    const image = new Image();
    const source = URL.createObjectURL(picture);
    image.src = source;
    await image.decode();
    const canvas = document.createElement("canvas");
    const scale = Math.ceil(MIN_PNG_WIDTH / image.width);
    canvas.width = image.width * scale;
    canvas.height = image.height * scale;
    canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
    URL.revokeObjectURL(source);
    return new Promise((resolve, reject) => {
      canvas.toBlob(
        (blob) => (blob ? resolve(blob) : reject(new Error("it is too large"))),
        "image/png",
      );
    });
  }

  async function saveImage([svg], name, kind) {
    return download(await toImage(svg, kind), name, "Saved.");
  }

  async function saveStory(slides, name, kind) {
    const files = [];
    for (const slide of slides) {
      const number = String(files.length + 1).padStart(2, "0");
      files.push({ name: `${name}-${number}.${kind}`, blob: await toImage(slide, kind) });
    }
    const archive = `${name}-story-${kind}.zip`;
    const success = `Saved ${files.length} ${files.length === 1 ? "image" : "images"} in ${archive}.`;
    return download(await zip(files), archive, success);
  }

  /**
   * Packs files into a zip archive (PKWARE's APPNOTE.TXT, section 4.3). The browser does the real
   * work: a gzip stream holds the same deflated data and CRC-32 that a zip entry needs (RFC 1952).
   */
  async function zip(files) {
    const [GZIP_HEADER, GZIP_TRAILER] = [10, 8];
    const [VERSION, UTF8_NAMES, DEFLATE, JANUARY_1_1980] = [20, 0x800, 8, 0x21];
    const u16 = (...values) => new Uint8Array(values.flatMap((value) => [value, value >> 8]));
    const u32 = (...values) => u16(...values.flatMap((value) => [value, value >> 16]));
    let entries = new Blob();
    let directory = new Blob();
    for (const file of files) {
      const gzip = await new Response(
        file.blob.stream().pipeThrough(new CompressionStream("gzip")),
      ).blob();
      const data = gzip.slice(GZIP_HEADER, -GZIP_TRAILER);
      const crc = gzip.slice(-GZIP_TRAILER, -GZIP_TRAILER + 4);
      const name = new Blob([file.name]);
      const header = [
        u16(VERSION, UTF8_NAMES, DEFLATE, 0, JANUARY_1_1980),
        crc,
        u32(data.size, file.blob.size),
        u16(name.size, 0),
      ];
      // The zeros are the comment's length, the disk number and the file attributes.
      directory = new Blob([
        directory,
        "PK\x01\x02",
        u16(VERSION),
        ...header,
        u16(0, 0, 0),
        u32(0, entries.size),
        name,
      ]);
      entries = new Blob([entries, "PK\x03\x04", ...header, name, data]);
    }
    const end = [
      "PK\x05\x06",
      u16(0, 0, files.length, files.length),
      u32(directory.size, entries.size),
      u16(0),
    ];
    return new Blob([entries, directory, ...end], { type: "application/zip" });
  }

  /** Starts a download. Returns `success` as the message for the user, unless it may be untrue. */
  function download(blob, name, success) {
    URL.revokeObjectURL(objectUrl);
    objectUrl = URL.createObjectURL(blob);
    const link = document.createElement("a");
    link.href = objectUrl;
    link.download = name;
    link.click();
    return mayBlockDownloads
      ? `Asked the browser to download ${name}. If no file appears, open Leaseline in its own tab and save it there.`
      : success;
  }

  async function readSiteFile(name) {
    try {
      const response = await fetch(name);
      // Some hosts answer a request for a missing file with their home page.
      if (response.ok && !response.headers.get("content-type")?.startsWith("text/html"))
        return await response.blob();
    } catch {
      // The browser's own message, such as "Failed to fetch", does not name the file.
    }
    throw new LoadError(name);
  }

  /** Saves the single HTML file that a button's data describes, and returns a message for the user. */
  async function saveHtml({ standalone: contents, title, query, scenario }) {
    const { pack } = await import(
      window.leaselineFile?.moduleUrl("standalone.js") ?? "./standalone.js"
    ).catch(() => {
      throw new LoadError("standalone.js");
    });
    const file = await pack(readSiteFile, { title: title || undefined, query, scenario });
    const words = title
      .toLowerCase()
      .slice(0, 60)
      .match(/[\p{L}\p{M}\p{N}]+/gu) ?? ["leaseline", contents];
    const name = `${words.join("-")}.html`;
    return download(file, name, `Saved ${name} (${(file.size / 1e6).toFixed(1)}\u00a0MB).`);
  }

  document.addEventListener("click", async (event) => {
    const button = event.target.closest?.("[data-standalone]:not([aria-busy])");
    if (!button) return;
    const status = document.getElementById("save-status");
    status.textContent = "Preparing the file…";
    button.setAttribute("aria-busy", "true");
    status.textContent = await saveHtml(button.dataset).catch((error) =>
      explain("Could not create the file", error),
    );
    button.removeAttribute("aria-busy");
  });

  /** Wraps `save`, so that its result appears in the open dialog. */
  const withStatus = (save, failure) => async (svgFiles, name, kind) => {
    const message = await save(svgFiles, name, kind).catch((error) => explain(failure, error));
    document.getElementById("save-status")?.replaceChildren(message);
  };
  window.leaselineSaveImage = withStatus(saveImage, "Could not save the image");
  window.leaselineSaveStory = withStatus(saveStory, "Could not save the images");
})();
