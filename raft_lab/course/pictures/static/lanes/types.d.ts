/** The data of course/pictures/lanes/, which explains it. Fields that are empty or false are left out. */
import type { Mood } from "../../../../view/static/art/people.js";
import type { Challenge, Tone } from "../handle.js";

interface OnLane {
  lane: string;
  begin: number;
  words?: string;
  note?: string;
}
export interface Bar extends OnLane {
  end: number;
  look: "solid" | "outline" | "dark" | "off" | "harmful" | "saving";
  hue: number | string;
  has_crown?: true;
  is_large?: true;
  entries?: Entry[];
  is_committed?: true;
}
export interface Timer extends OnLane {
  end: number;
  due: number;
  hue: number | string;
  shows_due?: true;
}
export interface Mark extends OnLane {
  face?: string;
  seat?: string;
  look: "slip" | "harmful" | "dot";
  anchor: "start" | "middle" | "end";
}
export interface Message {
  sender: string;
  receiver: string;
  begin: number;
  end: number;
  words?: string;
  look: "faint" | "plain" | "dragged" | "bold" | "harmful";
  fate?: "lost" | "bounced" | "refused" | "accepted";
  brief?: string;
  verdict?: string;
  seat?: string;
  entries?: Entry[];
}
export interface Parts {
  Bar: Bar;
  Timer: Timer;
  Tear: OnLane & { towards: string };
  Fence: OnLane;
  Message: Message;
  Mark: Mark;
  Band: { begin: number; end: number; words?: string };
}

export interface Ending {
  tone: Tone;
  stamp: string;
  people: { name: string; mood: Mood; seat?: string; says?: string }[];
  headline: string;
  reason: string;
  result: string;
}
export interface Run {
  at: number;
  handle: string;
  parts: { kind: keyof Parts }[];
  ending: Ending;
  spoken: string;
}
export interface Lane {
  name: string;
  note: string;
  is_person: boolean;
  hue: number | string;
  height: number;
  gap: number;
}
export interface Scene extends Challenge<Run> {
  lanes: Lane[];
  axis: { begin: number; end: number; ticks: [number, string][] };
  guide_to: string;
}
