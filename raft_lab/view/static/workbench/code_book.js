/** The code that the kernel has sent. All views of a session share one book, and the notebook saves it with the tape. */

import { packChunk, unpackChunk } from "../common/chunks.js";

/** We ask for the code of this many steps on each side of one that we lack. */
const NEIGHBOURS = 3;
/** As in session.py. Of such a run, we fetch all steps, a few at a time, so that a saved notebook has them. */
const SHORT_RUN = 120;
/** In a longer run, nobody counts how often a line runs. */
const LONGEST_COUNTED_RUN = 300;

/** @type {WeakMap<Session, CodeBook>} */
const books = new WeakMap();

/**
 * @param {Session} session
 * @param {Model} model
 */
export function bookOf(session, model) {
  const book = books.get(session) ?? new CodeBook(session, model.get("tape")?.code);
  books.set(session, book);
  return book;
}

export class CodeBook {
  /** @type {Record<number, CodeFunction>} */
  functions = {};
  /** @type {RunNotes} */
  notes = { end: 0, opens_at: null, wrong_step: null, stall: "" };
  /** @type {CodeNews["differences"]} */
  differences = [];
  /** @type {CodeNews["failing"]} */
  failing;
  /** Has a view gone to the step at which the check wants the workbench to open? */
  hasOpened = false;
  #isLoaded = false;
  #isAllCompared = true;
  /** @type {Map<number, StepCode>} */
  #steps = new Map();
  /** The number of our latest request for code or comparisons, until it is answered. */
  #request = 0;

  /**
   * @param {Session} session
   * @param {string} [chunk]
   */
  constructor(session, chunk) {
    this.session = session;
    const unpacked = chunk ? unpackChunk(chunk).catch(() => []) : Promise.resolve([]);
    /** Resolves when the saved code has been unpacked. */
    this.loaded = unpacked.then(([news]) => {
      const [steps, differences] = [this.#steps, this.differences]; // the kernel's are newer
      this.#steps = new Map();
      if (news) this.#add(news);
      this.#steps = new Map([...this.#steps, ...steps]);
      if (differences.length) this.differences = differences;
      this.#isLoaded = true;
    });
    session.saved.packCode = () => this.loaded.then(() => this.#packed());
  }

  /** @param {{code?: CodeNews, heard?: number}} message from the kernel */
  receive({ code, heard = 0 }) {
    if (heard >= this.#request) this.#request = 0;
    if (!code) return;
    this.#add(code);
    if (code.steps.length) this.session.saved.saveSoon();
  }

  /** @param {CodeNews} news */
  #add({ functions, steps, differences, is_all_compared, failing, notes }) {
    Object.assign(this.functions, functions);
    for (const code of steps) this.#steps.set(code.step, code);
    this.differences = differences;
    this.#isAllCompared = is_all_compared;
    this.failing = failing ?? this.failing;
    this.notes = notes ?? this.notes;
  }

  #packed() {
    const { functions, differences, failing, notes } = this;
    const steps = [...this.#steps.values()].filter(({ step }) => this.session.tape.has(step));
    const news = { functions, steps, differences, is_all_compared: true, failing, notes };
    return packChunk(/** @type {any[]} */ ([news]));
  }

  /**
   * Return a step's code, if we have it and all its functions.
   * @param {number} id
   */
  codeOf(id) {
    const code = this.#steps.get(id);
    const numbers = code ? [...code.own, ...code.blocks.map((block) => block.function)] : [];
    return numbers.every((number) => this.functions[number]) ? code : undefined;
  }

  /** Ask for the code that we lack around the step on screen or in a short run, or else for more comparisons with Raft. */
  fetchMissing() {
    const { tape, cursor, isReadOnly, kernel, confirmedSize } = this.session;
    if (this.#request || isReadOnly || !this.#isLoaded) return;
    const depth = tape.depth(cursor);
    const near = tape.branch.slice(Math.max(0, depth - NEIGHBOURS), depth + NEIGHBOURS + 1);
    const wanted = tape.size <= SHORT_RUN ? new Set([cursor, ...near, ...tape.branch]) : [cursor, ...near];
    const steps = [...wanted].filter((id) => id < confirmedSize && !this.codeOf(id));
    const functions = Object.keys(this.functions).map(Number);
    if (steps.length) this.#request = kernel.ask({ do: "code", steps, functions });
    else if (!this.#isAllCompared) this.#request = kernel.ask({ do: "compare" });
  }

  /** Do we have the code of the whole run, so that we know how often each line runs? */
  get isComplete() {
    const { branch, first } = this.session.tape;
    return first === 0 && branch.length <= LONGEST_COUNTED_RUN && branch.every((id) => this.#steps.has(id));
  }

  /**
   * Return the steps that run a line, as far as we have their code.
   * @param {number} id of the function
   * @param {number} line
   */
  stepsThatRun(id, line) {
    const { tape } = this.session;
    const runsIt = (/** @type {CodeBlock} */ block) => block.function === id && block.ran.includes(line);
    const codes = [...this.#steps.values()].filter(({ step, blocks }) => tape.isOnBranch(step) && blocks.some(runsIt));
    return codes.map(({ step }) => step).sort((a, b) => a - b);
  }
}
