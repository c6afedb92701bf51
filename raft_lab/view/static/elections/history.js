/**
 * The history of an election: spans of time and marks in lanes, and the versions of the election record. The picture of
 * any time is computed from it, so that looking back needs no kernel.
 *
 * A span is a period in which a pod or a server is in one state, such as "works". A mark is a single event. Each has a
 * `lane`, which says whose it is, and a kind in `what`. The record is the Kubernetes object that names the leader.
 */

import { secondsText } from "../common/words.js";

/** About how long a request takes. */
export const REQUEST_US = 15_000;
/** The marks that are too frequent to mention. */
const ROUTINE_MARKS = new Set(["get", "update", "accepted", "revision", "saw"]);
/** Changes that follow each other this closely are one turning point, such as taking the lease and starting to work. */
const SAME_MOMENT_US = 100_000;

export class ElectionHistory {
  /** @param {Picture} picture */
  constructor(picture) {
    this.picture = picture;
    this.nowUs = picture.now_us;
    this.spans = [...picture.spans, ...picture.open];
    /** When several pods worked at once, and after that, when several believed that they led. */
    this.overlaps = [...this.#overlapsOf("works"), ...this.#overlapsOf("believes")];
  }

  /**
   * Return the history with news. Its lists become longer, unless the cluster has gone back: then the news replace
   * everything.
   * @param {Picture} news
   */
  with(news) {
    if (news.replaces) return new ElectionHistory(news);
    const { spans, marks, versions } = this.picture;
    return new ElectionHistory({
      ...this.picture,
      ...news,
      spans: [...spans, ...news.spans],
      marks: [...marks, ...news.marks],
      versions: [...versions, ...news.versions],
    });
  }

  // Pods

  /**
   * Return a pod's span of a kind at a time, if it has one.
   * @param {string} pod
   * @param {string} what
   * @param {number} timeUs
   */
  span(pod, what, timeUs) {
    return this.spans.find((span) => span.lane === pod && span.what === what && covers(span, timeUs));
  }

  /**
   * Does a pod have a span of this kind at a time?
   * @param {string} pod
   * @param {string} what
   * @param {number} timeUs
   */
  has(pod, what, timeUs) {
    return this.span(pod, what, timeUs) !== undefined;
  }

  /**
   * Return the pods that have a span of this kind at a time.
   * @param {string} what
   * @param {number} timeUs
   */
  podsWith(what, timeUs) {
    return this.picture.pods.filter((pod) => this.has(pod, what, timeUs));
  }

  /**
   * @param {string} pod
   * @param {number} timeUs
   */
  hasStarted(pod, timeUs) {
    return this.picture.marks.some((mark) => mark.pod === pod && mark.what === "event" && mark.at <= timeUs);
  }

  /**
   * Return when another pod than the latest worker starts to work, or undefined if none does.
   * @param {number} timeUs
   */
  nextLeaderUs(timeUs) {
    const turns = this.spans.filter(({ what }) => what === "works").sort((a, b) => a.from - b.from);
    const latestWorker = turns.findLast(({ from }) => from <= timeUs)?.lane;
    return turns.find(({ from, lane }) => from > timeUs && lane !== latestWorker)?.from;
  }

  /**
   * Return how much longer a pod waits before it may try to lead: one lease duration after it last saw the record
   * change, by its own clock. Nothing is left if it has not seen a record yet. Return undefined if the speed of its
   * clock has changed since it did.
   * @param {string} pod
   * @param {number} timeUs
   * @returns {{leftUs: number, fractionLeft: number} | undefined}
   */
  wait(pod, timeUs) {
    const { marks, clocks } = this.picture;
    const sighting = this.#sighting(pod, timeUs);
    const version = sighting && this.version(sighting.at);
    if (!sighting || !version) return { leftUs: 0, fractionLeft: 0 };
    const hasClockChanged = marks.some((mark) => mark.what === "clock" && mark.pod === pod && mark.at > sighting.at);
    if (hasClockChanged) return undefined;
    const leaseDurationUs = version.until - version.at;
    const waitUs = leaseDurationUs / Number(clocks[pod] ?? 1);
    const leftUs = Math.max(0, sighting.at + waitUs - timeUs);
    return { leftUs, fractionLeft: leftUs && leftUs / waitUs };
  }

  /**
   * Has a pod seen the present record, and then waited one lease duration by its own clock?
   * @param {string} pod
   * @param {number} timeUs
   */
  hasWaitedEnough(pod, timeUs) {
    const sighting = this.#sighting(pod, timeUs);
    if (!sighting || this.version(sighting.at) !== this.version(timeUs)) return false;
    return this.wait(pod, timeUs)?.leftUs === 0;
  }

  /**
   * Return the mark at which a pod last saw the record change.
   * @param {string} pod
   * @param {number} timeUs
   */
  #sighting(pod, timeUs) {
    return this.picture.marks.findLast(({ at, lane, what }) => at <= timeUs && lane === pod && what === "saw");
  }

  /**
   * Return the pods' writes to the resource up to a time, both the accepted and the rejected ones.
   * @param {number} timeUs
   */
  writesUpTo(timeUs) {
    return this.picture.marks.filter(({ at, what }) => at <= timeUs && (what === "accepted" || what === "rejected"));
  }

  /**
   * Return the writes up to a time that sold a seat for the second time. Only a ticket printer has any.
   * @param {number} timeUs
   */
  doubleSales(timeUs) {
    return this.picture.sells_tickets ? this.writesUpTo(timeUs).filter(({ ticket }) => ticket?.owner) : [];
  }

  // The record

  /**
   * Return the version of the election record at a time, if there is one yet.
   * @param {number} timeUs
   */
  version(timeUs) {
    return this.picture.versions.findLast(({ at }) => at <= timeUs);
  }

  /**
   * Return all versions of the record up to a time.
   * @param {number} timeUs
   */
  versionsUpTo(timeUs) {
    return this.picture.versions.filter(({ at }) => at <= timeUs);
  }

  /**
   * Return when the record's renewTime got its present value.
   * @param {number} timeUs
   * @returns {number | undefined} undefined if there is no record yet
   */
  renewedAtUs(timeUs) {
    const versions = this.versionsUpTo(timeUs);
    const present = renewTimeOf(versions.at(-1));
    const lastWithOtherValue = versions.findLastIndex((version) => renewTimeOf(version) !== present);
    const firstWithPresentValue = lastWithOtherValue + 1; // 0 if the value has never changed
    return versions[firstWithPresentValue]?.at;
  }

  /**
   * Return the last client other than the pods that has written the record, or is about to, or "".
   * @param {number} timeUs
   */
  otherClient(timeUs) {
    return this.picture.marks.findLast(({ at, what }) => at <= timeUs + REQUEST_US && what === "other")?.pod ?? "";
  }

  /**
   * Return the attempts to write the record in a stretch of time. Only their marks have a `way`.
   * @param {number} afterUs
   * @param {number} untilUs
   */
  attempts(afterUs, untilUs) {
    return this.picture.marks.filter(({ at, way }) => way && at > afterUs && at <= untilUs);
  }

  // The servers of etcd

  /**
   * Return the states of the servers at a time. A server without a span is a follower whose term is not known.
   * @param {number} timeUs
   * @returns {EtcdServer[]}
   */
  servers(timeUs) {
    return this.picture.servers.map((id) => {
      const span = this.spans.find((span) => span.lane === id && covers(span, timeUs));
      return { id, what: span?.what ?? "follower", term: span?.term ?? 0 };
    });
  }

  /**
   * Can etcd store anything? That takes a leader and a majority of its servers.
   * @param {number} timeUs
   */
  canStore(timeUs) {
    const servers = this.servers(timeUs);
    const running = servers.filter(({ what }) => what !== "crashed");
    return running.some(({ what }) => what === "leads") && running.length > servers.length / 2;
  }

  // Marks

  /**
   * Return the time of the last mark before a time, or 0.
   * @param {number} timeUs
   */
  previousMarkUs(timeUs) {
    return this.picture.marks.findLast(({ at }) => at < timeUs)?.at ?? 0;
  }

  /**
   * Return the time of the first mark after a time, or the end of the history.
   * @param {number} timeUs
   */
  nextMarkUs(timeUs) {
    return this.picture.marks.find(({ at }) => at > timeUs)?.at ?? this.nowUs;
  }

  /**
   * Return the times at which the story goes on, in order: a pod changes its state, etcd changes its leader, the first
   * write is refused, or the first seat is sold twice.
   */
  turningPoints() {
    const spans = this.spans.filter(({ lane, what }) => this.picture.pods.includes(lane) || what === "leads");
    const firstRefusal = this.picture.marks.find(({ what }) => what === "rejected");
    const firstDoubleSale = this.doubleSales(this.nowUs).at(0);
    const times = [...spans.flatMap(({ from, to }) => [from, to]), firstRefusal?.at, firstDoubleSale?.at]
      .filter((timeUs) => typeof timeUs === "number")
      .filter((timeUs) => timeUs <= this.nowUs)
      .sort((a, b) => a - b);
    return times.filter((timeUs, index) => (times[index + 1] ?? Infinity) - timeUs > SAME_MOMENT_US);
  }

  /**
   * Describe the latest important mark at a time, or return "".
   * @param {number} timeUs
   */
  latestEventText(timeUs) {
    const mark = this.picture.marks.findLast(({ at, what }) => at <= timeUs && !ROUTINE_MARKS.has(what));
    return mark ? `${secondsText(mark.at)}: ${mark.text}` : "";
  }

  /**
   * Return the times at which several pods have a span of this kind at once. Cut the time into pieces wherever a span
   * begins or ends, and join neighbouring pieces that have the same pods.
   * @param {string} what
   * @returns {Overlap[]}
   */
  #overlapsOf(what) {
    const spans = this.spans.filter((span) => span.what === what);
    const edges = spans.flatMap(({ from, to }) => [from, Math.min(to ?? this.nowUs, this.nowUs)]);
    const cuts = [...new Set(edges)].sort((a, b) => a - b);
    /** @type {Overlap[]} */
    const overlaps = [];
    for (let index = 1; index < cuts.length; index += 1) {
      const from = cuts[index - 1];
      const to = cuts[index];
      const lanes = spans.filter((span) => covers(span, from)).map(({ lane }) => lane);
      if (lanes.length < 2) continue;
      const previous = overlaps.at(-1);
      if (previous?.to === from && previous.lanes.join() === lanes.join()) previous.to = to;
      else overlaps.push({ from, to, lanes, what });
    }
    return overlaps;
  }
}

/**
 * @param {Span} span
 * @param {number} timeUs
 */
function covers({ from, to }, timeUs) {
  return from <= timeUs && (to === null || timeUs < to);
}

/** @param {Version | undefined} version */
function renewTimeOf(version) {
  const [, value] = version?.fields.find(([name]) => name === "renewTime") ?? [];
  return value;
}
