// The details of one event: the chain of its causes.
import { deploymentLink, linkTo, linkWith } from "../core/address.js";
import { eventAt } from "../core/events.js";
import { clock } from "../core/format.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { html } from "../libraries.js";
import { heading, pending } from "../parts/controls.js";

const LONGEST_CHAIN = 20;

const causes = resource(async (first) => {
  const chain = [];
  for (let index = Number(first); index && chain.length < LONGEST_CHAIN;) {
    const event = await eventAt(index);
    if (!event) break;
    chain.push(event);
    index = Number(/^event:(\d+)/.exec(event.cause)?.[1]);
  }
  return chain;
});

/** @param {string} index */
export function details(index) {
  const chain = causes(index);
  const then = linkTo("services", "", { at: index });
  const deployment = chain.value?.find((each) => each.kind === "deployment")?.id;
  return html`<aside>
    ${heading(`Event ${index}`, linkWith({ event: null }))} ${pending(chain)}
    ${chain.value?.map(
      ({ told, time, approver }, at) =>
        html`<h3>
            ${at ? "because" : ""} ${clock(time)},
            ${told.by}${approver && `, approved by ${approver}`}
          </h3>
          <p><b>${told.subject}</b> ${told.what}</p>`,
    )}
    <p class="dim">
      ${chain.value && (chain.value.at(-1)?.cause ?? "There is no such event, or you may not see it.")}
    </p>
    <div class="bar">
      ${may("read", "history") ? html`<a class="button" href=${then}>Show this point in time</a>` : ""}
      ${deployment && html`<a class="button" href=${deploymentLink(deployment)}>Deployment</a>`}
    </div>
  </aside>`;
}
