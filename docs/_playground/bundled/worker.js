// The worker's side of static/python.js: start Pyodide from bytes, then answer calls in order.

import { loadPyodide } from "pyodide";
// @ts-expect-error: Emscripten's output has no types
import createPyodideModule from "pyodide/pyodide.asm.mjs";
import lockFile from "pyodide/pyodide-lock.json";

const INDEX_URL = "https://pyodide.invalid/";
const STDLIB = `/lib/python${lockFile.info.python.split(".", 2).join(".")}`;
const EMPTY_ZIP = new Uint8Array([0x50, 0x4b, 5, 6, ...Array(18).fill(0)]);

/** Write the files of an archive of pack_library.py: a line of JSON with sizes, then the contents.
 * Python's own unpacking would take several times as long.
 * @param {any} fs Emscripten's file system @param {Uint8Array} archive */
function unpack(fs, archive) {
  let at = archive.indexOf(0x0a) + 1;
  for (const [path, size] of JSON.parse(new TextDecoder().decode(archive.subarray(0, at)))) {
    fs.mkdirTree(path.slice(0, path.lastIndexOf("/")));
    fs.writeFile(path, archive.subarray(at, (at += size)), { canOwn: true });
  }
}

/** @param {Record<string, ArrayBuffer>} files @param {MessagePort} port */
export async function serve(files, port) {
  // Pyodide fetches its binary and its standard library, which here is part of our archive.
  const headers = { "Content-Type": "application/wasm" };
  self.fetch = async (url) =>
    new Response(String(url).endsWith(".wasm") ? files.wasm : EMPTY_ZIP, { headers });
  const pyodide = await loadPyodide({
    indexURL: INDEX_URL,
    packageBaseUrl: INDEX_URL,
    createPyodideModule,
    lockFileContents: /** @type {any} */ ({ info: lockFile.info, packages: {} }),
    env: { PYTHONPATH: STDLIB, PYTHONHASHSEED: "0", PYTHONDONTWRITEBYTECODE: "1" },
    fsInit: async (fs) => unpack(fs, new Uint8Array(files.library)),
  });
  Reflect.deleteProperty(self, "fetch"); // the real one is left, which the policy blocks
  const dispatch = pyodide.pyimport("page_calls.dispatch");
  port.onmessage = ({ data: { id, name, keywords, reports } }) => {
    const report = (/** @type {string} */ report) => port.postMessage({ id, report });
    try {
      port.postMessage({ id, result: dispatch(name, keywords, reports ? report : undefined) });
    } catch (error) {
      const isPython = error instanceof pyodide.ffi.PythonError;
      port.postMessage(isPython ? { id, error: error.message } : { fatal: String(error) });
    }
  };
}
