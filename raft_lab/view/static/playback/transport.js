/**
 * The controls for moving along the run: buttons, speed, branches and the scrubber. A drawer contains jumps and the
 * tree of branches.
 */

import { selectPart } from "../common/controls.js";
import { fill, followWidth, make, markup } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { wrappingAt } from "../common/numbers.js";
import { clockText } from "../common/words.js";
import { NO_STEP } from "../run/tape.js";
import { Branches, branchName } from "./branches.js";
import { Compare } from "./compare.js";
import { Jumps } from "./jumps.js";
import { Scrubber } from "./scrubber.js";

const SPEEDS = [0.25, 0.5, 1, 2, 4, 8];
const ABOUT_DRAWER = "Jump to a moment, run until something happens, or compare branches.";
/**
 * What tooltips call the keys, where that differs from `event.key`.
 * @type {Record<string, string>}
 */
const KEY_LABELS = { ArrowLeft: "←", ArrowRight: "→", " ": "Space" };

export class Transport {
  element = make("section", { class: "rl-transport", "aria-label": "Playback" });
  /**
   * What each key does. Most have a button, too.
   * @type {Record<string, () => void>}
   */
  shortcuts = {
    Home: () => this.session.visit(this.session.tape.branch[0]),
    ArrowLeft: () => this.session.visit(this.session.step.parent),
    " ": () => this.#playOrPause(),
    ArrowRight: () => this.session.forward(),
    End: () => this.session.visit(this.session.tape.tip),
    ".": () => {
      const wasAnimating = this.finishAnimation();
      if (!wasAnimating) this.session.stepOnce();
    },
    n: () => {
      this.finishAnimation();
      this.session.skipToNextMark();
    },
    "[": () => this.jumps.jump(-1),
    "]": () => this.jumps.jump(1),
  };
  #wantsDrawer = false;

  /**
   * @param {Session} session
   * @param {Parts} parts
   * @param {() => boolean} finishAnimation shows the rest of a step at once; returns false if it was complete
   */
  constructor(session, parts, finishAnimation) {
    this.session = session;
    this.parts = parts;
    this.finishAnimation = finishAnimation;
    this.scrubber = new Scrubber(session, parts);
    this.jumps = new Jumps(session);
    this.branches = new Branches(session);
    this.compare = new Compare(session);
    this.close = followWidth(this.element, (width) => {
      this.scrubber.width = width;
      this.branches.width = width;
      this.update();
    });
  }

  update() {
    const { parts } = this;
    const hasTimeline = parts.has("timeline");
    const isDrawerOpen = parts.showsAll && this.#wantsDrawer;
    if (hasTimeline) this.scrubber.update();
    fill(this.element)`
      <div class="rl-transport-row">
        <div class="rl-deck" role="group" aria-label="Timeline">${this.#mainButtons()}</div>
        ${hasTimeline && this.#speedMenu()}
        ${parts.showsAll && this.#drawerButton()}
        ${hasTimeline && this.#positionLabel()}
        ${parts.showsAll && this.#nextEventLabel()}
        ${hasTimeline && this.#branchSwitcher()}
        ${parts.moreButton()}
      </div>
      ${hasTimeline && this.scrubber.element}
      <div class="rl-drawer" hidden=${!isDrawerOpen}>
        <div class="rl-drawer-row">${this.jumps.element}${isDrawerOpen && this.#branchNameField()}</div>
        ${this.branches.element}${this.compare.element}
      </div>`;
    if (!isDrawerOpen) return;
    this.jumps.update();
    this.branches.update();
    this.compare.update();
  }

  /** Is this the last step that there can be? Without a kernel, the run cannot continue, and Play starts it again. */
  get #isAtFinalStep() {
    return this.session.isReadOnly && this.session.atTip;
  }

  #playOrPause() {
    const { session } = this;
    if (session.live) return session.request({ do: "live", paused: !session.live.paused });
    if (session.playing) return session.pause();
    if (this.#isAtFinalStep) session.go(session.tape.branch[0]);
    session.play();
  }

  /** Describe the buttons that move along the run. */
  #mainButtons() {
    const { atTip, live, playing, step } = this.session;
    const { showsAll } = this.parts;
    const atStart = step.parent === NO_STEP;
    const isRunning = live ? !live.paused : playing;
    return markup`
      ${showsAll && this.#iconButton("Start", "Home", { disabled: atStart })}
      ${this.#iconButton("Back", "ArrowLeft", { disabled: atStart })}
      ${this.#iconButton(isRunning ? "Pause" : "Play", " ", { disabled: atStart && this.#isAtFinalStep })}
      ${showsAll && this.#iconButton("Forward", "ArrowRight", { disabled: atTip })}
      ${showsAll && this.#iconButton("End", "End", { disabled: atTip })}
      <button class="rl-button rl-primary rl-step" title="Let the next event happen (.)"
        aria-disabled=${this.#isAtFinalStep} click=${this.shortcuts["."]}>Step</button>
      <button class="rl-button" title="Run to the next election, commit or crash (N)"
        aria-disabled=${this.#isAtFinalStep} click=${this.shortcuts.n}>Next event</button>`;
  }

  /**
   * Describe a button that does the same as a key.
   * @param {string} name also that of its icon
   * @param {string} key
   * @param {{disabled: boolean}} state
   */
  #iconButton(name, key, { disabled }) {
    return markup`
      <button class="rl-tape-button" aria-label=${name} title="${name} (${KEY_LABELS[key] ?? key})"
        aria-disabled=${disabled} click=${this.shortcuts[key]}>${iconPart(name.toLowerCase())}</button>`;
  }

  #speedMenu() {
    const { session } = this;
    const current = session.live ? session.live.speed : session.speed;
    const options = new Map([...SPEEDS, current].map((speed) => [String(speed), `${speed}×`]));
    return selectPart("Speed", options, current, (chosen) => {
      if (session.live) session.request({ do: "live", speed: Number(chosen) });
      else session.speed = Number(chosen);
    });
  }

  #drawerButton() {
    const toggle = () => {
      this.#wantsDrawer = !this.#wantsDrawer;
      this.update();
    };
    return markup`
      <button class="rl-tape-button rl-tape-more" aria-label="More about the timeline" title=${ABOUT_DRAWER}
        aria-expanded="${this.#wantsDrawer}" click=${toggle}>${iconPart("tree")}</button>`;
  }

  #positionLabel() {
    const { cursor, frame, live } = this.session;
    const facts = [`Step ${cursor}`, clockText(frame.time_us)];
    if (live) facts.push(live.paused ? "live, paused" : "live");
    return markup`<span class="rl-when">${facts.join(" · ")}</span>`;
  }

  /**
   * Say what the button "Step" will do. It follows the recorded run, so if the user chose an action at this step
   * earlier, that action comes next, and not the event that is due.
   */
  #nextEventLabel() {
    const { tape, cursor, frame, atTip } = this.session;
    const recordedChoice = atTip ? "" : tape.step(tape.after(cursor)).chosen;
    const next = recordedChoice || frame.next;
    return markup`<span class="rl-next-due" title=${next}>${next ? `next: ${next}` : "nothing is scheduled"}</span>`;
  }

  #branchNameField() {
    const { session } = this;
    const { tip } = session.tape;
    const isTyping = document.activeElement?.matches(".rl-branch-name");
    const value = isTyping ? null : session.names[tip] ?? ""; // null keeps what the user has typed
    /** @param {any} event */
    const rename = (event) => session.request({ do: "name", step: tip, name: event.target.value.trim() });
    /** @param {any} event */
    const leaveOnEnter = (event) => {
      if (event.key === "Enter") event.target.blur();
    };
    return markup`
      <label class="rl-jump">
        name of this branch
        <input type="text" class="rl-input rl-branch-name" aria-label="Name of this branch" spellcheck="false"
          maxlength="80" value=${value} placeholder=${branchName(session, tip)}
          disabled=${session.isReadOnly} change=${rename} keydown=${leaveOnEnter} />
      </label>`;
  }

  /** Describe the buttons that change to another branch of the nearest fork, if there is one. */
  #branchSwitcher() {
    const { session } = this;
    const { tape, cursor } = session;
    const nextSteps = tape.children(cursor);
    if (nextSteps.length > 1) {
      return this.#switcherPart(nextSteps, markup`<small> ahead</small>`, (firstStep) => {
        tape.chooseBranch(firstStep); // the step on screen stays, and only its future changes
        session.notify("cursor");
      });
    }
    const earlierAlternatives = lastAlternatives(tape, cursor);
    if (!earlierAlternatives.length) return null;
    return this.#switcherPart(earlierAlternatives, null, (firstStep) => session.go(firstStep));
  }

  /**
   * Describe "branch 2 of 3" between the buttons for the previous and the next branch of a fork.
   * @param {number[]} alternatives the first step of each branch
   * @param {Content[] | null} suffix follows the numbers
   * @param {(firstStep: number) => void} switchTo
   */
  #switcherPart(alternatives, suffix, switchTo) {
    const { session } = this;
    const current = alternatives.findIndex((id) => session.tape.isOnBranch(id));
    /** @param {1 | -1} direction */
    const switchBranch = (direction) => {
      session.pause();
      switchTo(wrappingAt(alternatives, current + direction));
    };
    return markup`
      <span class="rl-branch" role="group" aria-label="Branches">
        <button class="rl-icon-button" aria-label="Previous branch" click=${() => switchBranch(-1)}>
          ${iconPart("left")}
        </button>
        <span>
          <small>branch </small>${current + 1} of ${alternatives.length}${suffix}
        </span>
        <button class="rl-icon-button" aria-label="Next branch" click=${() => switchBranch(1)}>
          ${iconPart("right")}
        </button>
      </span>`;
  }
}

/**
 * Find the last fork before a step, and return the first step of each of its branches.
 * @param {Tape} tape
 * @param {number} stepId
 */
function lastAlternatives(tape, stepId) {
  const afterFork = tape.path(stepId).findLast((id) => tape.siblings(id).length > 1);
  return afterFork === undefined ? [] : tape.siblings(afterFork);
}
