/** Types that several scripts use. */

/** A log entry. */
interface Entry { term: number; text: string; kind: string }
/** What a leader knows about another server. */
interface Progress { next_index: number; match_index: number; acked_round?: number }

/** A text, an existing element, or a description of an element. */
type Content = string | Part | ChildNode;
/** What templates accept. */
type Value = Content | number | boolean | null | undefined | ((event: any) => void) | readonly Value[];
interface Part {
  tag: string; key?: string; attributes: Record<string, string | number | null>; content: Content[];
  listeners: Record<string, (event: any) => void>; // by event
}

interface Server {
  role: string; crashed: boolean; term: number; voted_for: string; leader_id: string; votes: Record<string, boolean>;
  log: Record<string, Entry>; first_index: number; last_index: number; commit_index: number; last_applied: number;
  progress: Record<string, Progress>; timer: { kind: string; from_us: number; due_us: number };
  can: Record<string, string>; // for each action, why it is impossible now, or ""
  durable_index?: number;
  waiting?: number; // messages that wait for the disk
  snapshot?: { index: number; term: number; configuration: string }; // what replaces the beginning of its log
  reads?: Record<string, number>; // a leader's open reads, with the round of heartbeats that each waits for
  round?: number; // the latest round that a read asked for
  machine?: Record<string, string>; configuration?: string; sessions?: Record<string, string>; extra?: Record<string, string>;
  due: Record<string, number>; // when each of its timers runs out, by the action that follows
}

interface Message {
  kind: string; src: string; dst: string; term: number; reply: boolean; ok: boolean; heartbeat: boolean; label: string;
  text: string; fields: Record<string, string>; sent_us: number; due_us: number; held: boolean; can: Record<string, string>;
}

/** What the picture of a message depends on. */
type MessageLook = Pick<Message, "kind" | "reply" | "ok" | "heartbeat">;

/** The whole state after a step. */
interface Frame {
  time_us: number; servers: Record<string, Server>; messages: Record<string, Message>; cuts: Record<string, boolean>;
  quorum: { voters: string[]; old: string[]; learners: string[] }; invariants: Record<string, string>; next: string;
  latencies?: Record<string, number>; // in milliseconds, of links that are slow or whose latency was set
  store?: Store; // the key-value store, if the cluster has one
  modified?: string; // how the run differs from plain Raft
  rules?: Record<string, boolean>; // which are on
  lacks?: string[]; // what a program does not support: verbs, and "learners"
}

interface Step {
  id: number; parent: number; frame?: Frame; patch?: unknown; verb: string; actor: string; message: string; sentence: string;
  rule: string; section: string; code: string; marks: string[];
  ask?: { kind: "propose" | "read"; what: string; id?: string }; // what a client asked for at this step
  answers?: { kind: "accepted" | "rejected" | "applied" | "read"; index?: number; term?: number; what?: string; id?: string }[];
  share?: string; // its part of the line of text that describes the run
  shareEnd?: string; // the last part of that line, if it ends at this step
  timed?: boolean;
  chosen?: string; // what the user chose to do at this step; "" if it happened because it was due
}

type Act = (...acts: [verb: string, args: unknown[]][]) => void;

interface Action {
  verb: string; name: string;
  reason: string; // why it is impossible now, or ""
  acts: [verb: string, args: unknown[]][]; // what the kernel is asked to do
}

/** a message; `to` is -1 while it is in flight */
type Arrow = {id: string, message: Message, from: number, to: number, lost: boolean, beat: boolean};

type Ballot = "granted" | "refused" | "reply" | "asked" | "nothing";

type Chord = {from: Point, bend: Point, to: Point, start: number, end: number, length: number, side: Point};

/** one majority: its members, those that count first, and how many are needed */
type Count = {name: string, members: {id: string, counts: boolean}[], have: number, need: number};

/** the positions in the diagram */
interface Ground {
  x: (depth: number) => number; // of a step
  lanes: Map<string, number>; // the y of each server's lane
  bottom: number;
  cursor: number; // the depth of the step on screen
  last: number; // the depth of the last step
  left: number; // how far it is scrolled
  chosen: Set<number> | null; // the depths to highlight, or null for all
}

type Happening = {depth: number, id: number, lane: string, verb: string, sent: string[], got: string, marks: string[], commits: string[], quiet: boolean};

/** from one station to the next; `stops` if the request gets lost on it */
type Leg = {moves: [from: string, to: string][], label: string, words: string, stops: boolean};

type LegendItem = [picture: Content[], words: string];

/** `way` lists the places that a write to the record reached, or is null; see marks.py */
type Mark = {lane: string, what: string, at: number, pod: string, short: string, text: string, way: string[] | null};

/** anywidget's model of a view */
interface Model {
  get: (name: string) => any; set: (name: string, value: any) => void; send: (content: any) => void;
  on: (event: string, call: (...args: any[]) => void) => void; off: (event: string, call: (...args: any[]) => void) => void;
  widget_manager?: any; // in JupyterLab and Notebook, its context is the notebook
  comm_live?: boolean; // whether a kernel is connected; missing if the host does not say
}

type News = "cursor" | "steps" | "notice" | "play" | "glide" | "kernel" | "asked";

/** a client's request; `to` and `point` are -1 while unknown */
type Operation = {from: number, to: number, point: number, words: string, outcome: string, row: number, index: number, term: number, key: string, server: string};

type Overlap = {from: number, to: number, lanes: string[], what: string};

interface Picture {
  now_us: number;
  live?: {paused: boolean} | null; // whether the cluster's time passes by itself
  title: string; object: string; key: string; pods: string[]; clocks: Record<string, string>;
  spans: Span[]; open: Span[]; marks: Mark[]; versions: Version[]; servers: string[];
  code?: string; // the line of Python that does the same as the last click
  script: string; // and the lines for all clicks
  step: number; // the cluster's present one
  runs: {tip: number, title: string}[]; run: number; // all branches by their last steps, and the present one
  result?: string; // what came out of a trial
  replaces?: boolean; // whether the run before was another one, or was changed in its past
}

type Point = {x: number, y: number};

/** what the ring shows besides the frame: the message that a step lost, the ballots, and each server's changed fields */
type RingNews = {lost?: Message, ballots: Record<string, Record<string, Ballot>>, changed: Record<string, string>};

type Row = {y: number, height: number};

type Rule = {name: string, section: string, statement: string, protects: string, optional: boolean};

/** a `to` of null means that it has not ended */
type Span = {lane: string, what: string, from: number, to: number | null, text: string, term: number};

/** a period with one role and term; it lasts until the next one begins */
type Stretch = {from: number, role: string, term: number};

type Subject = {kind: "server", id: string} | {kind: "message", id: string} | {kind: "link", a: string, b: string};

/** the majorities that one decision needs: one, or two in a joint configuration */
type Tally = {about: string, unit: "vote" | "pre-vote" | "answer" | "copy", counts: Count[], anonymous?: boolean};

type TapeState = {steps?: Step[], packed?: string[], cursor: number, title?: string, names?: Record<string, string>};

/** `changes` is the number of legs after which the record changes, or the request is refused */
type Way = {at: number, legs: Leg[], changes: number};

type Version = {at: number, by: string, revision: number, holder: string, until: number, stored: string, fields: [name: string, value: string, means: string][]};

/** asks the kernel of an election */
type Ask = (wish: Record<string, unknown>) => void;

type Asked = {kind: "winner" | "commit" | "overwritten", at: number, text: string, index?: number, term?: number};

type Box = {left: number, top: number, right: number, bottom: number};

/** by server; changes outside of servers are under "" */
type Changes = Record<string, Change[]>;

type Change = {field: string, words: string};

/** a change that may have happened */
type Possible = [field: string, happened: boolean, words: string];

/** old is empty unless the configuration is joint */
type Configuration = {voters: string[], old: string[], learners: string[]};

interface DemoState {
  time_us: number;
  pods: Pod[]; answers: {pod: string, name: string | null, leader: boolean, us: number, text: string}[]; kind: string; name: string; record: [name: string, value: string][];
  servers: {name: string, leads: boolean, down: boolean}[]; said: string;
}

/** a message that arrives, or a timer that runs out */
type Due = {key: string, subject: Subject & {id: string}, due: number, message?: Message, verb?: string};

type Field = [label: string, hint: string, text: (server: Server, frame: Frame, id: string) => string | number];

type KernelRequest =
  | {do: "act", verb: string, args: unknown[]} | {do: "step", count: number} | {do: "run", until: string}
  | {do: "answer", number: number} | {do: "name", step: number, name: string} | {do: "live", paused?: boolean, speed?: number};

type Key = {value: string, create_revision: number, mod_revision: number, version: number, lease: string};

type Mode = "focus" | "context" | "all";

/** a time and, during the slow motion, the request's leg and how much of it is done */
type Moment = {t: number, leg?: Leg | undefined, part: number, over: boolean};

type NoticeKind = "" | "refused" | "silent" | "dead";

/** the right answers, and what happened in words */
type Outcome = {right: string[], words: string};

/** what a `KernelLink` needs from its session */
interface Owner {
  tell: (news: "notice" | "play" | "kernel" | "asked") => void;
  hello: () => void; // asks for the steps that we missed
}

type Pod = {name: string, state: string, answer: string, leads: boolean, cut: boolean};

type SiteState = {key: string, colour: string, changes: {revision: number, type: string, value: string, before: string | null}[], member: string};

/** what to paint, in this order */
type Stages = {change: (repliesWait: number) => void, explain: () => void};

type Standing = "voter" | "learner" | "out";

interface Store {
  member: string; revision: number; compacted: number; hidden: number; revisions: Record<string, number>;
  keys: Record<string, Key>; leases: Record<string, {ttl: number, deadline_us: number, keys: string}>;
  last: {text: string, outcome: string}; watches: Record<string, Watcher>;
}

/** `heard` is the number of our latest message that the kernel had read */
type Told = {steps: Step[], cursor: number, total: number, heard: number, first?: number, likely?: Step[], names?: Record<string, string>, live?: {paused: boolean, speed: number} | null};

/** a branch: its last step, the step where it left another (-1: none), and its own steps by depth */
type Track = {tip: number, from: number, row: number, steps: number[]};

/** what a tab shows */
interface View {
  element: HTMLElement;
  tools?: HTMLElement; // controls at the right end of the row of tabs
  update: (frame: Frame, before: Frame | undefined, changed: Record<string, string>) => void; // shows a step: its frame, the frame before it, and for each server the fields that the step changed
  fits?: (frame: Frame) => boolean; // whether there is anything to show; the tab is hidden if not
  width?: number; // the width of the tab in pixels, which is kept up to date
}

type Watcher = {what: string, member: string, revision: number, events: string[]};

// Each of these is declared in the script that it comes from.
type ElectionHistory = import("./elections/history.js").ElectionHistory;
type Faults = import("./lab/faults.js").Faults;
type Links = import("./ring/links.js").Links;
type Nodes = import("./ring/nodes.js").Nodes;
type Parts = import("./lab/parts.js").Parts;
type Scale = import("./elections/layout.js").Scale;
type Session = import("./run/session.js").Session;
type Tape = import("./run/tape.js").Tape;
