import assert from "node:assert/strict";
import {
  lookOf,
  markInWords,
  reasonsInWords,
  SimpleGuess,
  tagOf,
  whenExplained,
} from "../../../raft_lab/view/static/frame/question_state.js";

const [HINT, WRONG, RIGHT, OTHER] = ["0", "1", "2", "3"];

/** @param {...string} keys the answers that the reader clicks */
function guessAfter(...keys) {
  const guess = new SimpleGuess([
    { text: "Help", right: false, because: "Count.", is_hint: true },
    { text: "One", right: false, because: "Too few." },
    { text: "Two", right: true, because: "A majority." },
    { text: "Three", right: false, because: "Too many." },
  ]);
  for (const key of keys) guess.choose(key);
  return guess;
}

Deno.test("a guess can be changed, and gives nothing away", () => {
  const guess = guessAfter(WRONG, RIGHT);
  assert.deepEqual(guess.choices.map(({ key }) => lookOf(guess, key)), ["open", "guess", "open"]);
  assert.deepEqual([tagOf(guess, RIGHT), markInWords(guess), reasonsInWords(guess)], ["Your guess", "", ""]);
  assert.ok(guess.choices.every((choice) => whenExplained(guess, choice) === "never"));
});

Deno.test("a hint or an unknown answer is no guess", () => {
  assert.deepEqual(guessAfter(HINT, "-1").keys, []);
});

Deno.test("a wrong guess never becomes right", () => {
  const guess = guessAfter(WRONG);
  guess.decide({ wasShown: true });
  guess.choose(RIGHT);
  guess.decide({ wasShown: true });
  assert.equal(markInWords(guess), "✗ Not quite.");
  assert.deepEqual(guess.choices.map(({ key }) => tagOf(guess, key)), ["Your guess", "What happened", ""]);
});

Deno.test("finding out locks a guess, but only if there is one", () => {
  const guess = guessAfter();
  guess.commit();
  guess.choose(WRONG);
  guess.commit();
  guess.choose(RIGHT);
  assert.deepEqual(guess.keys, [WRONG]);
});

Deno.test("a reader who has seen the answer cannot guess it", () => {
  const guess = guessAfter();
  guess.decide({ wasShown: false });
  guess.choose(RIGHT);
  assert.deepEqual([markInWords(guess), tagOf(guess, RIGHT)], ["", "The answer"]);
});

Deno.test("one explanation has priority, and the reader can choose which", () => {
  const guess = guessAfter(WRONG);
  guess.decide({ wasShown: true });
  assert.deepEqual(guess.choices.map((choice) => whenExplained(guess, choice)), ["if-room", "always", "on-request"]);
  assert.equal(reasonsInWords(guess), "Too few. The answer is “Two”. A majority.");

  assert.deepEqual(guess.choices.map((choice) => whenExplained(guess, choice, OTHER)), [
    "if-room",
    "if-room",
    "always",
  ]);
  assert.equal(reasonsInWords(guess, OTHER), "Why not “Three”? Too many.");
});
