// The light and the dark theme. Until the user chooses, that of the system counts.

export function applyTheme() {
  document.documentElement.style.colorScheme = localStorage.theme ?? "";
}

export function switchTheme() {
  const dark = localStorage.theme
    ? localStorage.theme === "dark"
    : matchMedia("(prefers-color-scheme: dark)").matches;
  localStorage.theme = dark ? "light" : "dark";
  applyTheme();
}
