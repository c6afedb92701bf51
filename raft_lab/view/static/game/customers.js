/** Where the game's customers stand. Unlike in a lab, each of them is always drawn, and always in the same place. */

import { byRank, isWaiting, standsInWing, WING_WIDTH } from "../cluster_picture/stands.js";
import { standsInRows, standsOfFaces } from "../cluster_picture/strip.js";

/**
 * Place all customers by their ranks: in the wings, or in a strip above the floor, where counts have no room.
 * @param {Visitor[]} visitors
 * @param {Layout} layout
 * @returns {Stand[]}
 */
export function standsOfCustomers(visitors, { floor, width, height, wingCount, showsOnlyFaces }) {
  const customers = byRank(visitors);
  if (!wingCount) {
    return showsOnlyFaces ? standsOfFaces(customers, width, customers.length === 1) : standsInRows(customers, width);
  }
  const atRight = customers.filter(({ rank }) => wingCount === 2 && rank % 2 === 1);
  const atLeft = customers.filter((customer) => !atRight.includes(customer));
  return [
    ...allInWing(atLeft, floor.left - WING_WIDTH / 2, 1, height),
    ...allInWing(atRight, floor.right + WING_WIDTH / 2, -1, height),
  ];
}

/**
 * Stack customers in a wing. If it is too low, leave out the counts, and never a customer.
 * @type {typeof standsInWing}
 */
function allInWing(customers, x, facing, height) {
  const stands = standsInWing(withFewCounts(customers), x, facing, height);
  if (stands.length === customers.length && stands.every(({ scale }) => scale > 0)) return stands;
  const essential = customers.map((customer) => ({ ...customer, copies: undefined, hasNews: true }));
  return standsInWing(essential, x, facing, height);
}

/**
 * Leave at most one short count to customers who share a wing, so that none of them has to make room.
 * @param {Visitor[]} customers
 * @returns {Visitor[]}
 */
function withFewCounts(customers) {
  if (customers.length === 1) return customers;
  const counted = customers.length === 2 ? customers.find(isWaiting) : undefined;
  return customers.map((customer) => {
    const { copies } = customer;
    return { ...customer, copies: copies && customer === counted ? { ...copies, why: "" } : undefined };
  });
}
