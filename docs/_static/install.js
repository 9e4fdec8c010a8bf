// A site that was built without its address completes the command that installs its wheel.

for (const command of document.querySelectorAll(".install pre")) {
  command.textContent = command.textContent.replace(/ \.\/\S+\.whl/, () => ` ${document.querySelector("a.wheel").href}`);
}
