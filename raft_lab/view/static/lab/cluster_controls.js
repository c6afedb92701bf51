/**
 * The controls for the whole cluster: order or propose, draw a partition, heal all links, change the members. The other
 * parts of the lab perform their actions through this one, because it knows what the user has typed.
 */

import { fill, make, markup } from "../common/dom.js";
import { leaderOf } from "../run/cluster.js";
import { canReconfigure } from "./actions.js";
import { Members } from "./members.js";
import { OrderForm } from "./orders.js";
import { Partition } from "./partition.js";

const DEFAULT_IN_SHOP = "buy any Ben";
const NO_LEADER = "There is no leader now. Press Play until one is elected, or send the command from a server’s menu.";

export class ClusterControls {
  element = make("div", { class: "rl-faults", role: "group", "aria-label": "Actions on the whole cluster" });
  /** Where an open form is shown. */
  formElement = make("div", { class: "rl-form" });
  /**
   * The form for which the user is choosing servers, if one is open.
   * @type {ServerForm | null}
   */
  #form = null;
  /**
   * What the user has typed as a command, if anything.
   * @type {string | undefined}
   */
  #typedCommand;
  /** The value that the default command writes. It grows with each proposal, so that the entries differ. */
  #nextValue = 1;
  /**
   * The steps at which the user has acted.
   * @type {Set<number>}
   */
  #actedAt = new Set();

  /**
   * @param {Session} session
   * @param {Parts} parts
   * @param {(servers: Set<string> | null) => void} markServers shows which servers were chosen; null ends
   *   the choice
   * @param {() => void} onFormChange is called when a form opens, changes or closes
   */
  constructor(session, parts, markServers, onFormChange) {
    this.onFormChange = onFormChange;
    this.session = session;
    this.parts = parts;
    this.markServers = markServers;
    this.orders = new OrderForm(session, (call) => this.perform(call));
  }

  /** Is a form open that waits only for the user? */
  get awaitsUser() {
    return this.#form !== null && !this.#form.waitsForCluster?.(this.session.frame);
  }

  /** Return the command that "Propose" sends. */
  command() {
    return this.#typedCommand?.trim() || this.#defaultCommand();
  }

  /**
   * Ask the kernel to act on the cluster.
   * @param {...Call} calls
   */
  perform(...calls) {
    this.#actedAt.add(this.session.cursor);
    for (const { verb, args } of calls) this.session.request({ do: "act", verb, args });
    if (calls.some(({ verb }) => verb === "propose")) {
      this.#nextValue += 1;
      this.update();
    }
  }

  /**
   * Has the user made a step in this lab? One click can make several steps in a row.
   * @param {Step} step
   */
  hasMade(step) {
    const { tape } = this.session;
    for (let made = step; made.chosen && tape.has(made.parent); made = tape.step(made.parent)) {
      if (this.#actedAt.has(made.parent)) return true;
    }
    return false;
  }

  /**
   * Cut the cable between the only two servers, or mend it if it is cut.
   * @param {string} a
   * @param {string} b
   */
  cutOrMend(a, b) {
    const hasCuts = Object.keys(this.session.frame.cuts).length > 0;
    this.perform(hasCuts ? { verb: "heal", args: [] } : { verb: "partition", args: [[a], [b]] });
  }

  /**
   * Pass a click on a server to the open form.
   * @param {string} id
   * @returns {boolean} false if no form is open
   */
  chooseServer(id) {
    if (!this.#form) return false;
    this.#form.choose(id, this.session.frame);
    this.#showForm(this.#form);
    return true;
  }

  /**
   * Close the open form, and give the focus back to the button that opened it.
   * @returns {boolean} false if no form is open
   */
  cancel() {
    /** @type {HTMLElement | null} */
    const opener = this.element.querySelector(".rl-form-button[aria-pressed=true]");
    if (!opener) return false;
    opener.click();
    opener.focus();
    return true;
  }

  update() {
    const { parts } = this;
    const { frame, isReadOnly } = this.session;
    if (isReadOnly) this.#form = null;
    const form = this.#form;
    const hasOrderForm = parts.has("commands") && frame.shop !== undefined;
    const hasCommandField = hasOrderForm ? parts.showsAll : parts.has("commands");
    const hasMembers = parts.has("members") && canReconfigure(frame);
    const controls = [
      hasOrderForm && this.orders.describe(),
      hasCommandField && this.#proposePart(hasOrderForm),
      parts.has("network") && this.#formButton("Partition…", Partition),
      hasMembers && this.#formButton("Members…", Members, !parts.hasChosen("members")),
      parts.has("network") && this.#healButton(),
      parts.has("logs") && parts.largeLogsButton(),
    ];
    fill(this.element)`${controls}`;
    fill(this.formElement)`${form && this.#formPart(form)}`;
    this.markServers(form ? form.markedServers(frame) : null);
  }

  /** @param {string} label of the button that the lab asks for, if it is one of these */
  emphasise(label) {
    for (const button of this.element.querySelectorAll("button")) {
      button.classList.toggle("rl-primary", button.textContent?.trim() === label);
    }
  }

  #defaultCommand() {
    const { shop, store, command } = this.session.frame;
    if (command !== undefined) return command;
    if (shop) return DEFAULT_IN_SHOP;
    const verb = store ? "put" : "set";
    return `${verb} x ${this.#nextValue}`;
  }

  /**
   * Describe the field and the button that propose a command to the leader.
   * @param {boolean} isAdded whether only "More" shows them
   */
  #proposePart(isAdded) {
    const leader = leaderOf(this.session.frame);
    const refusal = this.#refusalToPropose(leader);
    /** @param {Event} event */
    const propose = (event) => {
      event.preventDefault();
      if (refusal) this.session.link.showNotice("refused", refusal);
      else this.perform({ verb: "propose", args: [leader, this.command()] });
    };
    /** @param {any} event */
    const rememberCommand = (event) => {
      this.#typedCommand = event.target.value;
    };
    return markup`
      <form class=${["rl-propose", isAdded && "rl-added"]} submit=${propose}>
        <input type="text" class="rl-input" aria-label="Command to propose" spellcheck="false"
          placeholder=${this.#defaultCommand()} value=${
      this.#typedCommand ?? this.#defaultCommand()
    } input=${rememberCommand} />
        <button type="submit" class="rl-button" aria-disabled=${this.session.isReadOnly}
          title=${refusal || `Send this command to ${leader}, the leader.`}>Propose</button>
      </form>`;
  }

  /**
   * Return why nothing can be proposed now, or "".
   * @param {string} leader its id, or ""
   */
  #refusalToPropose(leader) {
    const { frame, readOnlyReason } = this.session;
    if (readOnlyReason) return readOnlyReason;
    if (!leader) return NO_LEADER;
    return frame.servers[leader].can.propose ?? "";
  }

  #healButton() {
    const { frame, isReadOnly, readOnlyReason } = this.session;
    const hasCuts = Object.keys(frame.cuts).length > 0;
    const hint = hasCuts ? "Make all links work again." : "No link is cut.";
    return markup`
      <button class="rl-button" aria-disabled=${!hasCuts || isReadOnly}
        title=${readOnlyReason || hint} click=${() => this.perform({ verb: "heal", args: [] })}>Heal all</button>`;
  }

  /**
   * Describe the button that opens and closes a form.
   * @param {string} label
   * @param {new () => ServerForm} Form
   * @param {boolean} [isAdded] whether only "More" shows it
   */
  #formButton(label, Form, isAdded = false) {
    const { isReadOnly, readOnlyReason } = this.session;
    const isOpen = this.#form instanceof Form;
    const toggle = () => this.#showForm(isOpen ? null : new Form());
    return markup`
      <button class=${[
      "rl-button rl-form-button",
      isAdded && "rl-added",
    ]} aria-pressed="${isOpen}" aria-disabled=${isReadOnly}
        title=${readOnlyReason || null} click=${toggle}>${label}</button>`;
  }

  /** @param {ServerForm} form */
  #formPart(form) {
    /** @type {FormHost} */
    const host = {
      perform: (...calls) => this.perform(...calls),
      repaint: () => this.#showForm(form),
      close: () => this.cancel(),
    };
    return markup`
      <div class=${form.className} role="group" aria-label=${form.label}>
        ${form.describe(this.session.frame, host)}
        <button class="rl-button" click=${() => this.cancel()}>Cancel</button>
      </div>`;
  }

  /** @param {ServerForm | null} form */
  #showForm(form) {
    this.#form = form;
    this.update();
    this.onFormChange();
  }
}
