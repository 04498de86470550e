/**
 * Registers `<lease-timeline>`. Rejects if the element's script cannot be loaded. Does nothing
 * during server-side rendering.
 *
 * @param site The URL at which this package's `site/` directory is served. The default works
 *   only if this module is served from the package without bundling.
 */
export function define(site?: string | URL): Promise<void>;

/** The HTML attributes of `<lease-timeline>`. */
export interface LeaseTimelineAttributes {
  /** The name of a gallery scenario, such as `paused-holder`. */
  scenario?: string;
  /** The name of one of the scenario's variants. */
  variant?: string;
  /** The name of a built-in lesson, such as `two-holders`. */
  lesson?: string;
  /** The lesson's initial step, counted from 1. */
  step?: number | `${number}`;
  /** A link to your own scenario or exercise, or only its fragment (`#1.…`). */
  src?: string;
  /** How much of the page to show. The default is `min`. */
  ui?: "full" | "min" | "none";
  /** The default, `auto`, follows the host page. */
  theme?: "auto" | "light" | "dark";
  /** The initial view of the timeline. */
  view?: "detailed" | "simple";
  /** `1` adds the strip that shows the outcome for every position of a handle. */
  strip?: "1";
  /** `1` starts with the code panel open. */
  code?: "1";
  /** `0` makes the scenario read-only. */
  edit?: "0";
  /** `0` keeps students in the lesson. */
  workbench?: "0";
  /** The height to reserve, in pixels. */
  height?: number | `${number}`;
  /** Plays the run when the reader scrolls to it. Any value turns it on. */
  autoplay?: "";
  /** The initial playhead position, such as `15.4s`. */
  t?: string;
  /** The timeline's name for screen readers. */
  label?: string;
  /** When to load: near the viewport (the default), at once, or when the reader points at it. */
  loading?: "lazy" | "eager" | "touch";
}

/** The `<lease-timeline>` element. Configure it with `setAttribute`. */
export interface LeaseTimelineElement extends HTMLElement {
  /** The theme in effect. */
  readonly theme: "light" | "dark";
  /** The URL of the element's frame. */
  readonly url: URL;
  /** Loads the timeline now, regardless of the `loading` attribute. */
  load(): void;
}

/** The `detail` of a `leaseline-change` event. */
export interface LeaselineChange {
  /** The outcome of the current run. */
  verdict: "harmless" | "harmful";
  /** The ids of the run's findings. */
  findings: string[];
  /** Whether the task is solved. Absent if the timeline shows no task. */
  solved?: boolean;
}

declare global {
  interface HTMLElementTagNameMap {
    "lease-timeline": LeaseTimelineElement;
  }
  interface GlobalEventHandlersEventMap {
    "leaseline-change": CustomEvent<LeaselineChange>;
  }
}
