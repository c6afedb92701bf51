/** What course/pictures/programs/widget.py sends. Lines and steps refer to each other by their indexes. */

import type { Parts, Scene } from "../lanes/types.d.ts";

/** A statement that ran. The `place` of a value is the line that set its `variable`. */
export interface ProgramLine extends CodeLine {
  function: number;
  number: number;
  /** The step in which it ends, or null while it waits. */
  step: number | null;
  values: (CodeValue & { variable?: string })[];
}

export interface ProgramStep {
  lane: string;
  at: number;
  caption: string;
  request: string;
  lines: number[];
  waits_at: number | null;
  obstacle: string;
}

/** An answer to "Why?", or to a click on a value. It marks some lines, or a whole function. */
export interface ProgramAnswer {
  headline: string;
  fact: string;
  step: number;
  marks: number[];
  method: number | null;
}

export interface ProgramLanes extends Pick<Scene, "lanes" | "axis"> {
  parts: { kind: keyof Parts; begin: number; end?: number }[];
  span: number;
}

export interface ProgramRun {
  title: string;
  start: number;
  steps: ProgramStep[];
  lines: ProgramLine[];
  causes: ProgramAnswer[];
  functions: Record<number, CodeFunction>;
  picture?: ProgramLanes;
  lists?: [string, string[]][];
}
