/** The types of the workbench. Fields in snake_case are named in view/workbench/. */

/** A function. It has no rows if its text is withheld or missing. `file` is "" for a student's function. */
type CodeFunction = { name: string; file: string; rows: CodeRow[]; is_subject?: boolean; is_in_own_file?: boolean };

/** A line of a function. `statement` is the first line of its statement, or 0 for a line such as `else:`. */
type CodeRow = { number: number; text: string; statement: number; is_unreached?: boolean };

/** A part of a line. */
type CodeSpan = { line: number; from: number; to: number };

/** A value below its name. Only one with a `place` has an origin. */
type CodeValue = CodeSpan & { text: string; place?: number };

type CodeChange = { key: string; old: string; new: string };

type CodeMessage = { kind: string; src: string; dst: string; fields: Record<string, string> };

/** A statement that ran. */
interface CodeLine {
  visit: number;
  truth?: boolean;
  values?: CodeValue[];
  /** The parts of its condition that decided it. */
  tests?: CodeSpan[];
  changes?: CodeChange[];
  /** What it returned, or gave to its variables. */
  result?: string;
  /** What a `case`, or an `if` on one line, has decided. */
  decision?: string;
  /** Words on when it ran, such as "in step 4". */
  remark?: string;
  printed?: string;
  error?: string;
  /** The line that answers a question, or a condition that let that line run. */
  mark?: "marked" | "guard";
}

/** One call of a function. */
interface CodeBlock {
  function: number;
  /** By the number of the statement's first line. */
  lines: Record<string, CodeLine>;
  /** The statements that ran in any call of this step. */
  ran: number[];
  effects: CodeChange[];
  /** Which call this is, and how many there were. */
  call?: [number, number];
  /** Of a student's function with several calls, the latest ones and the one in `lines`. */
  each_call?: { number: number; lines: Record<string, CodeLine> }[];
  unread?: CodeValue[];
  is_marked?: boolean;
  /** Whether it is our answer to a task, which opens only on request. */
  is_folded?: boolean;
  /** Whether it only works around the handlers. Such blocks come last, and are closed at first. */
  is_layer?: boolean;
}

/** The code of one step. */
interface StepCode {
  step: number;
  actor: string;
  event: { message?: CodeMessage; words?: string };
  blocks: CodeBlock[];
  /** All of the student's functions. */
  own: number[];
  changes: CodeChange[];
  sends: CodeMessage[];
  /** Why lines are missing, or "". */
  obstacle: string;
}

/** What a check knows about the run. `end` is its last step. */
interface RunNotes {
  end: number;
  opens_at: number | null;
  wrong_step: number | null;
  stall: string;
  /** The answer to "Why?" at the step `asked_at`, if the run goes wrong in the student's code. */
  why?: { asked_at: number; causes: Cause[] };
  edit?: { before: StepCode; now: number; ending_before: string; ending_now: string };
}

/** What each message of the kernel adds. */
interface CodeNews {
  /** Those that we may lack, by their numbers. */
  functions: Record<number, CodeFunction>;
  steps: StepCode[];
  /** The steps that differ from Raft's, as far as the kernel has compared them. */
  differences: { step: number; words: string }[];
  is_all_compared: boolean;
  /** The code of a step that cannot happen, because its handler fails. */
  failing?: { after: number; code: StepCode; causes?: Cause[] };
  notes?: RunNotes;
}

/** What the reader has clicked. */
type WhyQuestion =
  & { how?: "set" | "stayed"; step?: number }
  & (
    | { about: "ending" | "step" }
    | { about: "field"; server: string; key: string }
    | { about: "received"; key: string }
    | { about: "sent"; place: number; key: string }
    | { about: "value"; visit: number; place: number }
  );

/** A place in the run. `words` have `code` between backticks, and `skipped` is the line that did not run. */
type Hop = { words: string; place: string; code: StepCode; skipped?: { function: number; line: number } };

/** What one press of the blue button shows. In `fact`, ①, ② and ③ stand for the `marks`. */
interface Cause {
  headline: string;
  fact: string;
  code: StepCode;
  marks: { function: number; line: number }[];
  is_about_a_method: boolean;
}

/** The kernel's answer: causes, a hop, a remark about why there is none, or the progress of a search. */
interface BenchAnswer {
  ticket: string;
  causes?: Cause[];
  hop?: Hop;
  remark?: string;
  /** The other question that one can ask about a field. */
  other?: "set" | "stayed" | "";
  /** Whether a search has found its line. Otherwise, the hop is the condition that kept it from running. */
  has_run?: boolean;
  searched?: number;
  total?: number;
}

/** The answers so far. `origin` is the step at which the first question was asked. */
interface Trail {
  start: string;
  isHarm: boolean;
  origin: number;
  stops: { hop: Hop; question?: WhyQuestion; other?: BenchAnswer["other"] }[];
}

/** What a click on a value does. `words` can begin a trail's sentence. */
type AskWhy = (question: WhyQuestion, words: string) => void;

/** A function as the pane shows it. `hidden` has the numbers of the rows that are folded away. */
interface Listing {
  key: string;
  id: number;
  source: CodeFunction;
  block?: CodeBlock;
  isOpen: boolean;
  hidden: Set<number>;
  /** The line that did not run, if the trail is about that. */
  skipped?: number;
  /** After an edit, which version this is, and the lines that only it has. */
  version?: "before" | "now";
  added?: Set<number>;
}

/** What a listing needs of its workbench. */
interface ListingBench {
  trail?: Trail;
  cause?: Pick<Cause, "marks">;
  askWhy: AskWhy;
  runTo(id: number, line: number): void;
  book: { stepsThatRun(id: number, line: number): number[] };
}
