// Makes each NAME.leaseline.svg image on a page live, and defines the <lease-timeline> element that
// does so; see docs/guides/embedding.md. The element's content, or else the gallery's picture, is shown
// until the timeline runs and in print.
//
// The page's images belong to the page, and often to a framework. So an image stays where it is,
// and an element beside it *covers* it.
(() => {
  const NAME = "lease-timeline";
  const script = document.currentScript ?? document.querySelector('script[src*="embed.js"]');
  if (!/^(https?|file):/.test(script?.src)) {
    const advice = 'With pandoc, add data-external="1" to its tag.';
    return console.warn(`Leaseline: embed.js must be loaded from its site, not inlined. ${advice}`);
  }
  if (!document.adoptedStyleSheets) return console.warn("Leaseline: this browser is too old.");
  const BASE_URL = new URL(".", script.src);
  /** The attribute that hides an image while its figure is live. */
  const COVERED = "data-leaseline-covered";
  /** The slides of reveal.js and of Marp. */
  const SLIDE = ".reveal .slides, [data-marpit-svg]";
  const SETTINGS = [
    "scenario",
    "variant",
    "lesson",
    "step",
    "ui",
    "edit",
    "view",
    "strip",
    "tokens",
    "code",
    "controls",
    "t",
    "workbench",
  ];
  const MIN_HEIGHT = 120;
  const MAX_HEIGHT = 2000;
  /** A figure whose content is this many times taller than its reserved height grows anyway. */
  const MAX_SQUEEZE = 1.35;
  const PING_INTERVAL_MS = 250;
  /** A frame that has loaded and ignores this many pings holds something other than Leaseline. */
  const MAX_PINGS = 12;
  /** The share of a figure that must be in view before it plays. */
  const IN_VIEW = 0.75;
  const instances = new Set();

  const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const pixel = create("canvas").getContext("2d", { willReadFrequently: true });

  /** Returns whether an element's text is light. A canvas understands every CSS color syntax. */
  const hasLightText = (element) => {
    if (!pixel) return false;
    pixel.clearRect(0, 0, 1, 1);
    pixel.fillStyle = getComputedStyle(element).color;
    pixel.fillRect(0, 0, 1, 1);
    const [red, green, blue] = pixel.getImageData(0, 0, 1, 1).data;
    return red + green + blue > 3 * 128;
  };

  /** A site generator may have added a hash or a query to the name. */
  const hasFigureName = (url) => /^[^?#]*\.leaseline[^/?#]*\.svg($|[?#])/i.test(url);

  /** A `<picture>` or a `srcset` may show another file than `src` names. */
  const sourceOf = (image) => (image?.currentSrc || image?.src) ?? "";

  function isFigure(image) {
    const src = sourceOf(image);
    if (!src.startsWith("data:image/svg")) return hasFigureName(src);
    const start = src.slice(src.indexOf(",") + 1).slice(0, 2000);
    try {
      return /metadata.*leaseline/s.test(/^[^,]*;base64/.test(src) ? atob(start) : start);
    } catch {
      return false;
    }
  }

  const isLayout = (element) => /flex|grid/.test(getComputedStyle(element).display);

  /** Returns the clip path that an image's ancestors give it, and that an absolute element escapes. */
  function visiblePart(image) {
    const own = image.getBoundingClientRect();
    let insets = [-1, -1, -1, -1];
    for (
      let box = image.parentElement;
      box && box !== image.offsetParent;
      box = box.parentElement
    ) {
      if (getComputedStyle(box).overflow === "visible") continue;
      const { top, right, bottom, left } = box.getBoundingClientRect();
      const cuts = [top - own.top, own.right - right, own.bottom - bottom, left - own.left];
      insets = insets.map((inset, side) => Math.max(inset, cuts[side]));
    }
    return `inset(${insets.join("px ")}px)`;
  }

  /** Returns whether a block can go above an element without rearranging its neighbors. */
  function canGrow(element) {
    const parent = element.parentElement;
    const { float, position } = getComputedStyle(element);
    if (!parent || isLayout(parent) || float !== "none" || position === "absolute") return false;
    const { top, bottom } = element.getBoundingClientRect();
    const sharesLine = (node) => {
      if (node === element || node.localName === NAME) return false;
      const range = new Range();
      range.selectNode(node);
      // A range would include the hidden content of a closed <details>.
      const boxes = [...(node instanceof Element ? node : range).getClientRects()];
      // The lines of tightly set text overlap by a few pixels.
      return boxes.some((box) => box.width > 0 && box.top < bottom - 4 && box.bottom > top + 4);
    };
    if ([...parent.childNodes].some(sharesLine)) return false;
    return getComputedStyle(parent).display !== "inline" || canGrow(parent);
  }

  /** Fetches a figure, and returns the query and fragment that open its source in a frame. */
  async function readFigure(url) {
    if (url.startsWith("file:")) throw new Error("Local files cannot be read. Use a web server.");
    const response = await fetch(url).catch(() => {
      throw new Error("It could not be fetched. On another origin than the page, it needs CORS.");
    });
    if (!response.ok) throw new Error(`The server answered ${response.status}.`);
    // The parsed document is inert, and only text is taken from it.
    const svg = new DOMParser().parseFromString(await response.text(), "image/svg+xml");
    const advice = "`leaseline check` says where.";
    if (svg.querySelector("parsererror")) throw new Error(`It is not valid XML; ${advice}`);
    const text = svg.querySelector("metadata#leaseline")?.textContent;
    if (!text) throw new Error("It has no source. An SVG optimizer may have removed <metadata>.");
    let source;
    try {
      // An XML formatter may have wrapped a line in the middle of a string.
      source = JSON.parse(text.replace(/\s*\n\s*/g, " "));
    } catch {
      throw new Error(`Its source is not valid JSON; ${advice}`);
    }

    const { view, strip, tokens, at, bare, edit, code, controls } = source.figure ?? {};
    const query = new URLSearchParams();
    if (view) query.set("view", view);
    if (strip) query.set("strip", 1);
    if (tokens) query.set("tokens", 1);
    if (at) query.set("t", at);
    if (bare) query.set("ui", "none");
    if (edit === false) query.set("edit", 0);
    if (code) query.set("code", 1);
    if (controls) query.set("controls", controls);

    const json = new Blob([JSON.stringify(source)]).stream();
    const deflated = new Response(json.pipeThrough(new CompressionStream("deflate-raw")));
    const base64 = btoa(String.fromCharCode(...new Uint8Array(await deflated.arrayBuffer())));
    return `?${query}#1.${base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}`;
  }

  const style = new CSSStyleSheet();
  style.replaceSync(`
    :host { display: block; position: relative; height: 440px; contain: inline-size; break-inside: avoid }
    :host([lesson]) { height: 600px }
    iframe { position: absolute; inset: 0; width: 100%; height: 100%; border: 0; border-radius: 6px; outline: 1px solid #8884 }
    div { display: flex; flex-direction: column; height: 100% }
    figure { flex: 1; min-height: 0; margin: 0; overflow: hidden }
    img, ::slotted(img) { display: block; width: 100%; height: 100%; object-fit: contain }
    p { margin: 0; padding: 8px; font-size: 14px; line-height: 1.3; text-align: center }
    p:empty, :host([live]) div { display: none }
    :host(:not([live])) iframe { visibility: hidden }
    :host([figure]) { width: fit-content; max-width: 100%; height: auto; margin-inline: auto; contain: none }
    :host([figure]) iframe { border-radius: 0 }
    :host([figure]:not([cover])) div { display: block }
    :host([figure]) ::slotted(img) { width: revert-layer; max-width: 100%; height: auto }
    :host([cover]) { max-width: none }
    :host([cover]:not([live])) { pointer-events: none }
@media screen { .spoiler, :host([figure][live]) div { visibility: hidden } }
    @media print {
      :host(:not([live])), :host([still]) { height: auto !important; min-height: 0 !important }
      :host([still]) iframe, p, :host([cover]) { display: none }
      :host([still]) div { display: block }
      img, ::slotted(img) { height: auto; color-scheme: light !important }
    }`);

  class LeaseTimeline extends HTMLElement {
    static observedAttributes = [...SETTINGS, "theme", "src", "height"];

    /** The page's image that this element lies over, if the script has created the element. */
    covered = null;

    #frame = null;
    /** The URL of the figure that is being shown. */
    #figureUrl = "";
    /** The height that a covering element needs, if that is more than its image's. */
    #grownHeight = 0;
    /** Whether the page cannot give it that height, so that it stays a picture. */
    #isCramped = false;
    #isReady = false;
    // Changing a size inside the callback would raise an error event on the page.
    #sizeObserver = new ResizeObserver(() => requestAnimationFrame(() => this.#align()));
    /** The query and fragment that the figure's source gives, once it has been read. */
    #figureLink = "";
    #timer = 0;
    #unansweredPings = 0;
    #picture = create("img", { loading: "lazy" });
    #fallback = create("figure");
    #note = create("p", { role: "status" });
    /** Whether the author has set the height. */
    #isSized = null;
    /** Whether the figure has yet to play. */
    #isCued = false;
    #isInView = false;
    #nearObserver = new IntersectionObserver(
      (entries) => entries.some((entry) => entry.isIntersecting) && this.load(),
      { rootMargin: "50% 0px" },
    );
    #viewObserver = new IntersectionObserver(
      (entries) => {
        const { intersectionRect, boundingClientRect } = entries.at(-1);
        this.#isInView =
          intersectionRect.height > IN_VIEW * Math.min(boundingClientRect.height, innerHeight);
        this.#playIfSeen();
      },
      { threshold: Array.from({ length: 11 }, (_, tenths) => tenths / 10) },
    );

    constructor() {
      super();
      const root = this.attachShadow({ mode: "open" });
      root.adoptedStyleSheets = [style];
      const slot = this.#fallback.appendChild(create("slot"));
      slot.addEventListener("slotchange", () => this.#showPicture());
      root.appendChild(create("div")).append(this.#note, this.#fallback);
      // Interaction triggers loading in every `loading` mode.
      for (const type of ["pointerenter", "pointerdown", "focusin"]) {
        this.addEventListener(type, () => this.load());
      }
    }

    connectedCallback() {
      // This is a copy of a covering element, made by the page.
      if (this.hasAttribute("cover") && !this.covered) return void (this.style.display = "none");
      instances.add(this);
      this.#syncHeight();
      this.#isSized ??= Boolean(this.style.height);
      this.#isCued =
        this.hasAttribute("autoplay") && !matchMedia("(prefers-reduced-motion: reduce)").matches;
      if (this.#isCued) this.#viewObserver.observe(this);
      this.#showPicture();
      if (this.covered) {
        this.#align();
        this.#sizeObserver.observe(this.covered);
        this.#sizeObserver.observe(this.parentElement);
      }
      // Until its frame runs, the figure itself is a stop of the Tab key.
      this.#fallback.tabIndex = 0;
      this.#fallback.ariaLabel = this.#label;
      const loading = this.getAttribute("loading");
      if (loading === "eager") this.load();
      else if (loading !== "touch") this.#nearObserver.observe(this);
    }

    disconnectedCallback() {
      instances.delete(this);
      this.#viewObserver.disconnect();
      this.#sizeObserver.disconnect();
      this.#unload();
    }

    /** Lies over the covered image. Its negative margins leave it no room of its own. */
    #align() {
      if (!this.parentElement) return;
      const { covered, style } = this;
      const { offsetWidth: width, offsetHeight: height } = covered;
      const isFadedOut = getComputedStyle(covered).opacity === "0";
      style.visibility = isFadedOut ? "hidden" : covered.style.visibility;
      style.display = width > 0 ? "" : "none";
      if (width === 0) return;

      if (style.width !== `${width}px`) this.#grownHeight = 0;
      // In a flexbox or a grid, any element in the flow would take a cell.
      style.position = isLayout(this.parentElement) ? "absolute" : "";
      const shortfall = this.#grownHeight - height;
      const growth = shortfall > 0 && canGrow(covered) ? shortfall : 0;
      const isInUse = this.shadowRoot.activeElement === this.#frame;
      this.#isCramped = !isInUse && this.#grownHeight > (height + growth) * MAX_SQUEEZE;
      this.#syncLive();
      style.width = `${width}px`;
      style.height = `${height + growth}px`;
      style.margin = `0 ${-width}px ${-height}px 0`;
      // A float disturbs neither lines nor margins, but only a block can push the text down.
      style.float = growth > 0 ? "none" : "left";
      // Unlike an inset, a translation lets even an absolute element move with its parent.
      style.translate = "";

      const from = this.getBoundingClientRect();
      const to = covered.getBoundingClientRect();
      // A deck scales its slides.
      const scale = to.width / width || 1;
      const down = (to.top - from.top) / scale - growth;
      style.translate = `${(to.left - from.left) / scale}px ${down}px`;
      style.clipPath = style.position ? visiblePart(covered) : "";
    }

    #syncHeight() {
      if (!this.hasAttribute("height")) return;
      this.style.height = `${parseInt(this.getAttribute("height"), 10)}px`;
      this.#isSized = true;
    }

    /** Shows either the frame or the picture. */
    #syncLive() {
      const isLive = this.#isReady && !this.#isCramped;
      this.toggleAttribute("live", isLive);
      this.covered?.toggleAttribute(COVERED, isLive);
    }

    /** Catches up with an image that the page has moved, hidden or replaced. */
    followImage() {
      if (this.covered) this.#align();
      if (!this.#frame || sourceOf(this.#image) === this.#figureUrl) return;
      this.#unload();
      this.#showPicture();
      this.load();
    }

    attributeChangedCallback(name, before, after) {
      if (before === after || !instances.has(this)) return;
      if (name === "theme") return this.syncTheme();
      if (name === "height") return this.#syncHeight();
      this.#showPicture();
      if (!this.#frame) return;
      this.#unload();
      this.load();
    }

    get theme() {
      const theme = this.getAttribute("theme");
      if (theme === "light" || theme === "dark") return theme;
      return hasLightText(this) ? "dark" : "light";
    }

    /** React assigns any attribute that is also a property. */
    set theme(theme) {
      this.setAttribute("theme", theme ?? "auto");
    }

    /** React 19 would drop the attribute for `edit={false}`. */
    set edit(edit) {
      this.setAttribute("edit", edit === true ? 1 : (edit ?? 1));
    }

    get #hasTarget() {
      return this.matches("[src], [scenario], [variant], [lesson]");
    }

    /** The figure that the element covers or contains, unless an attribute says what to show. */
    get #image() {
      if (this.#hasTarget) return undefined;
      return this.covered ?? [...this.querySelectorAll("img")].find(isFigure);
    }

    /** Says why the element's `src` or content cannot be shown, if so. */
    get #problem() {
      const advice = "Use a link from Share as its src, or put a .leaseline.svg image inside it.";
      if (this.hasAttribute("src")) {
        const src = this.getAttribute("src");
        const isPage = /^([^?#]*(\/|\.html))?($|[?#])/.test(src) || src.includes("#1.");
        const isNamed =
          /#.|[?&](scenario|variant|lesson)=/.test(src) || this.matches("[scenario], [lesson]");
        const isDefault = [BASE_URL.href, BASE_URL.pathname, ""].includes(src.split(/[?#]/)[0]);
        return isPage && (isNamed || isDefault)
          ? null
          : `This timeline cannot use "${src}". ${advice}`;
      }
      const hasContent = this.childElementCount > 0 || this.textContent.trim();
      const isUsable = this.#hasTarget || this.#image || !hasContent;
      return isUsable ? null : `This timeline cannot use its content. ${advice}`;
    }

    /** The frame's URL. Only the query and the fragment come from `src`, so it cannot run a script. */
    get url() {
      const link = this.getAttribute("src") ?? this.#figureLink;
      const url = new URL(`frame.html${link.replace(/^[^?#]*/, "")}`, BASE_URL);
      for (const name of SETTINGS) {
        // React 18 writes `edit={false}` as "false".
        const value = this.getAttribute(name)?.replace(/^false$/, "0");
        if (value !== undefined) url.searchParams.set(name, value);
      }
      if (!url.searchParams.has("ui")) url.searchParams.set("ui", "min");
      if (this.#isCued) url.searchParams.set("t", "0s");
      url.searchParams.set("theme", this.theme);
      return url;
    }

    get #label() {
      return (
        this.getAttribute("label") ||
        this.#image?.alt ||
        `Lease timeline ${this.getAttribute("scenario") ?? ""}`.trim()
      );
    }

    /** Shows the gallery's picture, unless the element has content. Keep in sync with `picture_name`. */
    #showPicture() {
      const image = this.#image;
      this.toggleAttribute("figure", Boolean(image));
      if (image) {
        // A lazy image may be missing from a printout.
        image.loading = "eager";
        image.style.colorScheme = this.theme;
      }
      const { searchParams, hash } = this.url;
      const scenario = searchParams.get("scenario");
      // A figure that is about to play must not show its ending first.
      this.#fallback.classList.toggle(
        "spoiler",
        this.#isCued && this.getAttribute("loading") !== "touch",
      );
      const hasPicture = Boolean(scenario) && !hash && !searchParams.has("lesson");
      const hasContent = this.childElementCount > 0;
      this.toggleAttribute(
        "still",
        hasContent ? Boolean(this.querySelector("img, svg")) : hasPicture || Boolean(image),
      );
      if (hasContent || !hasPicture) return this.#picture.remove();
      const variant = searchParams.get("variant")?.replace(/[^a-z\d]/giu, "-");
      this.#picture.alt = this.#label;
      this.#picture.style.colorScheme = this.theme;
      this.#picture.src = new URL(
        `pictures/${scenario}${variant ? `.${variant}` : ""}.svg`,
        BASE_URL,
      );
      this.#fallback.append(this.#picture);
    }

    /** Loads the timeline. */
    async load() {
      // While the page is being parsed, the element's content may be yet to come.
      if (!this.#hasTarget && document.readyState === "loading")
        return addEventListener("DOMContentLoaded", () => this.load());
      if (this.#frame || !this.isConnected) return;
      this.#nearObserver.disconnect();
      const frame = create("iframe", { title: this.#label, allow: "clipboard-write" });
      this.#frame = frame;
      this.#figureUrl = sourceOf(this.#image);
      if (this.#problem) return this.#fail(this.#problem);
      if (this.#isCued || !this.hasAttribute("still"))
        this.#note.textContent = "Loading the timeline…";
      const link = this.#image ? await readFigure(this.#figureUrl).catch((error) => error) : "";
      // The element may have been removed or changed in the meantime.
      if (this.#frame !== frame) return;
      if (link instanceof Error) return this.#fail(link.message);
      this.#figureLink = link;
      frame.src = this.url;
      // Messages are lost until the frame starts listening, so ping until it is ready.
      this.#frame.addEventListener("load", () => {
        this.#unansweredPings = 0;
        clearInterval(this.#timer);
        this.#timer = setInterval(() => {
          if (this.#unansweredPings++ < MAX_PINGS) return this.#post({ type: "ping" });
          const address = frame.src.split(/[?#]/)[0];
          this.#fail(`The interactive timeline could not load from ${address}.`, {
            canRetry: true,
          });
        }, PING_INTERVAL_MS);
      });
      this.shadowRoot.prepend(this.#frame);
    }

    #unload() {
      clearInterval(this.#timer);
      this.#nearObserver.disconnect();
      this.#frame?.remove();
      this.#frame = null;
      this.#note.replaceChildren();
      this.#isReady = false;
      this.#syncLive();
    }

    /** Keeps the picture, and says what went wrong. A figure is complete, so it tells only the console. */
    #fail(message, { canRetry = false } = {}) {
      clearInterval(this.#timer);
      this.#fallback.classList.remove("spoiler");
      this.#note.replaceChildren();
      if (this.#image) {
        // The frame would repeat its complaint for each ping that is on its way.
        this.#frame?.remove();
        console.warn(`Leaseline: ${this.#figureUrl.slice(0, 200)} stays a picture. ${message}`);
        return;
      }

      const retry = () => {
        this.#unload();
        this.load();
      };
      this.#note.append(`${message} `);
      if (canRetry)
        this.#note.append(create("button", { textContent: "Try again", onclick: retry }));
    }

    #playIfSeen() {
      if (!this.#isCued || !this.#isInView || !this.hasAttribute("live")) return;
      this.#isCued = false;
      this.#viewObserver.disconnect();
      this.#post({ type: "play" });
    }

    #resize(height) {
      // Keep a reserved height, so that the text below stays put. A slide cannot grow at all.
      const isReserved = this.#isSized || this.hasAttribute("autoplay") || this.#image;
      // A drawing can shrink a little, but code and the strip cannot.
      const isInUse = this.shadowRoot.activeElement === this.#frame;
      const canShrink =
        !isInUse && !["code", "strip"].some((key) => this.url.searchParams.has(key));
      const needsRoom = height > this.offsetHeight * (canShrink ? MAX_SQUEEZE : 1);
      if (isReserved && (!needsRoom || this.closest(SLIDE))) return;
      const pixels = Math.min(MAX_HEIGHT, Math.max(MIN_HEIGHT, Math.ceil(height)));
      if (this.covered) {
        this.#grownHeight = pixels;
        this.#align();
        if (this.#isCramped) console.warn(`Leaseline: "${this.#label}" has no room to be live.`);
      } else {
        this.style[this.#image ? "minHeight" : "height"] = `${pixels}px`;
      }
    }

    #post(message) {
      // Target any origin: messages contain nothing private, and local files have no origin.
      this.#frame?.contentWindow?.postMessage({ leaseline: { v: 1, ...message } }, "*");
    }

    /** Applies the page's theme to the picture and the frame. */
    syncTheme() {
      const theme = this.theme;
      (this.#image ?? this.#picture).style.colorScheme = theme;
      this.#post({ type: "set", theme });
    }

    /** Handles a message; returns whether it came from this element's frame. */
    handle(event) {
      if (event.source !== this.#frame?.contentWindow) return false;
      const data = event.data?.leaseline;
      if (data?.v !== 1) return true;
      this.#unansweredPings = 0;
      if (data.type === "ready" || data.type === "pong") {
        clearInterval(this.#timer);
        const hadFocus = this.shadowRoot.activeElement === this.#fallback;
        this.#isReady = true;
        this.#syncLive();
        if (hadFocus) this.#frame.focus();
        this.#note.replaceChildren();
        this.syncTheme();
        this.#playIfSeen();
        // reveal.js sends this message to its frames, but cannot see a frame in a shadow root.
        if (this.closest(SLIDE)) event.source.postMessage("slide:start", "*");
      } else if (data.type === "key" && this.closest("[data-marpit-svg]")) {
        const key = String(data.key);
        this.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
      } else if (data.type === "failed" || data.type === "invalid") {
        this.#fail(String(data.message), { canRetry: data.type === "failed" });
      } else if (data.type === "resize" && Number.isFinite(data.height)) {
        // The frame may have had another width when it measured itself.
        const isCurrent = !this.covered || Math.abs(data.width - this.offsetWidth) <= 1;
        if (isCurrent) this.#resize(data.height);
      } else if (
        data.type === "change" &&
        typeof data.verdict === "string" &&
        Array.isArray(data.findings)
      ) {
        const findings = data.findings.filter((id) => typeof id === "string");
        const detail = { verdict: data.verdict, findings };
        if (typeof data.solved === "boolean") detail.solved = data.solved;
        this.dispatchEvent(
          new CustomEvent("leaseline-change", { bubbles: true, composed: true, detail }),
        );
      }
      return true;
    }
  }

  if (customElements.get(NAME)) return;
  const syncTheme = () => {
    for (const element of instances) element.syncTheme();
  };
  const watchTheme = () => {
    const changes = new MutationObserver(syncTheme);
    for (const element of [document.documentElement, document.body])
      changes.observe(element, { attributes: true });
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", syncTheme);
    // A page may fade to its new colors, or load its style sheet late.
    addEventListener(
      "transitionend",
      ({ propertyName }) => propertyName === "color" && syncTheme(),
    );
    document.addEventListener(
      "load",
      ({ target }) => target.localName === "link" && syncTheme(),
      true,
    );
    syncTheme();
  };
  // Tab is faster than a figure loads, so each press loads the next two ahead of the focus.
  addEventListener("keydown", ({ key }) => {
    if (key !== "Tab") return;
    const waiting = [...instances].filter((element) => !element.matches("[live], [loading=touch]"));
    for (const element of waiting.slice(0, 2)) element.load();
  });
  addEventListener("message", (event) => [...instances].some((element) => element.handle(event)));
  customElements.define(NAME, LeaseTimeline);

  /** The covering element of each image. */
  const covers = new Map();

  const shouldCover = (image) =>
    image.isConnected &&
    !image.isContentEditable &&
    // mdBook's label has a second, enlarged copy.
    (image.closest("label")?.querySelector("img") ?? image) === image &&
    !image.closest(`${NAME}, dialog, [role=dialog]`) &&
    isFigure(image);

  /** Returns an image, or the link or lightbox around it that holds nothing else. */
  const outermost = (node) => {
    const parent = node.parentElement;
    const isWrapper = parent?.matches("a, button, label, picture") && !parent.textContent.trim();
    return isWrapper ? outermost(parent) : node;
  };

  /** Covers each new figure, and follows those that the page has changed, moved or removed. */
  const syncFigures = () => {
    // Docusaurus expects its own markup until it has taken the page over.
    if (document.documentElement.dataset.hasHydrated === "false") return;
    for (const [image, element] of covers) {
      if (shouldCover(image) && element.parentNode === outermost(image).parentNode) continue;
      element.remove();
      covers.delete(image);
    }
    for (const element of instances) element.followImage();
    for (const image of [...document.images]) {
      if (covers.has(image)) continue;
      // The page may have copied a covered image.
      image.removeAttribute(COVERED);
      if (!shouldCover(image)) continue;
      const element = create(NAME, { covered: image });
      element.toggleAttribute("cover");
      covers.set(image, element);
      // Style sheets find a caption with `img + em`.
      outermost(image).before(element);
    }
  };

  const start = () => {
    const pageStyle = new CSSStyleSheet();
    pageStyle.replaceSync(`@media screen { [${COVERED}] { visibility: hidden !important } }`);
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, pageStyle];
    watchTheme();
    syncFigures();

    // Some sites change pages without reloading, and slide decks set `src` late. Waiting for a
    // frame prevents an endless loop with a page that removes what it does not know.
    let isDue = false;
    const syncSoon = () => {
      if (isDue) return;
      isDue = true;
      requestAnimationFrame(() => {
        isDue = false;
        syncFigures();
      });
    };
    const attributeFilter = [
      "src",
      "class",
      "style",
      "hidden",
      "open",
      "contenteditable",
      "data-has-hydrated",
    ];
    const isByPage = ({ type, target }) => type === "childList" || target.localName !== NAME;
    const changes = new MutationObserver((records) => records.some(isByPage) && syncSoon());
    changes.observe(document.documentElement, { subtree: true, childList: true, attributeFilter });
    for (const type of ["load", "error", "transitionend"])
      document.addEventListener(type, syncSoon, true);
    document.addEventListener("scroll", ({ target }) => target !== document && syncSoon(), true);
  };
  if (document.readyState === "loading") addEventListener("DOMContentLoaded", start);
  else start();
})();
