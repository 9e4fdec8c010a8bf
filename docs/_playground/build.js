// node build.js PACKAGES OUTPUT: build the playground's runtime and editor into the folder OUTPUT.
// PACKAGES holds the Python packages to ship. docs/_ext/playground_runtime.py runs this.

import { existsSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { loadPyodide, version } from "pyodide";

const [packages, output] = process.argv.slice(2), here = import.meta.dirname;
const bundledPackages = new Set();

// Node would quote the line that failed, and Pyodide's is a megabyte long.
process.on("uncaughtException", (error) => {
  console.error(error.message);
  process.exit(1);
});

async function bundle(name) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: here,
    entryPoints: [`bundled/${name}`],
    external: ["node:*", "ws"],
    bundle: true, format: "esm", metafile: true, minify: true, write: false, logLevel: "error",
  });
  for (const input of Object.keys(metafile.inputs)) {
    bundledPackages.add(input.match(/.*node_modules\/((@[^/]+\/)?[^/]+)/)?.[1]);
  }
  return outputFiles[0].contents;
}

async function packLibrary() {
  const env = { PYTHONDONTWRITEBYTECODE: "1", PYTHONNODEBUGRANGES: "1" }; // columns compress badly
  const fsInit = async (fs, { sitePackages }) => {
    for (const name of readdirSync(packages, { recursive: true }).sort()) {
      const from = join(packages, name), to = `${sitePackages}/${name.replaceAll("\\", "/")}`;
      if (statSync(from).isDirectory()) fs.mkdirTree(to);
      else fs.writeFile(to, readFileSync(from));
    }
  };
  const pyodide = await loadPyodide({ env, fsInit });
  pyodide.runPython(readFileSync(join(here, "pack_library.py"), "utf8"));
  pyodide.runPython("pack_library('/tmp/library')");
  return pyodide.FS.readFile("/tmp/library");
}

function listLicences() {
  const pyodide = `Pyodide ${version}: Mozilla Public License 2.0, source at https://github.com/pyodide/pyodide.
It contains CPython: Python Software Foundation License, https://docs.python.org/3/license.html.\n`;
  const texts = [...bundledPackages].filter(Boolean).sort()
    .map((name) => [name, join(here, "node_modules", name, "LICENSE")])
    .filter(([, file]) => existsSync(file))
    .map(([name, file]) => `${name}\n\n${readFileSync(file, "utf8")}`);
  return [pyodide, ...texts].join("\n----\n\n");
}

const runtime = {
  worker: await bundle("worker.js"),
  wasm: readFileSync(join(here, "node_modules/pyodide/pyodide.asm.wasm")),
  library: await packLibrary(),
};
const sizes = {};
for (const [name, bytes] of Object.entries(runtime)) {
  const compressed = gzipSync(bytes);
  writeFileSync(join(output, `${name}.bin`), compressed); // a host might decode a .gz on the way
  sizes[name] = compressed.length;
}
writeFileSync(join(output, "runtime.json"), JSON.stringify(sizes));
writeFileSync(join(output, "editor.js"), await bundle("editor.js"));
writeFileSync(join(output, "LICENSES.txt"), listLicences());
