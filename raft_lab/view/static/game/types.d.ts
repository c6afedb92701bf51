/** The types of the game. Fields in snake_case are named in view/game/. */

/** All that the game shows. */
interface GameState {
  /** It grows with each answer. */
  serial: number;
  /** The number of the request that it answers; see frame/kernel_link.js. */
  heard?: number;
  /** The levels on the map, in the order of play. It is empty for a level that is not one of ours. */
  levels: LevelOnMap[];
  /** Whether the player has not asked for a certain level, so that the map can come first. */
  may_open_map: boolean;
  level: GameLevel;
  phase: "playing" | "won" | "turning point" | "rematch over" | "ending" | "watching" | "judged";
  headline: string;
  text: string;
  /** After a win, what has happened in the last move. */
  winning_move: string;
  /** The present picture. */
  scene: Scene;
  /** The scenes that lead to it, with itself as the last. It is empty if the request has not changed the picture. */
  film: Scene[];
  /** The player's moves, or those that the player watches. In a rematch, `refusal` says why one is not possible. */
  line: { text: string; words: string; refusal: string }[];
  /** Whether these moves, or their rematch, are the level's solution that the game shows by itself. */
  is_demonstration: boolean;
  moves: GameMove[];
  /** How many pauses are left, after which hops the last move can pause, and after which it does. */
  pauses: { left: number; stops: { hops: number; name: string }[]; chosen: number | null };
  /** Why the level cannot be won any more, or "". */
  obstacle: string;
  /** Whether no customer is cheated at the end of the moves, or of their rematch. */
  is_harmless: boolean;
  /** In the level that cannot be won: the levels whose tricks the player can try, and what became of them. */
  tricks: { level: number; is_stopped: boolean }[];
  /** A sentence about the trick that the last move has tried, or "". */
  stopped: string;
  hint: string;
  /** The move that the hint is about, and how many moves to undo first. */
  advice: { undo: number; move: string; pause: number | null } | null;
  /** Why the request was refused, or "". */
  refusal: string;
  /** After a win, what follows the "#" in the address that challenges a friend. Otherwise "". */
  link: string;
  /** What is wrong with the link that has opened the game, or "". */
  link_problem: string;
  /** How many moves the challenger needed for this level. Python has made them again. */
  moves_to_beat: number | null;
  /** Only "Safe or not?" has this. */
  safety?: Safety;
}

/** See course/safety/session.py. */
interface Safety {
  /** It grows with each question. */
  number: number;
  /** What has happened before the change. */
  story: string;
  /** How many moves are enough if the change is unsafe. */
  enough: number;
  lengths: { moves: number; is_done: boolean }[];
  safe_ones: boolean[];
  has_hint: boolean;
  /** Whether the reader has called this unsafe change safe, or has given up. */
  has_missed: boolean;
  /** The last sentence of the verdict, or "" until the question is decided. */
  result: string;
  /** Which rule has stopped the reader's moves, or "". */
  warning: string;
  strip: SafetyStrip | null;
}

type SafetyStrip = import("./strip_panels.js").Strip & {
  drawings: string[];
  panel_width: number;
  parting: number;
  key: string;
};

/** What a page can ask of the game, in the model's "options". */
interface GameOptions {
  /** Whether a newcomer begins with the map, too. */
  opens_map?: boolean;
  /** Whether the player gets the tips again that this browser has seen. */
  repeats_tips?: boolean;
}

/** The answers that a site's build has recorded; see tools/website/game_answers.py. */
interface GameRecording {
  /** The state of a new game. */
  start: RecordedStep;
  /** For each position, the steps that lead on from it, by the values of their requests, as in "move tear S1". */
  positions: Record<string, Record<string, RecordedStep>>;
  parts: unknown[];
}

/** The name of the next position, and for each field of a `GameState`, the place of its value in `parts`. */
type RecordedStep = { next: string; answer: Record<string, number> };

/** The address that the player wanted to copy, and whether that worked. */
type Sharing = { address: string; isCopied: boolean };

type LevelOnMap = { number: number; title: string; par: number | null; is_for_visitors: boolean; remedy: string };

/** See `Level`, `Words` and `Board` in raft_lab/game. */
interface GameLevel {
  /** It is null for a level that is not one of ours. */
  number: number | null;
  title: string;
  flaw: string;
  remedy: string;
  goal: string;
  rule: { name: string; section: string } | null;
  par: number | null;
  is_for_visitors: boolean;
  servers: string[];
  customers: string[];
  tools: string[];
  pauses: number;
}

/** `names` are the servers and the customer in its text. `refusal` says why it is not possible now, or is "". */
type GameMove = { text: string; kind: string; names: string[]; refusal: string };

/** The picture after one hop. */
interface Scene extends Omit<Moment, "before"> {
  /** What became of the messages of the scene before. */
  arrivals: StepSummary[];
  /** In a level that draws disks, the customers whose orders are on each server's disk. */
  disks: Record<string, string[]>;
  /** How many hops of its move have passed. */
  hop?: number;
  /** In a rematch, the number of its move, from 0. */
  move?: number;
  /** What a server says in a speech bubble. */
  saying?: { server: string; text: string };
  /** What to say while the film plays. */
  words?: string;
}

type GameRequest =
  | { do: "move"; move: string }
  | { do: "pause"; hops: number | null }
  | { do: "open"; level: number }
  | { do: "demonstrate"; moves: number }
  | { do: "undo" | "start again" | "hint" | "rematch" | "finish rematch" | "give up" }
  | { do: "watch challenger" | "stop watching" }
  | { do: "safe" | "show the way" }
  | { do: "next" };

/** A request as the kernel link sends it. */
type NumberedRequest = GameRequest & { n: number };

/** A button in the picture. If it has several moves, the player chooses one. */
interface Handle {
  key: string;
  kind: string;
  /** The word on it, or "". */
  word: string;
  /** What screen readers call it. */
  label: string;
  box: Box;
  moves: GameMove[];
  /** Whether the picture already draws something there, so that the button itself is invisible. */
  isBare?: boolean;
  /** The server whose card the player must tap to see this button. */
  foldedInto?: string;
}

/** What the game adds to a plan of the picture. */
interface Plan {
  /** The places of each server's buttons. */
  buttons?: Map<string, Box[]>;
  /** Whether these buttons appear only after a tap on their server's card. */
  foldsButtons?: boolean;
}

/** A sentence or two that explain a control or a mark, and the key of the handle to point at, or "pauses". */
interface Tip {
  name: string;
  text: string;
  at: string;
  /** Whether it only tells something, and suggests no move. Its target then gets no ring. */
  isQuiet?: boolean;
}
