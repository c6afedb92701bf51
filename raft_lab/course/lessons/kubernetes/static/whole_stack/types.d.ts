/** What pictures/whole_stack.py sends to its script. */

export type Layer = "printer" | "pods" | "store" | "raft";

export interface WholeStackState {
  /** Those of the latest move. The last one shows the present. */
  frames: Frame[];
  layers: Record<Layer, OwnLines>;
  way: "tour" | "attack" | "unrestricted";
  tag: string;
  steps: { text: string; label: string }[];
  ending: string;
  /** How many of the steps are done, or null if the reader has left the way. */
  position: number | null;
  refusal: string;
}

/** The student's part of a layer. `notes` name what is borrowed, and `html` has the lines, escaped by Python. */
export interface OwnLines {
  lines: number;
  whose: string;
  notes: string[];
  html: string;
}

export interface Frame extends Pick<StackFrame, "headline" | "reason" | "servers" | "record"> {
  time_s: number;
  tickets: Ticket[];
  sold_twice: number[];
  pods: { name: string; state: string; says: string }[];
  verbs: Record<string, ("crash" | "restart" | "pause" | "resume" | "timeout")[]>;
}

export interface Ticket {
  customer: string;
  seat: number;
  pod: string;
  token: number;
  entry: [index: number, term: number];
  is_refused: boolean;
  trail: Record<Layer, string>;
}
