/** A run of programs on lanes, beside the code at which one of them waits. See course/pictures/lanes/programs.py. */

import { unpackChunk } from "../../../../view/static/common/chunks.js";
import { fill, markup } from "../../../../view/static/common/dom.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { pointerIn } from "../../../../view/static/frame/zoom.js";
import { StoryPlayer } from "../player.js";
import { Drawing } from "./drawing.js";
import { Layout } from "./layout.js";

/** @import { ProgramStep, Programs } from "./types.d.ts" */

const WIDE = 760;
const LANES_SHARE = 0.46; // of the width, as in programs.css
const HEIGHT = 280; // leaves room for a verdict above the picture

/** @extends {StoryPlayer<ProgramStep>} */
class ProgramsPicture extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {Programs} run
   */
  constructor(container, run) {
    super(container, run.steps, { label: run.title, kind: "pic-programs", hasArrowKeys: true });
    this.run = run;
    this.place = run.steps[run.start];
  }

  /** @override */
  paint() {
    const { run, frame, place } = this;
    const { width } = frame.room;
    const isWide = width >= WIDE;
    const span = Math.min(run.span, run.axis.end - run.axis.begin) * Math.min(1, isWide ? 1 : width / 440);
    const begin = Math.max(run.axis.begin, Math.min(place.at - span * 0.6, run.axis.end - span));
    const ticks = run.axis.ticks.filter(([time]) => begin <= time && time <= begin + span);
    const axis = { begin, end: begin + span, ticks };
    const layout = new Layout({ axis, lanes: run.lanes }, {
      width: width * (isWide ? LANES_SHARE : 1),
      height: HEIGHT,
    });
    const parts = run.parts.filter((part) => {
      return part.begin <= axis.end && begin <= (part.end ?? (part.kind === "Mark" ? part.begin : Infinity));
    });
    const choose = (/** @type {MouseEvent} */ event) => {
      const { x } = pointerIn(/** @type {Element} */ (event.currentTarget), event);
      const distance = (/** @type {ProgramStep} */ step) => Math.abs(layout.x(step.at) - x);
      this.goTo(run.steps.toSorted((a, b) => distance(a) - distance(b))[0]);
    };
    fill(frame.picture)`
      <div class="pic-beside" data-wide=${isWide}>
        <svg class="rl-art" height=${layout.height} role="img" aria-label=${place.caption} click=${choose}>
          <g>${new Drawing({ at: place.at, handle: "", parts }, layout).part("")}</g>
        </svg>
        ${this.#panePart(place)}
      </div>`;
    const tag = `${run.title} · step ${this.position + 1} of ${run.steps.length}`;
    this.showMove({ tag, words: "*Step through the run,* or click a moment in it.", main: this.mainButton() });
    this.showBack();
    frame.caption.show({ headline: place.caption });
    requestAnimationFrame(() => this.#scrollToTheLine());
  }

  /** @param {ProgramStep} step */
  #panePart({ lane, turn }) {
    const ran = new Map(turn.ran);
    const rows = this.run.listings[turn.listing].map(([number, text]) =>
      markup`
        <div class="pic-line" data-ran=${ran.has(number)} aria-current=${number === turn.waits_at && "step"}>
          <span>${number === turn.waits_at ? "▶" : number}</span>
          <code style=${`--indent: ${text.length - text.trimStart().length}ch`}>${text.trimStart()}</code>
          <i>${ran.get(number)}</i>
        </div>`
    );
    const state = turn.request ? `waits${turn.waits_at ? ` at line ${turn.waits_at}` : ""}` : "has ended";
    return markup`
      <section class="pic-code" aria-label="The code of this step">
        <p><b>${lane} ${state}</b> <code>${turn.variables.join("; ")}</code></p>
        <div tabindex="0" role="group" aria-label="Lines" translate="no">
          ${rows.length ? rows : markup`<p>There are no lines of yours to show in this step.</p>`}
        </div>
        <p>${turn.request ? markup`<b>It yields</b> <code>${turn.request}</code>` : "It sends nothing more."}</p>
      </section>`;
  }

  #scrollToTheLine() {
    /** @type {HTMLElement | null} */
    const row = this.frame.picture.querySelector("[aria-current]");
    const lines = row?.parentElement;
    if (row && lines) lines.scrollTop = row.offsetTop + row.offsetHeight + 34 - lines.clientHeight;
  }
}

/** @param {{model: Model, el: HTMLElement}} context */
async function render({ model, el }) {
  const data = model.get("data");
  const [run] = await unpackChunk(data.run);
  const frame = new ProgramsPicture(el, { ...data, ...run }).frame;
  frame.measure();
  return () => frame.close();
}

export default { initialize, render };
