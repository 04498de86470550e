// Controls a page's timers and animations, so that a test never races against them.

/**
 * Holds back timers of at least `minDelay` milliseconds until `releaseTimers`. Zero delays must
 * still run, because Yew renders with them.
 */
export function holdTimers(page, minDelay = 1) {
  return page.evaluate((minDelay) => {
    const { setTimeout, clearTimeout } = window;
    const held = new Map();
    let lastId = 0;
    window.setTimeout = (callback, delay = 0, ...args) => {
      if (delay < minDelay) return setTimeout(callback, delay, ...args);
      held.set(--lastId, callback);
      return lastId;
    };
    window.clearTimeout = (id) => held.delete(id) || clearTimeout(id);
    window.fireTimers = () => {
      const callbacks = [...held.values()];
      held.clear();
      for (const callback of callbacks) callback();
    };
    window.releaseTimers = () => {
      window.setTimeout = setTimeout;
      window.fireTimers();
    };
  }, minDelay);
}

/** Fires the held timers, and goes on holding new ones. */
export const fireTimers = (page) => page.evaluate(() => window.fireTimers());

/** Fires the held timers, and lets new ones run normally. */
export const releaseTimers = (page) => page.evaluate(() => window.releaseTimers());

/** Stops the clock of animation frames, so that an animation barely moves however slow the test is. */
export function stopFrameClock(page) {
  return page.evaluate(() => {
    const request = requestAnimationFrame;
    window.requestAnimationFrame = (callback) => request(() => callback(0));
  });
}
