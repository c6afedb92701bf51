/** What a question card shows, given the reader's guess and its mark. Nothing here needs a page. */

/**
 * An answer that the reader can choose. It may have an explanation, a run, and a picture in place of its words.
 * @typedef {{key: string, words: string, because?: string, runs?: boolean, picture?: Value}} Choice
 */
/**
 * How a question turned out.
 * @typedef {object} Mark
 * @property {string[]} rightKeys
 * @property {boolean} isRight whether the guess is right
 * @property {boolean} wasShown whether the reader has seen the answer happen
 * @property {string[]} [unknownKeys] the answers that are neither proved nor refuted
 * @property {string} [words] what happened, if the answers have no explanations
 */
/**
 * @typedef {object} GuessState
 * @property {Choice[]} choices
 * @property {string[]} keys the chosen answers
 * @property {Mark} [mark]
 */
/**
 * An answer is not chosen, chosen but not marked, marked as wrong, or marked as right.
 * @typedef {"open" | "guess" | "wrong" | "right"} ChoiceLook
 */

/** A guess at a question whose answer is known in advance. */
export class SimpleGuess {
  /** @type {string[]} */
  keys = [];
  /** @type {Mark | undefined} */
  mark;
  isLocked = false;

  /** @param {QuizAnswer[]} answers */
  constructor(answers) {
    this.answers = answers;
    this.choices = choicesAmong(answers);
  }

  /**
   * Make a guess or change it, unless it is locked.
   * @param {string} key
   */
  choose(key) {
    if (!this.isLocked && this.choices.some((choice) => choice.key === key)) this.keys = [key];
  }

  /** Make the guess final, because the answer is about to be shown. A reader who has not guessed still can. */
  commit() {
    this.isLocked ||= this.keys.length > 0;
  }

  /**
   * Mark the guess, and lock it for good.
   * @param {{wasShown: boolean}} how
   */
  decide({ wasShown }) {
    const rightKeys = rightKeysAmong(this.answers);
    this.mark = { rightKeys, wasShown, isRight: rightKeys.includes(this.keys[0]) };
    this.isLocked = true;
  }
}

/**
 * Return the answers that count as a guess. The key of each is its position among all answers.
 * @param {QuizAnswer[]} answers
 * @returns {Choice[]}
 */
export function choicesAmong(answers) {
  return answers.flatMap(({ text, because, runs, is_hint }, number) =>
    is_hint ? [] : [{ key: String(number), words: text, because, runs }]
  );
}

/** @param {QuizAnswer[]} answers */
export function rightKeysAmong(answers) {
  return answers.flatMap(({ right }, number) => (right ? [String(number)] : []));
}

/**
 * @param {GuessState} state
 * @param {string} key
 * @returns {ChoiceLook}
 */
export function lookOf({ keys, mark }, key) {
  if (mark?.rightKeys.includes(key)) return "right";
  if (!keys.includes(key)) return "open";
  return !mark || mark.unknownKeys?.includes(key) ? "guess" : "wrong";
}

/**
 * Return the words on an answer's upper edge, or "".
 * @param {GuessState} state
 * @param {string} key
 */
export function tagOf({ keys, mark }, key) {
  const isGuessed = keys.includes(key);
  if (!mark?.rightKeys.includes(key)) return isGuessed ? "Your guess" : "";
  if (isGuessed) return "You guessed it";
  return mark.wasShown ? "What happened" : "The answer";
}

/**
 * Return when an answer's explanation is shown. Only one is "always" shown: the one that the reader has asked for, or
 * else that of the right answer.
 * @param {GuessState} state
 * @param {Choice} choice
 * @param {string} [askedKey] the answer whose explanation the reader has asked for
 * @returns {"never" | "always" | "if-room" | "on-request"}
 */
export function whenExplained(state, { key, because, runs }, askedKey) {
  if (!state.mark || !(because || runs)) return "never";
  if (key === (askedKey ?? state.mark.rightKeys[0])) return "always";
  return lookOf(state, key) === "open" ? "on-request" : "if-room";
}

/**
 * Return whether the guess is right, in words. Without a guess or a mark, return "".
 * @param {GuessState} state
 */
export function markInWords({ keys, mark }) {
  if (!mark || !keys.length) return "";
  return mark.isRight ? "✓ Right." : "✗ Not quite.";
}

/**
 * Return the reasons for the mark, or the explanation of the wrong answer that the reader has asked about.
 * @param {GuessState} state
 * @param {string} [askedKey]
 */
export function reasonsInWords(state, askedKey) {
  const { choices, mark } = state;
  if (!mark) return "";
  if (mark.words) return mark.words;
  const right = choices.filter(({ key }) => lookOf(state, key) === "right");
  const asked = choices.find(({ key }) => key === askedKey);
  if (asked && !right.includes(asked)) return `Why not “${asked.words}”? ${asked.because}`;
  const wrong = choices.filter(({ key }) => lookOf(state, key) === "wrong");
  return [
    ...wrong.map(({ because }) => because),
    ...right.map(({ words, because }) => `The answer is “${words}”. ${because}`),
  ].join(" ");
}
