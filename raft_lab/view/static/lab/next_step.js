/** What a lab asks of its reader now. That one control stands out, and while the lab leads the reader, the others are hidden. */

/**
 * @typedef {object} NextStep
 * @property {string} [asksFor] the label of a button, or the name of something in the picture. With "", no button stands out.
 *   Without it, the main button does.
 * @property {string} [awaits] what the reader must do before the main button leads on
 * @property {boolean} [hasEnded] whether the reader is done, and may simply read on
 * @property {boolean} isGuided whether a question or a tour needs none of the usual controls
 */

/** A goal can ask for these in the main button's place. */
const MAIN_BUTTONS = ["Step", "Play", "Next event", "Back"];

/**
 * @param {import("./lab.js").Lab} lab
 * @returns {NextStep}
 */
export function nextStepOf({ session, tour, parts, model, narrator, controls }) {
  const { guide, cursor } = session;
  const { verdict, ask, hasOwnButton } = model.get("options") ?? {};
  /** @type {import("./tasks.js").GoalProgress | undefined} */
  const goal = model.get("progress");
  const mayHideControls = !parts.showsSingleSteps;

  if (controls.awaitsUser) return { asksFor: "", awaits: "finish the form first", isGuided: false };
  if (hasOwnButton) return { asksFor: "", isGuided: false }; // the widget around the lab has the main button
  if (session.telling.run.kind === "story" && narrator.action) return { isGuided: false }; // the reader may step in
  if (narrator.action) return { isGuided: mayHideControls && narrator.leadsOn && session.telling.isFollowed };
  if (tour.isOpen) return { asksFor: tour.invited, isGuided: mayHideControls && !tour.hasBeenLeft };
  if (goal?.task && !goal.solved && !guide.action?.isReady) {
    const asksFor = askedByGoal(goal, session);
    const isForMainButton = asksFor === undefined || MAIN_BUTTONS.includes(asksFor);
    return { asksFor, awaits: isForMainButton ? undefined : "you act first", isGuided: false };
  }
  if (guide.isOpen) {
    return { asksFor: guide.action?.isReady ? undefined : "", isGuided: mayHideControls && Boolean(guide.isLeading) };
  }
  const isAtVerdict = verdict && (session.telling.stop || cursor === session.tape.tip);
  const isDone = Boolean(ask || tour.plan || goal?.solved) && !parts.leadsWith("play");
  if (!isDone && !isAtVerdict) return { isGuided: false };
  const hasActed = tour.plan ? tour.hasBeenLeft : !session.telling.isFollowed && cursor !== ask?.at;
  return { asksFor: "", hasEnded: !hasActed, isGuided: false };
}

/**
 * Return what a goal asks for. If it names nothing, and no message is on its way at first, the reader must begin by acting.
 * @param {import("./tasks.js").GoalProgress} goal
 * @param {Session} session
 */
function askedByGoal({ asks_for }, { tape, cursor, frame }) {
  if (asks_for) return asks_for;
  return tape.depth(cursor) === 0 && Object.keys(frame.messages).length === 0 ? "" : undefined;
}
