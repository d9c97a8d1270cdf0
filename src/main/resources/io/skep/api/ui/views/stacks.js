// The stacks, the worst first.
/** @import { Service, Verdict } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkWith, replace } from "../core/address.js";
import { count } from "../core/format.js";
import { stackHealth, worstFirst } from "../core/overview.js";
import { isTroubled, swarm } from "../core/state.js";
import { html, keyed } from "../libraries.js";
import { sign } from "../parts/controls.js";
import { list, step } from "../parts/list.js";
import { details } from "./stack.js";

/** @typedef {{ name: string, health: Verdict, services: Service[] }} Stack */

/** @param {Stack} stack */
const isChosen = ({ name }) => name === address.parameters.stack;

/** @returns {Rows<Stack>} */
const rows = () => ({
  id: "stacks",
  items: [...Map.groupBy(swarm().services, (each) => each.stack ?? "")]
    .filter(([name]) => name)
    .map(([name, services]) => ({ name, services, health: stackHealth(name, services) }))
    .sort(worstFirst),
  height: () => 54,
  key: (each) => each.name,
  row,
});

/** @param {number} by */
export const move = (by) => replace(linkWith({ stack: step(rows(), isChosen, by)?.name }));

export function view() {
  const chosen = address.parameters.stack;
  return html`<section>${list(rows(), "No stacks. Try: skep deploy")}</section>
    ${chosen && keyed(chosen, details(chosen))}`;
}

/** @param {Stack} stack */
function row(stack) {
  const { name, health, services } = stack;
  return html`<a
    class="row signed"
    href=${linkWith({ stack: name })}
    data-stack=${name}
    aria-current=${isChosen(stack)}
  >
    ${sign(health)}
    <div class="line">
      <b class="grow">${name}</b><span class="dim">${count(services.length, "service")}</span>
    </div>
    <div class=${isTroubled(stack) ? health.state : "dim"}>${health.reason}</div>
  </a>`;
}
