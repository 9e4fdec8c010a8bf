// Where a line of Python wraps, let its rest start to the right of its statement.

addEventListener("DOMContentLoaded", () => {
  for (const block of document.querySelectorAll(".highlight-python pre")) {
    // Pygments closes its elements at the end of each line.
    block.innerHTML = block.innerHTML.replace(/.*\n/g, '<span class="code-line">$&</span>');
    for (const line of block.querySelectorAll(".code-line")) {
      line.style.setProperty("--hang", `${line.textContent.search(/[^ ]/) + 2}ch`);
    }
  }
});
