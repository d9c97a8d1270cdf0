// The slider that takes all views to a point in time. Each of its steps is one event.
/** @import { TimelinePage } from "../types.js" */
import { address, linkWith, replace } from "../core/address.js";
import { clock, count } from "../core/format.js";
import { isTroubled, now, state, swarm } from "../core/state.js";
import { html, live } from "../libraries.js";
import { valueOf } from "./controls.js";

/** @param {TimelinePage["oldest"]} oldest */
export function slider(oldest) {
  const last = state.live.index;
  const { services } = swarm();
  const troubled = services.filter(isTroubled).length;
  const chosen = state.past ? clock(now()) : "now";
  /** @param {Event} event */
  const drag = (event) => replace(linkWith({ at: +valueOf(event) < last ? valueOf(event) : null }));
  return html`<div id="slider">
    <div class="line">
      <label for="point" class="grow">Point in time: <b>${chosen}</b></label>
      <span class="dim wide">${count(services.length, "service")}, ${troubled} in trouble</span>
    </div>
    <input
      id="point"
      class="whole"
      type="range"
      aria-valuetext=${chosen}
      min=${oldest.index}
      max=${last}
      .value=${live(address.parameters.at ?? `${last}`)}
      @input=${drag}
    />
    <div class="line dim">
      <span class="grow">${clock(oldest.time)}</span><span>${clock(Date.now() + state.skew)}</span>
    </div>
  </div>`;
}
