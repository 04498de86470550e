// Starts the schedule search (crates/worker) in a web worker, falling back to the main thread.
// Returns a function that sends a request. `onResponse` receives each response, or null if the
// search crashes or fails to load.
window.leaselineExplorer = (onResponse) => {
  const scriptUrl = () =>
    new URL(document.querySelector("meta[name=explorer]").content, document.baseURI).href;
  // A single HTML file starts the search from its archive (standalone.js).
  const explorer = window.leaselineFile?.explorer ?? {
    spawn: () => new Worker(scriptUrl(), { type: "module" }),
    runHere: () => import(scriptUrl()),
  };
  const queue = [];
  let send = (request) => queue.push(request);
  const connect = (port) => {
    port.onmessage = ({ data }) => onResponse(data);
    send = (request) => port.postMessage(request);
    queue.forEach(send);
  };
  const runOnMainThread = () => {
    // A module runs only once, so it cannot restart after a crash on the main thread.
    if (window.leaselinePort) return setTimeout(onResponse, 0, null);
    const { port1: pagePort, port2: workerPort } = new MessageChannel();
    window.leaselinePort = workerPort;
    connect(pagePort);
    explorer.runHere().catch(() => {
      delete window.leaselinePort;
      onResponse(null);
    });
  };
  try {
    const worker = explorer.spawn();
    worker.onerror = (event) => {
      event.preventDefault();
      runOnMainThread();
    };
    // The first message signals that the worker is ready.
    worker.onmessage = () => {
      worker.onerror = () => {
        worker.terminate();
        onResponse(null);
      };
      connect(worker);
    };
  } catch {
    runOnMainThread(); // `new Worker` throws in a sandboxed frame
  }
  return (request) => send(request);
};
