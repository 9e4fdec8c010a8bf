// Run the ballotproof package under Pyodide, in a worker that cannot reach the page.
//
// The worker belongs to a sandboxed frame. It therefore has an opaque origin, without the site's
// cookies or storage, and inherits a content security policy that forbids all network requests.
// The page downloads the runtime and hands it over as bytes. Replies come from code that a reader
// may have been sent in a link: show them as text, never as HTML.

const POLICY = "default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval' blob: data:; worker-src data:";

// Chromium starts no module worker from a blob in an opaque origin, so a data URL imports the blob.
const WORKER = `onmessage = ({ data, ports: [port] }) =>
  import(URL.createObjectURL(new Blob([data.worker], { type: "text/javascript" })))
    .then((worker) => worker.serve(data, port))
    .catch((error) => port.postMessage({ fatal: String(error.message ?? error) }));`;

const FRAME = `<meta http-equiv="Content-Security-Policy" content="${POLICY}"><script>
  onmessage = ({ source, data, ports }) => {
    if (source !== parent) return;
    self.worker = new Worker("data:text/javascript,${encodeURIComponent(WORKER)}", { type: "module" });
    self.worker.onerror = () => ports[0].postMessage({ fatal: "the worker did not start" });
    self.worker.postMessage(data, [...ports]);
  };
</script>`;

/** The error of a call that `Python.stop` has ended. */
export class Stopped extends Error {}

/** @typedef {(fraction: number) => void} OnLoading */
/** @typedef {{resolve(value: any): void, reject(error: Error): void, onReport?(value: any): void}} Call */

/** @type {Promise<Record<string, ArrayBuffer>> | undefined} shared by all workers of a page */
let runtime;
/** @type {Set<OnLoading>} */
const listeners = new Set();

/** @param {string} name */
async function fetchFile(name) {
  const response = await fetch(new URL(name, import.meta.url));
  if (!response.ok || !response.body) throw new Error(`${name}: HTTP status ${response.status}`);
  return response;
}

/** Download the files of the runtime. The build compresses them, since not every host does. */
async function downloadRuntime() {
  /** @type {Record<string, number>} */
  const sizes = await (await fetchFile("runtime.json")).json();
  const total = Object.values(sizes).reduce((a, b) => a + b);
  let received = 0;
  const download = async (/** @type {string} */ name) => {
    const counter = new TransformStream({
      transform(chunk, stream) {
        received += chunk.length;
        for (const listener of listeners) listener(Math.min(1, received / total));
        stream.enqueue(chunk);
      },
    });
    const { body } = await fetchFile(`${name}.bin`);
    const bytes = body?.pipeThrough(counter).pipeThrough(new DecompressionStream("gzip"));
    return [name, await new Response(bytes).arrayBuffer()];
  };
  return Object.fromEntries(await Promise.all(Object.keys(sizes).map(download)));
}

/** One Python interpreter. It starts at the first call, and keeps its modules until `stop`. */
export class Python {
  /** @type {{frame: HTMLIFrameElement, port: MessagePort} | undefined} */
  #worker;
  /** @type {Map<number, Call>} */
  #calls = new Map();
  #lastId = 0;

  /** @param {OnLoading} [onLoading] is told which fraction of the runtime has been downloaded */
  constructor(onLoading) {
    if (onLoading) listeners.add(onLoading);
  }

  /** Call a Python function with keyword arguments. Arguments and result are JSON values.
   * With `onReport`, the function also gets an argument `report`, to call with intermediate results.
   * @param {string} name `module.function`
   * @param {Record<string, unknown>} [keywords]
   * @param {(value: any) => void} [onReport]
   * @returns {Promise<any>} */
  call(name, keywords = {}, onReport = undefined) {
    const { port } = (this.#worker ??= this.#start()), id = ++this.#lastId;
    port.postMessage({ id, name, keywords: JSON.stringify(keywords), reports: !!onReport });
    return new Promise((resolve, reject) => this.#calls.set(id, { resolve, reject, onReport }));
  }

  /** End the worker, even in a loop, and reject the pending calls. The next call starts another.
   * @param {Error} reason */
  stop(reason = new Stopped()) {
    this.#worker?.port.close();
    this.#worker?.frame.remove();
    this.#worker = undefined;
    for (const call of this.#calls.values()) call.reject(reason);
    this.#calls.clear();
  }

  #start() {
    const frame = document.createElement("iframe"), { port1, port2 } = new MessageChannel();
    frame.sandbox.add("allow-scripts");
    frame.hidden = true;
    frame.srcdoc = FRAME;
    const loaded = new Promise((resolve) => frame.addEventListener("load", resolve));
    document.body.append(frame);
    port1.onmessage = ({ data }) => this.#receive(data);
    Promise.all([(runtime ??= downloadRuntime()), loaded]).then(
      ([files]) => frame.contentWindow?.postMessage(files, "*", [port2]),
      (error) => {
        runtime = undefined; // the next call tries again
        if (this.#worker?.frame === frame) this.stop(error);
      },
    );
    return { frame, port: port1 };
  }

  /** @param {{id: number, fatal?: string, error?: string, report?: string, result?: string}} reply */
  #receive({ id, fatal, error, report, result }) {
    if (fatal !== undefined) return this.stop(new Error(fatal));
    const call = this.#calls.get(id);
    if (report !== undefined) return call?.onReport?.(JSON.parse(report));
    if (result !== undefined) call?.resolve(JSON.parse(result));
    else call?.reject(new Error(error));
    this.#calls.delete(id);
  }
}
