// The list of keyboard shortcuts.
import { html } from "../libraries.js";
import { facts } from "./controls.js";
import { ask } from "./dialog.js";

const KEYS = [
  ["1 to 7", "Services, timeline, nodes, logs, revisions, resources, approvals"],
  ["s, d", "Stacks, deployments"],
  ["/", "Search"],
  ["j, k", "The next or the previous entry"],
  ["h, l", "The previous or the next tab of a service or a stack"],
  ["Esc", "Close the details"],
  ["n", "Back from the past to now"],
  ["t", "The dark or the light theme"],
];

export const showHelp = () =>
  ask("Keyboard shortcuts", facts(KEYS.map(([keys, what]) => [html`<kbd>${keys}</kbd>`, what])));
