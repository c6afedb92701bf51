/** Orders in the shop: the form on the desk, and the orders that the menus of customers and servers offer. */

import { markup } from "../common/dom.js";
import { shortName } from "../common/short_names.js";

const USUAL_CUSTOMERS = ["Ben", "Cleo", "Mia"];
const USUAL_SEAT = "14";
const MAX_ORDERS_IN_MENU = 3;
/** Each read needs its own name. Ours are numbered from here, above those that a scenario has used. */
const FIRST_READ_NUMBER = 100;
/** Tells the kernel to send an order to the leader. */
const ANY_LEADER = "";

export class OrderForm {
  /**
   * What the user has typed, if anything.
   * @type {{customer?: string, seat?: string}}
   */
  #typed = {};

  /**
   * @param {Session} session
   * @param {(call: Call) => void} perform
   */
  constructor(session, perform) {
    this.session = session;
    this.perform = perform;
  }

  describe() {
    const { isReadOnly, readOnlyReason } = this.session;
    /** @param {Event} event */
    const submit = (event) => {
      event.preventDefault();
      if (!isReadOnly) this.perform(orderCall(this.#customer(), this.#seat(), ANY_LEADER));
    };
    return markup`
      <form class="rl-order" submit=${submit}>
        ${this.#fieldPart("customer", "Customer", this.#customer())}
        <span aria-hidden="true">seat</span>
        ${this.#fieldPart("seat", "Seat", this.#seat())}
        <button type="submit" class="rl-button" aria-disabled=${isReadOnly}
          title=${readOnlyReason || "Send this customer to the leader."}>Order</button>
      </form>`;
  }

  /**
   * Return the orders that a customer can place, or that can be placed at a server. One who has asked can ask again.
   * @param {Subject} subject
   * @returns {Action[]}
   */
  actionsFor(subject) {
    const { shop, servers, clients = {} } = this.session.frame;
    if (!shop) return [];
    const seat = this.#seat();
    if (subject.kind === "server") {
      const customers = [...new Set([this.#customer(), ...this.#customersInPicture()])].slice(0, MAX_ORDERS_IN_MENU);
      return [
        ...customers.map((name) => this.#action(`Order seat ${seat} for ${name}`, name, subject.id)),
        ...this.#askersInPicture().map((name) =>
          this.#question(`Let ${name} ask about seat ${seat}`, name, subject.id)
        ),
      ];
    }
    if (subject.kind !== "client" || !clients[subject.id].is_customer) return [];
    const onlyAsks = this.#askersInPicture().includes(subject.id);
    return Object.keys(servers).map((id) => {
      const server = shortName(servers, id);
      if (onlyAsks) return this.#question(`Ask ${server} about seat ${seat}`, subject.id, id);
      return this.#action(`Order seat ${seat} at ${server}`, subject.id, id);
    });
  }

  /**
   * @param {string} name
   * @param {string} customer
   * @param {string} server
   * @returns {Action}
   */
  #action(name, customer, server) {
    const { frame, readOnlyReason } = this.session;
    const refusal = readOnlyReason || (frame.servers[server].can.propose ?? "");
    return { verb: "order", name, refusal, calls: [orderCall(customer, this.#seat(), server)] };
  }

  /**
   * @param {string} name
   * @param {string} customer
   * @param {string} server
   * @returns {Action}
   */
  #question(name, customer, server) {
    const { frame, readOnlyReason, tape, cursor, customersRead } = this.session;
    const refusal = readOnlyReason || (frame.servers[server].can.read ?? "");
    const read = `ask ${this.#seat()} ${customer} (${tape.leftOut.length + tape.depth(cursor) + FIRST_READ_NUMBER})`;
    return { verb: "order", name, refusal, calls: [{ verb: "read", args: [server, read, customersRead] }] };
  }

  /** Return the customers whose latest request was a question. */
  #askersInPicture() {
    const { clients = {} } = this.session.frame;
    return this.#customersInPicture().filter((name) => clients[name].request.startsWith("ask "));
  }

  #customersInPicture() {
    const { clients = {} } = this.session.frame;
    return Object.keys(clients).filter((name) => clients[name].is_customer);
  }

  /** Return the name that the user has typed, or else a customer who has not ordered yet, or who lacks the seat. */
  #customer() {
    const { clients = {} } = this.session.frame;
    const names = [...this.#customersInPicture(), ...USUAL_CUSTOMERS];
    const next = names.find((name) => (clients[name]?.state ?? "idle") === "idle");
    const rival = names.find((name) => !clients[name]?.tickets.includes(this.#seat()));
    return this.#typed.customer?.trim() || (next ?? rival ?? names[0]);
  }

  #seat() {
    return this.#typed.seat?.trim() || this.session.frame.shop?.wanted || USUAL_SEAT;
  }

  /**
   * @param {"customer" | "seat"} field
   * @param {string} label
   * @param {string} suggestion
   */
  #fieldPart(field, label, suggestion) {
    /** @param {any} event */
    const remember = (event) => {
      this.#typed[field] = event.target.value;
    };
    return markup`
      <input type="text" class="rl-input rl-order-${field}" aria-label=${label} spellcheck="false"
        value=${this.#typed[field] ?? suggestion} input=${remember} />`;
  }
}

/**
 * @param {string} customer
 * @param {string} seat
 * @param {string} server
 * @returns {Call}
 */
function orderCall(customer, seat, server) {
  return { verb: "order", args: [customer, seat, server] };
}
