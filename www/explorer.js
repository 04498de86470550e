// Runs the searches (crates/worker) in a second instance of the page's WebAssembly module: in a web
// worker, or on the main thread where no worker can start. Either way, the instance has its own
// memory, so a crash leaves the page intact. This file is also the worker's script.
(() => {
  /** The time to work before yielding to newer requests. */
  const SLICE_MS = 8;

  /**
   * Instantiates the compiled `module`, and returns a function that accepts a request. `bindings` is
   * the URL of wasm-bindgen's script. `respond` receives each response, or null after a crash.
   */
  async function startSearches({ bindings, module }, respond) {
    const { default: init, Searches } = await import(bindings);
    await init({ module_or_path: module });
    const searches = Searches.start();
    // Unlike a timer, a message has no minimum delay.
    const alarm = new MessageChannel();
    const requests = [];
    let isScheduled = false;

    const schedule = () => {
      if (!isScheduled) alarm.port1.postMessage(null);
      isScheduled = true;
    };
    alarm.port2.onmessage = () => {
      isScheduled = false;
      const deadline = performance.now() + SLICE_MS;
      try {
        for (const request of requests.splice(0)) searches.handle(request);
        while (searches.isBusy() && performance.now() < deadline) {
          for (const response of searches.step()) respond(response);
        }
        if (searches.isBusy()) schedule();
      } catch (error) {
        console.error(error);
        alarm.port2.close();
        respond(null);
      }
    };
    return (request) => {
      requests.push(request);
      schedule();
    };
  }

  if (!globalThis.document) {
    // The page sends the program, and waits for a response before it sends requests.
    self.onmessage = ({ data: program }) =>
      startSearches(program, (response) => postMessage(response)).then((send) => {
        self.onmessage = ({ data }) => send(data);
        postMessage("ready");
      }, reportError);
    self.onmessageerror = () => reportError(new Error("the module did not reach the worker"));
    return;
  }

  // In a single HTML file, this script is inline.
  const { src, text } = document.currentScript;
  const scriptUrl = src || URL.createObjectURL(new Blob([text], { type: "text/javascript" }));

  function startInWorker(program, respond) {
    return new Promise((resolve, reject) => {
      const worker = new Worker(scriptUrl);
      const forward = (response) => {
        if (response === null) worker.terminate();
        respond(response);
      };
      worker.onerror = (event) => {
        event.preventDefault();
        worker.terminate();
        reject(event);
      };
      worker.onmessage = () => {
        worker.onerror = () => forward(null);
        worker.onmessage = ({ data }) => forward(data);
        resolve((request) => worker.postMessage(request));
      };
      worker.postMessage(program);
    });
  }

  const bindingsUrl = () => new URL(window.leaselineBindings, document.baseURI).href;
  // The bindings hold one instance. Under another URL, the browser evaluates them anew.
  const instanceUrl = (number) => `${bindingsUrl()}#${number}`;
  let instanceCount = 0;

  function startOnMainThread(module, respond) {
    return startSearches({ bindings: instanceUrl(++instanceCount), module }, respond);
  }

  // An upgrade of the site removes the scripts that a worker would load. With the bindings imported
  // in advance, a tab that stays open can still search. A failure is reported when a search starts.
  window.addEventListener("load", () => {
    if (window.leaselineBindings) import(instanceUrl(1)).catch(() => {});
  });

  /**
   * Starts the searches, and returns a function that sends a request. `onResponse` receives each
   * response, or null if the searches crash or fail to start.
   */
  window.leaselineExplorer = (onResponse, module) => {
    const started = startInWorker({ bindings: bindingsUrl(), module }, onResponse)
      .catch(() => startOnMainThread(module, onResponse))
      .catch((error) => {
        console.error(error);
        onResponse(null);
      });
    return (request) => void started.then((send) => send?.(request));
  };
})();
