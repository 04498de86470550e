// Renders the touch icon in www/ with Chromium. The PNG is checked in so that the build does not
// need a browser.
//
//   node scripts/images.mjs
import { readFileSync } from "node:fs";
import { launch } from "../e2e/support/browser.mjs";

const ICON = { width: 192, height: 192 };
const data = (file) => `data:image/svg+xml;base64,${readFileSync(file).toString("base64")}`;

const browser = await launch();
try {
  const page = await browser.newPage({ colorScheme: "light" });
  await page.setViewportSize(ICON);
  // Pad the logo, because some platforms crop icons to a circle.
  await page.setContent(`<style>body { margin: 0; background: #fff; display: grid; place-items: center; height: 100vh }
    img { width: 64% }</style><img alt="" src="${data("www/icon.svg")}">`);
  await page.waitForFunction(() => document.images[0].complete);
  await page.screenshot({ path: "www/icon-192.png" });
} finally {
  await browser.close();
}
