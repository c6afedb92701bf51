/**
 * The clock, the speed, and the switch between branches. "More" adds a row below the band, with jumps and the tree of
 * branches.
 */

import { selectPart } from "../common/controls.js";
import { fill, followWidth, make, markup, setVisible } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { wrappingAt } from "../common/numbers.js";
import { clockText } from "../common/words.js";
import { NO_STEP } from "../run/tape.js";
import { Branches, branchName } from "./branches.js";
import { Jumps } from "./jumps.js";

const SPEEDS = [0.25, 0.5, 1, 2, 4, 8];
const ABOUT_DRAWER = "Jump to a moment, run until something happens, or choose a branch.";
const NOT_BEFORE_ANSWER = "This would give the answer away. Finish the question first.";

export class Toolbar {
  element = make("section", { class: "rl-toolbar", "aria-label": "More playback controls" });
  #wantsDrawer = false;

  /**
   * @param {Session} session
   * @param {Parts} parts
   * @param {Record<string, () => void>} shortcuts what each key does
   * @param {() => boolean} isStripFree whether the strip has room for the clock and the branches
   */
  constructor(session, parts, shortcuts, isStripFree) {
    this.isStripFree = isStripFree;
    this.session = session;
    this.parts = parts;
    this.shortcuts = shortcuts;
    this.jumps = new Jumps(session);
    this.branches = new Branches(session);
    this.close = followWidth(this.element, (width) => {
      this.branches.width = width;
      if (session.isReady) this.update();
    });
  }

  /** Is the row on screen even without "More"? */
  get isChosen() {
    return this.#hasStatus && !this.isStripFree();
  }

  get #hasStatus() {
    return this.session.live !== null || this.parts.hasChosen("timeline");
  }

  update() {
    const { parts, session } = this;
    const isShown = parts.showsAll || this.isChosen;
    setVisible(this.element, isShown);
    if (!isShown) return fill(this.element)``;
    const mayShowFuture = parts.showsAll && !session.guide.isOpen;
    const isDrawerOpen = mayShowFuture && this.#wantsDrawer;
    const hasStatus = !this.#hasStatus || this.isChosen;
    fill(this.element)`
      <div class="rl-toolbar-row">
        ${parts.showsAll && this.#tapeButtons()}
        ${parts.showsAll && !parts.leadsWith("next-event") && this.#nextEventButton()}
        ${parts.showsAll && this.#drawerButton(isDrawerOpen)}
        ${hasStatus && this.#positionLabel()}
        <span class="rl-toolbar-rest">${mayShowFuture && this.#nextEventLabel()}</span>
        ${hasStatus && this.#branchSwitcher()}
      </div>
      ${isDrawerOpen && this.#drawerPart()}`;
  }

  /** Describe the branches and the clock for the strip of a free lab, where they cost no height. */
  stripPart() {
    return this.#hasStatus && this.isStripFree() && markup`${this.#branchSwitcher() ?? []}${this.#positionLabel()}`;
  }

  /** Describe the clock if it would be alone in the toolbar. The caption then shows it, which saves a row. */
  loneClockPart() {
    const isAlone = this.parts.has("clock") && !this.parts.showsAll && !this.#hasStatus;
    return isAlone ? this.#positionLabel() : undefined;
  }

  /** Describe the menu of speeds, which stands beside Play. */
  speedPart() {
    const { session } = this;
    if (!session.live && !this.parts.has("timeline", "speed")) return undefined;
    const current = session.live ? session.live.speed : session.speed;
    const options = new Map([...SPEEDS, current].map((speed) => [String(speed), `${speed}×`]));
    return selectPart("Speed", options, current, (chosen) => {
      if (session.live) session.request({ do: "live", speed: Number(chosen) });
      else session.speed = Number(chosen);
    });
  }

  #drawerPart() {
    this.jumps.update();
    this.branches.update();
    return markup`
      <div class="rl-drawer">
        <div class="rl-drawer-row">${this.jumps.element}${this.#branchNameField()}</div>
        ${this.branches.element}
      </div>`;
  }

  #tapeButtons() {
    const { atTip, step } = this.session;
    const { Home, ArrowRight, End } = this.shortcuts;
    return markup`
      <span class="rl-deck">
        ${iconButton("Start", "Home", Home, { disabled: step.parent === NO_STEP })}
        ${iconButton("Forward", "→", ArrowRight, { disabled: atTip })}
        ${iconButton("End", "End", End, { disabled: atTip })}
      </span>`;
  }

  #nextEventButton() {
    const { isReadOnly, atTip } = this.session;
    return markup`
      <button class="rl-button" title="Run to the next election, commit or crash (N)"
        aria-disabled=${isReadOnly && atTip} click=${this.shortcuts.n}>Next event</button>`;
  }

  /** @param {boolean} isOpen */
  #drawerButton(isOpen) {
    const isLocked = this.session.guide.isOpen;
    const toggle = () => {
      this.#wantsDrawer = !this.#wantsDrawer;
      this.update();
    };
    return markup`
      <button class="rl-tape-button" aria-label="More about the timeline" aria-expanded="${isOpen}"
        title=${isLocked ? NOT_BEFORE_ANSWER : ABOUT_DRAWER} aria-disabled=${isLocked} click=${toggle}>
        ${iconPart("tree")}
      </button>`;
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

/**
 * Describe a button that does the same as a key.
 * @param {string} name also that of its icon
 * @param {string} key
 * @param {() => void} onClick
 * @param {{disabled: boolean}} state
 */
function iconButton(name, key, onClick, { disabled }) {
  return markup`
    <button class="rl-tape-button" aria-label=${name} title="${name} (${key})" aria-disabled=${disabled}
      click=${onClick}>${iconPart(name.toLowerCase())}</button>`;
}
