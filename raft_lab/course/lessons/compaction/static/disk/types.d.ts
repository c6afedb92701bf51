/** What course/lessons/compaction/pictures/disk.py sends. Its classes explain the fields. */

/** The owner of each seat, or the value of each variable. */
export type Table = Record<string, string>;

export type Slip = Entry & { index: number; fills?: string };

export interface Moment {
  headline: string;
  reason: string;
  instruction: string;
  button: string;
  flow: "" | "copy" | "load";
  note: string;
  stamp: string;
  /** It is null while the server is down. */
  memory: { last_applied: number; table: Table } | null;
  term: number;
  voted_for: string | null;
  snapshot: { index: number; term: number; table: Table };
  slips: Slip[];
}

export interface Story {
  title: string;
  server: string;
  has_seats: boolean;
  shows_vote: boolean;
  columns: Record<string, number>;
  last_index: number;
  runs: Moment[][];
  too_far: string;
  question?: { text: string; answers: QuizAnswer[] };
}
