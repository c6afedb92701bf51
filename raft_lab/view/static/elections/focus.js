/** Which parts the picture shows. A lesson can name the few that it needs; "More" then brings back the rest. */

export class Parts {
  /**
   * @param {Picture} picture
   * @param {boolean} showsMore
   */
  constructor({ focus }, showsMore) {
    this.isBrief = focus !== undefined && !showsMore;
    this.controls = focus?.controls ?? [];
    this.showsEtcd = this.shows("Next request");
    /** Does the reader cause the trouble? Then the main button leads from one act to the next. */
    this.isHandsOn = this.isBrief && this.shows("Next leader");
    /** A lesson's story has only its own tools. */
    this.offersMore = !this.isHandsOn;
  }

  /** @param {string} label of a button or a drawer */
  shows(label) {
    return !this.isBrief || this.controls.includes(label);
  }
}

/**
 * Return what a hands-on picture asks for, with the label of its button; or undefined at the end.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @param {boolean} hasFollowedRequest
 * @returns {{words: string, label: string, podToCrash?: string} | undefined}
 */
export function nextTaskAt(history, timeUs, hasFollowedRequest) {
  const [worker] = history.podsWith("works", timeUs);
  if (!worker) return { words: "No pod works. *Let time pass* until one takes over.", label: "Next leader" };
  if (onlyLetsTimePass(history.picture.script)) {
    return { words: `*Crash ${worker}*, which runs the printer.`, label: `Crash ${worker}`, podToCrash: worker };
  }
  if (hasFollowedRequest) return undefined;
  return { words: "*Follow one request* from a pod to etcd and back.", label: "Next request" };
}

/**
 * Has the reader changed nothing since the picture opened?
 * @param {string} script
 */
function onlyLetsTimePass(script) {
  return script.split("\n").every((line) => line === "" || line.startsWith("electors.run("));
}
