/** The data of course/pictures/log_rows/. */

import type { Challenge, Outcome } from "../handle.js";

export interface Row {
  name: string;
  role: string;
  entries: Entry[];
  commit_index: number;
}

/** A log's place on the scale. A term or a length of 0 is not shown. */
export interface Mark {
  column: number;
  term: number;
  length: number;
}

export interface Scale {
  columns: number;
  sides: string[];
  marks: Record<string, Mark>;
}

export interface Ballot {
  candidate: string;
  votes: Record<string, boolean>;
  /** Without it, voters compare nothing, and have remarks: the reason for their vote, and what it costs them. */
  scale?: Scale;
  remarks?: Record<string, string[]>;
}

export interface Sale {
  has_won: boolean;
  order: Entry;
  is_kept: boolean;
  tickets: string[];
}

export interface Tally {
  entry: string;
  holders: string[];
  lists: { name: string; voters: string[]; is_asked: boolean }[];
}

export interface Copying {
  rows: { name: string; is_voter: boolean; terms: number[] }[];
  orders_index: number;
  wait_ms: number;
  is_waiting: boolean;
}

/** A shot has either `copying`, or `rows` with some of the other parts. */
export interface Shot extends Outcome {
  rows: Row[];
  counts?: { index: number; name: string; copies: number }[];
  past?: { term: number; words: string }[];
  ballot?: Ballot;
  sale?: Sale;
  has_ticket?: boolean;
  tally?: Tally;
  copying?: Copying;
}

export interface Scene extends Challenge<Shot> {
  label: string;
  positions: string[];
  stretches: { words: string; term: number; servers: string[] }[];
  story: { task: string; then: string; run: Shot }[];
}
