// Starts the program that tries other schedules (crates/worker): in a worker, or in the page's own
// thread where the browser allows none. Returns the function that asks it something. `onanswer` gets each
// answer, and null when the program has crashed or cannot be loaded.
window.leaselineExplorer = (onanswer) => {
  const program = new URL(document.querySelector("meta[name=explorer]").content, document.baseURI).href;
  const early = [];
  let ask = (question) => early.push(question);
  const talk = (port) => {
    port.onmessage = ({ data }) => onanswer(data);
    ask = (question) => port.postMessage(question);
    early.forEach(ask);
  };
  const here = () => {
    // It crashed here before, and a module runs only once.
    if (window.leaselinePort) return setTimeout(onanswer, 0, null);
    const { port1: near, port2: far } = new MessageChannel();
    window.leaselinePort = far;
    talk(near);
    import(program).catch(() => {
      delete window.leaselinePort;
      onanswer(null);
    });
  };
  try {
    const worker = new Worker(program, { type: "module" });
    worker.onerror = (event) => {
      event.preventDefault();
      here();
    };
    // Its first message says that it listens.
    worker.onmessage = () => {
      worker.onerror = () => {
        worker.terminate();
        onanswer(null);
      };
      talk(worker);
    };
  } catch {
    here(); // a sandboxed frame
  }
  return (question) => ask(question);
};
