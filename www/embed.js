// <lease-timeline scenario="paused-holder" variant="fencing off"> embeds a timeline in any page; see
// docs/embedding.md. Its content (a link around a picture) is shown until the timeline runs, in
// print, and without scripts.
(() => {
  const NAME = "lease-timeline";
  const script = document.currentScript ?? document.querySelector('script[src*="embed.js"]');
  const BASE_URL = new URL(script?.dataset.page ?? ".", script?.src ?? location.href);
  const [MIN_HEIGHT, MAX_HEIGHT] = [120, 2000];
  const PING_INTERVAL_MS = 250;
  const MAX_PINGS = 40;
  const DARK = /^(dark|slate|coal|navy|ayu|quarto-dark)$/;
  const LIGHT = /^(light|default|rust|quarto-light)$/;
  const prefersDark = matchMedia("(prefers-color-scheme: dark)");
  const instances = new Set();

  /** Returns the host page's theme, falling back to the system preference. */
  const hostTheme = () => {
    for (const element of [document.documentElement, document.body]) {
      const data = element.dataset;
      const names = [data.theme, data.bsTheme, data.mdColorScheme, data.colorMode, ...element.classList];
      for (const name of names) {
        if (DARK.test(name)) return "dark";
        if (LIGHT.test(name)) return "light";
      }
    }
    return prefersDark.matches ? "dark" : "light";
  };

  const style = new CSSStyleSheet();
  style.replaceSync(`
    :host { display: block; position: relative }
    iframe { display: block; width: 100%; height: 420px; border: 0 }
    :host(:not([live])) iframe { position: absolute; inset: 0; visibility: hidden }
    :host([live]) slot { display: none }
    @media print {
      iframe.still { display: none }
      iframe.still + slot { display: contents !important }
    }`);

  class LeaseTimeline extends HTMLElement {
    static observedAttributes = ["scenario", "variant", "lesson", "step", "theme", "ui", "src", "edit", "view", "t"];

    #frame = null;
    #timer = 0;
    #observer = new IntersectionObserver(
      (entries) => entries.some((entry) => entry.isIntersecting) && this.load(),
      { rootMargin: "50% 0px" },
    );

    constructor() {
      super();
      const root = this.attachShadow({ mode: "open" });
      root.adoptedStyleSheets = [style];
      root.append(document.createElement("slot"));
      // Interaction triggers loading in every `loading` mode.
      for (const type of ["pointerenter", "pointerdown", "focusin"]) {
        this.addEventListener(type, () => this.load());
      }
    }

    connectedCallback() {
      instances.add(this);
      const loading = this.getAttribute("loading");
      if (loading === "eager") this.load();
      else if (loading !== "touch") this.#observer.observe(this);
    }

    disconnectedCallback() {
      instances.delete(this);
      this.#unload();
    }

    attributeChangedCallback(name, before, after) {
      if (before === after || !this.#frame) return;
      if (name === "theme") return this.syncTheme();
      this.#unload();
      this.load();
    }

    get theme() {
      const theme = this.getAttribute("theme");
      return theme === "light" || theme === "dark" ? theme : hostTheme();
    }

    /** The frame's URL. */
    get url() {
      const url = new URL(this.getAttribute("src") ?? "", BASE_URL);
      for (const name of ["scenario", "variant", "lesson", "step", "ui", "edit", "view", "t"]) {
        if (this.hasAttribute(name)) url.searchParams.set(name, this.getAttribute(name));
      }
      if (!url.searchParams.has("ui")) url.searchParams.set("ui", "min");
      url.searchParams.set("theme", this.theme);
      return url;
    }

    /** Loads the timeline. */
    load() {
      if (this.#frame || !this.isConnected) return;
      this.#observer.disconnect();
      const frame = document.createElement("iframe");
      frame.src = this.url;
      frame.title = this.getAttribute("label") ?? `Lease timeline ${this.getAttribute("scenario") ?? ""}`.trim();
      frame.allow = "clipboard-write";
      frame.classList.toggle("still", this.childElementCount > 0);
      // Messages are lost until the frame starts listening, so ping until it responds.
      frame.addEventListener("load", () => {
        let pingsLeft = MAX_PINGS;
        clearInterval(this.#timer);
        this.#timer = setInterval(() => {
          if (pingsLeft-- > 0) return this.#post({ type: "ping" });
          clearInterval(this.#timer);
          this.toggleAttribute("live", true); // timed out: show the frame anyway
        }, PING_INTERVAL_MS);
      });
      this.#frame = frame;
      this.shadowRoot.prepend(frame);
    }

    #unload() {
      clearInterval(this.#timer);
      this.#observer.disconnect();
      this.#frame?.remove();
      this.#frame = null;
      this.removeAttribute("live");
    }

    #post(message) {
      // Target any origin: messages contain nothing private, and local files have no origin.
      this.#frame?.contentWindow?.postMessage({ leaseline: { v: 1, ...message } }, "*");
    }

    /** Sends the theme to the frame. */
    syncTheme() {
      this.#post({ type: "set", theme: this.theme });
    }

    /** Handles a message; returns whether it came from this element's frame. */
    handle(event) {
      if (event.source !== this.#frame?.contentWindow) return false;
      const data = event.data?.leaseline;
      if (data?.v !== 1) return true;
      if (data.type === "ready" || data.type === "pong") {
        clearInterval(this.#timer);
        this.toggleAttribute("live", true);
        this.syncTheme();
        // reveal.js sends this message to its frames, but cannot see a frame in a shadow root.
        if (this.closest(".reveal .slides")) event.source.postMessage("slide:start", "*");
      } else if (data.type === "resize" && Number.isFinite(data.height)) {
        this.#frame.style.height = `${Math.min(MAX_HEIGHT, Math.max(MIN_HEIGHT, Math.ceil(data.height)))}px`;
      } else if (data.type === "change" && typeof data.verdict === "string" && Array.isArray(data.findings)) {
        const findings = data.findings.filter((id) => typeof id === "string");
        const detail = { verdict: data.verdict, findings };
        if (typeof data.solved === "boolean") detail.solved = data.solved;
        this.dispatchEvent(new CustomEvent("leaseline-change", { bubbles: true, composed: true, detail }));
      }
      return true;
    }
  }

  const syncTheme = () => instances.forEach((element) => element.syncTheme());
  const start = () => {
    const changes = new MutationObserver(syncTheme);
    for (const element of [document.documentElement, document.body]) changes.observe(element, { attributes: true });
    prefersDark.addEventListener("change", syncTheme);
    addEventListener("message", (event) => [...instances].some((element) => element.handle(event)));
    customElements.define(NAME, LeaseTimeline);
  };
  if (customElements.get(NAME)) return;
  if (document.body) start();
  else addEventListener("DOMContentLoaded", start);
})();
