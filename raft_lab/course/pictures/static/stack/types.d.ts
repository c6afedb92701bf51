/** What Python sends to the picture of the stack. course/pictures/stack/frames.py and film.py explain the fields. */

interface StackStory {
  task: string;
  ending: string;
  has_api: boolean;
  /** The number of the first frame that shows the logs. Unless it is 0, the first frame hides the API server, too. */
  logs_from: number;
  frames: StackFrame[];
  moves: StackMove[];
}

interface StackMove {
  text: string;
  label: string;
  watch: string;
  /** The number of the move's last frame. */
  end: number;
  /** The caption of its key step. Without one, that is the last frame's own. */
  summary?: { headline: string; reason: string };
}

interface StackFrame {
  headline: string;
  reason: string;
  note: string;
  cards: StackCard[];
  servers: StackServer[];
  record: { title: string; value: string; revision: number; annotation: string };
}

interface StackCard {
  name: string;
  says: string;
  look: "plain" | "leads" | "frozen" | "down" | "page" | "terminal";
  /** What was typed into a terminal. `says` is the answer. */
  command?: string;
  label: { words: string; kind: "request" | "answer" | "refusal" } | null;
  person: string;
  seat: number;
  is_refused: boolean;
  colour: string;
}

interface StackServer {
  name: string;
  term: number;
  role: string;
  /** "crashed", "paused", "cut off" or "". */
  trouble: string;
  /** During an election, its answer to a candidate whose log is behind; or "". */
  vote: string;
  /** The end of its log. */
  entries: StackEntry[];
  /** The indexes of committed entries that it has never had. */
  missed?: number[];
  /** The first committed write that it has erased. */
  erased: StackEntry | null;
}

/** Only an entry that writes the story's key has the optional fields. */
interface StackEntry extends Entry {
  index: number;
  is_committed: boolean;
  writer?: string;
  is_renewal?: boolean;
  has_failed?: boolean;
}
