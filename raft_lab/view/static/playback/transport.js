import { clockText, fill, followWidth, make, markup, selectPart } from "../common/dom.js";
import { Compare } from "./compare.js";
import { iconPart } from "../common/icons.js";
import { Jumps } from "./jumps.js";
import { Scrubber } from "./scrubber.js";
import { Branches, branchName } from "./branches.js";

/** The controls for moving along the run: buttons, speed, branches and the scrubber. "More" opens jumps and the tree of branches. */

const SPEEDS = [0.25, 0.5, 1, 2, 4, 8];
const ABOUT_MORE = "Jump to a moment, run until something happens, or compare branches.";

export class Transport {
  #isOpen = false; // Are the jumps and the branches open?
  /** What each key does. Most have a button, too. @type {Record<string, () => void>} */
  keys = {
    Home: () => this.session.visit(this.session.tape.branch[0]),
    ArrowLeft: () => this.session.visit(this.session.step.parent),
    " ": () => this.#toggle(),
    ArrowRight: () => this.session.forward(),
    End: () => this.session.visit(this.session.tape.branch.at(-1) ?? 0),
    ".": () => this.hurry() || this.session.stepOnce(),
    n: () => {
      this.hurry();
      this.session.nextEvent();
    },
    "[": () => this.jumps.jump(-1),
    "]": () => this.jumps.jump(1),
  };
  element = make("section", { class: "rl-transport", "aria-label": "Playback" });

  /** @param {Session} session @param {Parts} parts @param {() => boolean} hurry shows the rest of a step at once; false if it was complete */
  constructor(session, parts, hurry) {
    this.session = session;
    this.parts = parts;
    this.hurry = hurry;
    this.scrubber = new Scrubber(session, parts);
    this.jumps = new Jumps(session);
    this.branches = new Branches(session);
    this.compare = new Compare();
    this.close = followWidth(this.element, (width) => {
      this.scrubber.width = this.branches.width = width;
      this.update();
    });
  }

  #toggle() {
    const { live, playing } = this.session;
    if (live) this.session.request({ do: "live", paused: !live.paused });
    else if (playing) this.session.pause();
    else {
      if (this.#isAtTheEnd) this.session.go(this.session.tape.branch[0]);
      this.session.play();
    }
  }

  /** Is this the last step that there can be? Without a kernel, the run cannot continue, and Play starts it again. */
  get #isAtTheEnd() {
    return this.session.dead !== "" && this.session.atTip;
  }

  /** Find the nearest fork: the one after this step or, if there is none, the last one before it. @returns {number[]} its branches */
  #fork() {
    const { tape, cursor } = this.session;
    const ahead = tape.children(cursor);
    const last = tape.path(cursor).findLast((id) => tape.siblings(id).length > 1);
    return ahead.length > 1 ? ahead : last === undefined ? [] : tape.siblings(last);
  }

  update() {
    const { session, parts } = this;
    const { tape, cursor, frame, live } = session;
    const state = live ? ` · live${live.paused ? ", paused" : ""}` : "";
    const recorded = tape.after(cursor); // the button "Step" goes there, whatever is due
    const next = (recorded >= 0 && tape.step(recorded).chosen) || frame.next;
    const hasTimeline = parts.has("timeline");
    const isOpen = parts.open && this.#isOpen;
    const open = () => {
      this.#isOpen = !this.#isOpen;
      this.update();
    };
    const more = markup`
      <button class="rl-tape-button rl-tape-more" aria-label="More about the timeline" title=${ABOUT_MORE}
        aria-expanded="${isOpen}" click=${open}>${iconPart("tree")}</button>`;
    const due = next ? `next: ${next}` : "nothing is scheduled";
    if (hasTimeline) this.scrubber.update();
    fill(this.element)`
      <div class="rl-transport-row">
        <div class="rl-deck" role="group" aria-label="Timeline">${this.#deck()}</div>
        ${hasTimeline && this.#speed()}
        ${parts.open && more}
        ${hasTimeline && markup`<span class="rl-when">Step ${cursor} · ${clockText(frame.time_us)}${state}</span>`}
        ${parts.open && markup`<span class="rl-next-due" title=${next}>${due}</span>`}
        ${hasTimeline && this.#branches()}
        ${parts.button()}
      </div>
      ${hasTimeline && this.scrubber.element}
      <div class="rl-drawer" hidden=${!isOpen}>
        <div class="rl-drawer-row">${this.jumps.element}${isOpen && this.#name()}</div>
        ${this.branches.element}${this.compare.element}
      </div>`;
    if (!isOpen) return;
    this.jumps.update();
    this.branches.update();
    this.compare.update(session);
  }

  #speed() {
    const { session } = this;
    const { speed } = session.live ?? session;
    const speeds = new Map([...SPEEDS, speed].map((one) => [String(one), `${one}×`]));
    return selectPart("Speed", speeds, speed, (chosen) => {
      if (session.live) session.request({ do: "live", speed: Number(chosen) });
      else session.speed = Number(chosen);
    });
  }

  /** Return the field for the name of the branch on screen. */
  #name() {
    const { session } = this;
    const tip = session.tape.branch.at(-1) ?? 0;
    const isTyping = document.activeElement?.matches(".rl-branch-name");
    const rename = (/** @type {any} */ event) =>
      session.request({ do: "name", step: tip, name: event.target.value.trim() });
    return markup`
      <label class="rl-jump">
        name of this branch
        <input type="text" class="rl-input rl-branch-name" aria-label="Name of this branch" spellcheck="false" maxlength="80"
          value=${isTyping ? null : (session.names[tip] ?? "")} placeholder=${branchName(session, tip)}
          disabled=${session.dead !== ""} change=${rename}
          keydown=${(event) => event.key === "Enter" && event.target.blur()} />
      </label>`;
  }

  /** Return the buttons that move along the run. */
  #deck() {
    const { session } = this;
    const { atTip, live } = session;
    const isFirst = session.step.parent < 0;
    const cannotRun = this.#isAtTheEnd;
    const flows = live ? !live.paused : session.playing;
    /** @type {(name: string, key: string, isOff: boolean, sign?: string) => Content[]} */
    const button = (name, key, isOff, sign = key) =>
      markup`
      <button class="rl-tape-button" aria-label=${name} title="${name} (${sign})" aria-disabled=${isOff}
        click=${this.keys[key]}>${iconPart(name.toLowerCase())}</button>`;
    const everything = this.parts.open;
    return markup`
      ${everything && button("Start", "Home", isFirst)}
      ${button("Back", "ArrowLeft", isFirst, "←")}
      ${button(flows ? "Pause" : "Play", " ", cannotRun && isFirst, "Space")}
      ${everything && button("Forward", "ArrowRight", atTip, "→")}
      ${everything && button("End", "End", atTip)}
      <button class="rl-button rl-primary rl-step" title="Let the next event happen (.)" aria-disabled=${cannotRun}
        click=${this.keys["."]}>Step</button>
      <button class="rl-button" title="Run to the next election, commit or crash (N)" aria-disabled=${cannotRun}
        click=${this.keys.n}>Next event</button>`;
  }

  /** Return the buttons that change to another branch of the nearest fork, if there is one. */
  #branches() {
    const { session } = this;
    const { tape, cursor } = session;
    const fork = this.#fork();
    const here = fork.findIndex((id) => tape.branch[tape.depth(id)] === id);
    const isAhead = fork[0] !== undefined && tape.step(fork[0]).parent === cursor;
    const change = (/** @type {number} */ way) => {
      const to = fork[(here + way + fork.length) % fork.length] ?? cursor;
      session.pause();
      if (!isAhead) return session.go(to);
      tape.choose(to);
      session.tell("cursor");
    };
    const [left, right] = [iconPart("left"), iconPart("right")];
    return fork.length > 1 && markup`
      <span class="rl-branch" role="group" aria-label="Branches">
        <button class="rl-icon-button" aria-label="Previous branch" click=${() => change(-1)}>${left}</button>
        <span><small>branch </small>${here + 1} of ${fork.length}${isAhead && markup`<small> ahead</small>`}</span>
        <button class="rl-icon-button" aria-label="Next branch" click=${() => change(1)}>${right}</button>
      </span>`;
  }
}
