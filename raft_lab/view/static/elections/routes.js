/**
 * The route of a request that writes the record: from its sender to the API server, the leader of etcd's servers and
 * its followers, and back.
 */

import { listed } from "../common/words.js";

/** The station of the API server. Pods and servers are stations under their own names. */
const API = "api";

/**
 * What a request asks for, by the kind of its mark. Only successful requests have these kinds.
 * @type {Record<string, string>}
 */
const PURPOSES = {
  update: "write a new renewTime",
  take: "write its name into the record",
  other: "change the record",
};
const PURPOSE_OF_FAILED_REQUEST = "write its name and the time";
/**
 * What a success means for the pod, by the kind of the mark.
 * @type {Record<string, string>}
 */
const CONSEQUENCES = { update: "Its lease starts over.", take: "It now leads, and starts to work." };

/**
 * Return the route of a request that was lost, refused or successful.
 * @param {Mark} mark of an attempt to write the record. Its `way` lists the places that the request reached: the API
 *   server, the leader of etcd's servers, and the followers that stored it.
 * @param {ElectionHistory} history
 * @returns {Route}
 */
export function routeOf(mark, history) {
  const sender = history.picture.pods.includes(mark.pod) ? mark.pod : "client";
  const [reachedApi, leader = "", ...followers] = mark.way ?? [];
  if (!reachedApi) {
    const lostLeg = { ...leg(sender, API, "write", `${mark.text}.`), isLost: true };
    return routeAround(mark, { before: [lostLeg], after: [] });
  }

  const toLeader = legsToLeader(mark, sender, leader);
  const hasSucceeded = mark.what in PURPOSES;
  if (!hasSucceeded) {
    const fromLeader = leader ? [leg(leader, API, "no", "Someone else has written in the meantime.")] : [];
    const refusal = leg(API, sender, "no", `${mark.text}.`);
    return routeAround(mark, { before: [...toLeader, ...fromLeader], after: [refusal] });
  }

  const replication = followers.length ? replicationLegs(leader, followers, history.servers(mark.at)) : [];
  return routeAround(mark, { before: [...toLeader, ...replication], after: confirmationLegs(mark, sender, leader) });
}

/**
 * Return a route with the legs before and after the moment of a mark, when the picture shows the request's effect.
 * @param {Mark} mark
 * @param {{before: Leg[], after: Leg[]}} legs
 * @returns {Route}
 */
function routeAround({ at }, { before, after }) {
  return { atUs: at, legs: [...before, ...after], legsUntilEffect: before.length };
}

/**
 * Return a leg with a single message.
 * @param {string} from
 * @param {string} to
 * @param {string} label
 * @param {string} words
 * @returns {Leg}
 */
function leg(from, to, label, words) {
  return { moves: [{ from, to }], label, words };
}

/**
 * @param {Mark} mark
 * @param {string} sender
 * @param {string} leader "" if the request got no further than the API server
 */
function legsToLeader({ pod, what }, sender, leader) {
  const purpose = PURPOSES[what] ?? PURPOSE_OF_FAILED_REQUEST;
  const request = `${pod} asks the API server to ${purpose}, unless someone else has written since.`;
  const legs = [leg(sender, API, "write", request)];
  if (leader) {
    legs.push(leg(API, leader, "write", `The API server passes it on to ${leader}, the leader of etcd's servers.`));
  }
  return legs;
}

/**
 * @param {string} leader
 * @param {string[]} followers those that stored the entry in time
 * @param {EtcdServer[]} servers
 * @returns {Leg[]}
 */
function replicationLegs(leader, followers, servers) {
  const receivers = servers.filter(({ id, what }) => id !== leader && what !== "crashed");
  const stored = followers.length === 1 ? `${followers[0]} has stored it.` : `${listed(followers)} have stored it.`;
  return [
    {
      moves: receivers.map(({ id }) => ({ from: leader, to: id })),
      label: "entry",
      words: `${leader} sends it to its followers, as an entry for their logs.`,
    },
    {
      moves: followers.map((id) => ({ from: id, to: leader })),
      label: "stored",
      words: `${stored} With ${leader}, that is a majority: the record changes.`,
    },
  ];
}

/**
 * @param {Mark} mark
 * @param {string} sender
 * @param {string} leader
 */
function confirmationLegs({ pod, what, text }, sender, leader) {
  const result = CONSEQUENCES[what]
    ? `The API server tells ${pod} that it is stored. ${CONSEQUENCES[what]}`
    : `${text}.`;
  return [leg(leader, API, "done", `${leader} answers that it is done.`), leg(API, sender, "done", result)];
}
