/**
 * Types that several scripts use. Fields in snake_case, and all fields of what Python sends, are named on the Python
 * side.
 */

// Templates: see `markup` in common/dom.js

/** The description of an element. */
interface Part {
  tag: string;
  key?: string;
  attributes: Record<string, string | number | null>;
  /** By the name of the event. */
  listeners: Record<string, (event: any) => void>;
  content: Content[];
}

/** A text, a description of an element, or an existing element. */
type Content = string | Part | ChildNode;

/** What templates accept. */
type Value = Content | number | boolean | null | undefined | ((event: any) => void) | readonly Value[];

type Point = { x: number; y: number };

/** A rectangle by its edges. */
type Box = { left: number; top: number; right: number; bottom: number };

// Widgets

/** anywidget's model of a view. */
interface Model {
  get: (name: string) => any;
  set: (name: string, value: any) => void;
  send: (content: any) => void;
  on: (event: string, listener: (...args: any[]) => void) => void;
  off: (event: string, listener: (...args: any[]) => void) => void;
  /** In JupyterLab and Notebook, its context is the notebook. */
  widget_manager?: any;
  /** Whether a kernel is connected. It is missing if the host does not say. */
  comm_live?: boolean;
  /** Whether the host itself tells the user when answers are late, as a page of the site does. */
  is_patient?: boolean;
}

/** The functions that listen to a model, by event. */
type ModelListeners = Record<string, (...args: any[]) => void>;

// The state of a cluster, as view/lab/encoding/frames.py sends it

/** The whole state after a step. */
interface Frame {
  time_us: number;
  servers: Record<string, Server>;
  /** The messages in flight, by id. */
  messages: Record<string, Message>;
  /** The one-way links that are cut, by `linkKey`. */
  cuts: Record<string, boolean>;
  /** The members of the cluster. */
  quorum: Configuration;
  /** For each invariant, why it is broken, or "". */
  invariants: Record<string, string>;
  /** The event that is due next, in words, or "". */
  next: string;
  /** The milliseconds of the links that are slow or whose latency was set, by `linkKey`. */
  latencies?: Record<string, number>;
  /** The key-value store, if the cluster has one. */
  store?: Store;
  /** How the run differs from plain Raft. */
  modified?: string;
  /** Present unless the servers run Raft with majorities. */
  relative?: Relative;
  /** Whether the class has its own `has_quorum`. Then no number says how many servers are enough. */
  has_own_quorums?: boolean;
  /** For each rule, whether it is on. */
  rules?: Record<string, boolean>;
  /** If the servers are programs of their own, what they do not support: verbs, and "learners". */
  lacks?: string[];
  /** If the servers run a user's own program, the command that "Propose" offers. It may be "". */
  command?: string;
  /** Present if the picture has the shop's layer. */
  shop?: Shop;
  /** The clients to draw, each with its latest request, by name. */
  clients?: Record<string, Client>;
  /** How many more clients wait for an answer. */
  more_clients?: number;
  /** The worst promise that has been broken so far. */
  disaster?: Disaster;
}

/** One of Raft's relatives. */
interface Relative {
  /** Such as "Paxos" or "4 votes elect, 2 copies commit". */
  name: string;
  is_paxos: boolean;
  /** How many votes elect a leader, and how many copies commit an entry. Without them, a majority does. */
  elect?: number;
  commit?: number;
}

/** `wanted` is the seat that the latest order is about. */
type Shop = { wanted: string };

/** A customer of the shop, or any other client. */
interface Client {
  /** Clients are numbered from 0, in the order in which they first appeared. */
  rank: number;
  /** The server that it asked, or "" if it has not asked yet. */
  server: string;
  /** Whether it is a person. Other clients are drawn as terminals. */
  is_customer: boolean;
  /** Its request as it would be typed, such as "put /lock pod-a". */
  request: string;
  state: ClientState;
  /** Whether the run has named this customer in advance. Others who have not asked yet are only regulars. */
  is_expected?: boolean;
  /** What it was told, such as "OK" or "sold out", or "". */
  answer: string;
  /** The seats for which it has been sent tickets. */
  tickets: string[];
  /** A few words to follow its name: "waits", "has her ticket". */
  words: string;
  /** The index and the term of its entry, or 0 if it has none. */
  index: number;
  term: number;
  /** How far its request is from a majority. */
  copies?: Copies;
}

type ClientState =
  | "idle" // it has not asked yet
  | "waiting"
  | "at risk" // it waits, and its entry is being overwritten, or its server has crashed
  | "served" // it has a ticket, or another answer that it wanted
  | "refused" // it was told "sold out", or that the server does not lead
  | "lost"; // its entry is gone, and nothing was promised to it

/** The servers that have a client's entry, or that have confirmed the leader for its read. */
interface Copies {
  /** The words before the number, such as "Ben’s order is on". */
  about: string;
  /** One majority, or the old and the new one of a joint configuration. */
  counts: Count[];
  /** If every count has its majority and the client still waits, one sentence that says why. Otherwise "". */
  why: string;
  /** Whether a server has committed the entry. */
  is_committed?: boolean;
}

/** A broken promise. */
interface Disaster {
  /** The name of the invariant. */
  invariant: string;
  /** Two or three words for a stamp, such as "SOLD TWICE". */
  stamp: string;
  headline: string;
  reason: string;
  /** The names of the clients that were harmed. It is empty if no harm to a client is proven. */
  victims: string[];
  /** The servers whose states contradict the promise. */
  servers: string[];
  /** The seat that it is about, or "". */
  seat: string;
}

interface Server {
  /** In the game, the indexes of the one or two entries that its card shows in place of the latest one. */
  featured?: number[];
  /** "follower", "precandidate", "candidate" or "leader". Without Raft, it is "copy", "primary" or "backup". */
  role: string;
  /** For a server without terms, a few words for the head of its card, such as "was backup". */
  note?: string;
  /** For a primary or backup, what it concludes from the other's silence, in two short sentences. */
  thought?: string[];
  /** The latest command that it has applied, if its log does not have that. */
  latest?: Entry;
  /** In a run that was read from logs, what they do not tell about it: "role", "votes" or "log". */
  unknown?: string[];
  /** If it runs a user's own program, the data of that program in one line. */
  data?: string;
  /** Where it runs, if the cluster has regions. */
  region?: string;
  crashed: boolean;
  term: number;
  voted_for: string;
  leader_id: string;
  /** For a candidate, the servers that voted for it. */
  votes: Record<string, boolean>;
  /** The entries by index. */
  log: Record<string, Entry>;
  first_index: number;
  last_index: number;
  commit_index: number;
  /** While it is crashed, the commit index that it had before. */
  commit_index_before_crash?: number;
  last_applied: number;
  /** The last entry that is on disk. If it is missing, all are. */
  durable_index?: number;
  /** How many messages wait for the disk. */
  waiting?: number;
  snapshot?: Snapshot;
  /** The latest configuration in its log, as Python prints it. */
  configuration?: string;
  /** For a leader, what it knows about each other server. */
  progress: Record<string, Progress>;
  /** A leader's open reads, with the round of heartbeats that each waits for. */
  reads?: Record<string, number>;
  /** The latest round that a read asked for. */
  round?: number;
  /** The timer that its stopwatch shows. Its kind is "" if none runs. */
  timer: { kind: string; from_us: number; due_us: number };
  /** When each of its timers runs out, in microseconds, by the verb of the action that follows. */
  due: Record<string, number>;
  /** For the verb of each action, why it is impossible now, or "". */
  can: Record<string, string>;
  /** The content of its state machine. */
  machine?: Record<string, string>;
  /** What it remembers about each client. */
  sessions?: Record<string, string>;
  /** The fields that a subclass declares. */
  extra?: Record<string, string>;
}

/** A log entry. */
interface Entry {
  term: number;
  text: string;
  /** If the browser has asked for the whole of a long text, the shortened one that the other logs still have. */
  beginning?: string;
  /** "command", "no-op" or "configuration". In the game, an entry that opens a session is a "session". */
  kind: string;
  /** In Paxos, what tells it apart from other entries at its index, whatever their terms. */
  identity?: string;
  /** For a command, the two lines of its slip: "Ben" and "seat 14", or "/lock" and "= pod-a". The second can be "". */
  lines?: string[];
  /** For an order of the shop, the name of the customer. */
  customer?: string;
  /** What to call it after that name, if it is not an order. */
  noun?: string;
  /** For an order that this server has applied, what came of it: "sold", "sold out" and so on. */
  outcome?: string;
  /** In the game, the number that the customer has given to an order. */
  number?: number;
}

/** What replaces the beginning of a log. */
/** `contents` has ever shorter ways to say what is in the snapshot. */
type Snapshot = { index: number; term: number; configuration: string; contents?: string[] };

/** What a leader knows about another server. */
type Progress = { next_index: number; match_index: number; acked_round?: number };

/** The members of a cluster. `old` is empty unless the configuration is joint. */
type Configuration = { voters: string[]; old: string[]; learners: string[] };

interface Message {
  kind: string;
  src: string;
  dst: string;
  term: number;
  reply: boolean;
  /** For a reply, whether it says yes. */
  ok: boolean;
  heartbeat: boolean;
  /** A few words for pictures. */
  label: string;
  /** The entries that it carries, if there are any. `main` is the last command among them, or else the last one. */
  cargo?: { first_index: number; count: number; main: Entry; main_index: number };
  text: string;
  fields: Record<string, string>;
  sent_us: number;
  due_us: number;
  held: boolean;
  /** For the verb of each action, why it is impossible now, or "". */
  can: Record<string, string>;
}

/** What the picture of a message depends on. */
type MessageLook = Pick<Message, "kind" | "reply" | "ok" | "heartbeat" | "cargo">;

/** The key-value store, as one member has it. */
interface Store {
  member: string;
  revision: number;
  compacted: number;
  /** The revision of each member. */
  revisions: Record<string, number>;
  keys: Record<string, StoredKey>;
  /** How many more keys there are. */
  hidden: number;
  leases: Record<string, { ttl: number; deadline_us: number; keys: string }>;
  watches: Record<string, { what: string; member: string; revision: number; events: string[] }>;
  /** The request that was applied last. */
  last: { text: string; outcome: string };
}

type StoredKey = { value: string; create_revision: number; mod_revision: number; version: number; lease: string };

/** A switch for a rule of Raft. Pictures that were saved earlier lack the fields with a question mark. */
interface Rule {
  name: string;
  /** Its name in the course. */
  title?: string;
  /** The number of the lesson that teaches it, or "". */
  lesson?: string;
  section: string;
  statement: string;
  caveat?: string;
  /** The name of an invariant, or "". */
  protects: string;
  optional: boolean;
}

// The tape

interface Step {
  id: number;
  /** The id of the step before it, or NO_STEP. */
  parent: number;
  /** The state after the step. Most steps have a patch instead. */
  frame?: Frame;
  /** How the state differs from that of the parent, as a JSON merge patch. */
  patch?: { servers?: Record<string, Partial<Server>> };
  verb: string;
  /** The server that acts, or "". */
  actor: string;
  /** The id of the message that the step is about, or "". */
  message: string;
  /** What happened, in a few words. Steps of older tapes have only the sentence. */
  headline?: string;
  /** Why it happened, or what follows from it, in one or two sentences. */
  reason?: string;
  /** All that happened. */
  sentence: string;
  rule: string;
  section: string;
  /** The Python code that does the same. */
  code: string;
  /** The kinds of marks that it has on the timeline; see view/lab/encoding/marks.py. */
  marks: string[];
  /** If it has the mark "order" or "ticket", the customer's name. */
  customer?: string;
  ask?: ClientRequest;
  answers?: ClientAnswer[];
  /** If the task of the lab's tour is done after this step, a sentence that says so. */
  outcome?: string;
  /** Its piece of the line of text that describes the run: "" for a timed step, and null if the line leaves it out. */
  share?: string | null;
  /** The last piece of that line, if it ends at this step. */
  shareEnd?: string;
  /** Whether its reason says how it differs from Raft. Not even a disaster hides that. */
  isMarked?: boolean;
  /** Why no link can lead through this step, if that is so. */
  noLink?: string;
  /** Whether it happened because it was due. */
  timed?: boolean;
  /** What the user chose to do at this step, or "" if it happened because it was due. */
  chosen?: string;
  /** For our oldest step of a long run, the steps that lead to it, which the kernel has not sent yet. */
  leftOut?: Recipe[];
}

/** How to repeat a step. */
type Recipe = Pick<Step, "code" | "share" | "noLink">;

/** What a client asked for at a step. Only reads have an id. */
type ClientRequest = { kind: "propose" | "read"; what: string; id?: string };

/** What a server told a client at a step. */
interface ClientAnswer {
  kind: "accepted" | "rejected" | "applied" | "read";
  index?: number;
  term?: number;
  what?: string;
  id?: string;
}

/** The tape in a widget's model. Its steps are either plain, or `packed` into compressed chunks. */
interface TapeState {
  steps?: Step[];
  packed?: string[];
  cursor: number;
  title?: string;
  names?: Record<string, string>;
  /** How many steps there have been, if the last ones are missing here. */
  total?: number;
  /** For a workbench, a chunk with one `CodeNews`. */
  code?: string;
}

// The session and its kernel

type KernelRequest =
  | { do: "act"; verb: string; args: unknown[] }
  | { do: "step"; count: number }
  | { do: "run"; until: string; guess?: string[] }
  | { do: "answer" | "move"; number: number; detour?: number; at?: number }
  | { do: "name"; step: number; name: string }
  | { do: "live"; paused?: boolean; speed?: number };

/** What the kernel tells us about its tape. */
interface KernelUpdate {
  /** The steps that we may not have yet. */
  steps: Step[];
  /** Steps that were left out so far, followed by the one that was the oldest until now. */
  earlier?: Step[];
  /** The kernel's current step. */
  cursor: number;
  /** How many steps there have been. */
  total: number;
  /** The number of our latest message that the kernel had read. */
  heard: number;
  /** The oldest step that the kernel still has. */
  first?: number;
  /** The steps that the kernel expects next. */
  likely?: Step[];
  names?: Record<string, string>;
  live?: LiveClock | null;
  /** The key steps of the run that we have asked for, counted from the step of the question. */
  key_steps?: KeyStep[];
}

/** A step at which the telling of a run stops. Its words sum up what has happened since the previous one. */
interface KeyStep {
  /** How many steps of the run lead to it. */
  after: number;
  headline: string;
  reason: string;
  /** The server to look at. */
  server?: string;
}

/** How a situation arose, between the steps with these ids. */
type RunSoFar = { from: number; to: number; key_steps?: KeyStep[] };

/** How time passes in a live cluster. */
type LiveClock = { paused: boolean; speed: number };

/** What the lab tells the user about the kernel. The kind is "" if there is nothing to tell. */
type Notice = { kind: "" | "refused" | "silent" | "gone"; text: string };

/** What a session tells its views. */
type News =
  | "cursor" // another step is on screen
  | "steps" // the tape has changed
  | "play" // playing has started or stopped
  | "glide" // time has passed between two steps
  | "due" // the time of the step on screen is over, so all of it must be painted now
  | "notice" // the notice has changed
  | "requests" // we have begun or stopped waiting for the kernel
  | "repaint"; // the same step looks different now

/** Why a run plays. This decides where it stops. */
type PlayMode =
  | "normal" // the user pressed Play; it stops at each new disaster, and at the first broken invariant
  | "introduction" // it started by itself; it leaves time to read, and stops at the first important event
  | "brisk"; // it hurries to a given step, without captions on the way

// What the scripts work out from frames

/** Something that a step changed. The style sheets underline by `field`. */
type Change = { field: string; words: string };

/** The changes by server. Those of the network are under "". */
type Changes = Record<string, Change[]>;

/** For each server, the fields that a step changed, separated by spaces. */
type ChangedFields = Record<string, string>;

/** The majorities that one decision needs: one, or two in a joint configuration. */
interface Tally {
  about: string;
  unit: "vote" | "pre-vote" | "copy";
  counts: Count[];
  /** Whether we know only how many members count, and not which. */
  anonymous?: boolean;
}

/** One majority. */
interface Count {
  /** "old" or "new" in a joint configuration, and otherwise "". */
  name: string;
  /** The voters. Those that count come first. In Paxos, each copy of an entry has its own `term`. */
  members: { id: string; counts: boolean; term?: number }[];
  have: number;
  /** Missing if the class has its own `has_quorum`. Then only the counts from Python have `is_quorum`. */
  need?: number;
  is_quorum?: boolean;
  /** How many copies the shop waits for, if it has a number of its own in place of the majority. */
  plan?: number;
}

/** A message that will arrive, or a timer that will run out. */
interface DueEvent {
  key: string;
  subject: Subject & { id: string };
  /** Infinity for a message that is held. */
  dueUs: number;
  message?: Message;
  /** For a timer, the action that follows. */
  verb?: string;
}

// The lab

/** What users can click on to get a menu. */
type Subject =
  | { kind: "server"; id: string }
  | { kind: "message"; id: string }
  | { kind: "client"; id: string }
  | { kind: "link"; a: string; b: string };

/** What a click in the picture can be on. The scissors cut the cable between two servers, or mend it. */
type Target = Subject | { kind: "scissors"; a: string; b: string };

/** A call of a method of `Cluster` in the kernel. */
type Call = { verb: string; args: unknown[] };

/** Something that users can do to a server, message or link. */
interface Action {
  verb: string;
  name: string;
  /** Why it is impossible now, or "". */
  refusal: string;
  calls: Call[];
}

type Membership = "voter" | "learner" | "out";

/** A form for which users choose servers by clicking on them. */
interface ServerForm {
  /** Must the cluster run on before the form can be applied? */
  waitsForCluster?(frame: Frame): boolean;
  label: string;
  className: string;
  /** Take a click on a server. */
  choose(id: string, frame: Frame): void;
  /** Return the servers to mark in the picture. */
  markedServers(frame: Frame): Set<string>;
  describe(frame: Frame, host: FormHost): Content[];
}

/** What the buttons of such a form can do. */
type FormHost = { perform: (...calls: Call[]) => void; repaint: () => void; close: () => void };

/** A line in the details of a menu. */
type Fact = { label: string; text: string };

type LegendItem = [picture: Content[], words: string];

/** What a tab shows. */
interface View {
  element: HTMLElement;
  /** Controls at the right end of the row of tabs. */
  tools?: HTMLElement;
  /** The width of the tab in pixels, which is kept up to date. */
  width?: number;
  /** Show a step: its frame, the frame before it, and for each server the fields that the step changed. */
  update(frame: Frame, before: Frame | undefined, changed: ChangedFields): void;
  /** Is there anything to show? If not, the tab is hidden. */
  fits?(frame: Frame): boolean;
}

/** A step as the picture shows it. */
interface Moment {
  step: StepSummary;
  frame: Frame;
  /** The frame before the step, unless it is the first. */
  before?: Frame;
  /** For each candidate, the servers that have refused it. */
  refusers: Record<string, string[]>;
  focus?: Focus;
  /** For some servers, a few words to show below their cards. */
  remarks?: Record<string, string>;
  /** Whether cards name each server of a short list, where they would otherwise write a range. */
  spells_out_lists?: boolean;
  /** Whether each election timer is also a ring around its card. */
  has_large_timers?: boolean;
}

/** What the picture needs to know about a step. */
type StepSummary = Pick<Step, "verb" | "actor" | "message">;

// The picture

/** All that a layout depends on. */
interface LayoutFacts {
  width: number;
  /** How high the picture may be, or Infinity. */
  maxHeight: number;
  ids: string[];
  /** The groups of servers between which all links are cut. */
  partition: string[][];
  joint?: Configuration;
  /** Whether it is a shop of two servers without Raft. */
  isHall: boolean;
  needsRoomForClients: boolean;
}

/** `hatHeight` is that of the highest hat. All three lengths are multiplied by `scale`. */
type CardSize = { width: number; height: number; hatHeight: number; scale: number; isSmall: boolean };

/** The boxes around the two groups of a joint configuration. */
type Outlines = { old: Box; new: Box };

/** Where the servers are. */
interface Plan {
  kind: "floor" | "hall" | "groups";
  height: number;
  floor: Box;
  card: CardSize;
  /** The middle of each server's card. */
  seats: Map<string, Point>;
  /** On how many sides of the floor clients can stand. */
  wingCount?: number;
  wingWidth?: number;
  /** Whether customers above the floor are drawn without their bodies. */
  showsOnlyFaces?: boolean;
  /** Whether the floor is fitted into a low room, so that its cards are close together. */
  isTight?: boolean;
  /** How high the picture may get with its clients, counts and stamp. Without this, it grows as they need. */
  maxHeight?: number;
  /** How much lower a hall is than usual. */
  lostHeight?: number;
  outlines?: Outlines;
  /** Whether the groups of the partition are so mixed that no tear can separate them. */
  mixesPartition?: boolean;
  /** What each card covers together with its controls. A tear runs between these boxes. */
  stations?: Map<string, Box>;
  /** What else is drawn over the picture. */
  covered?: Box[];
  /** The room for controls that lie over the picture. A disaster may use it. */
  reserved?: Box[];
  /** Another way to place the clients. */
  standsOf?: (visitors: Visitor[], layout: Layout) => Stand[];
  /** Whether a tear gets no label. */
  hasUnnamedTear?: boolean;
  /** The route of the cable between two servers, if it is not the usual one. */
  cable?: Way;
}

/** Where everything is in one picture. */
type Arrangement = { layout: Layout; stands: Stand[]; space: Space; height: number };

/** A plan with all that follows from it. */
interface Layout extends Plan {
  width: number;
  routes: import("./cluster_picture/routes.js").Routes;
  hasCable: boolean;
  tear?: import("./cluster_picture/tear.js").Tear;
}

/** The way from one card to another. */
type Way = { points: Point[]; length: number };

/** A client of a frame, with its name. `hasNews` says whether it has asked, or was told something, at this step. */
type Visitor = Client & { name: string; isVictim: boolean; hasNews: boolean };

/** A client's place in the picture. */
interface Stand {
  visitor: Visitor;
  /** The room for the customer or the terminal. */
  box: Box;
  feet: Point;
  /** The size of a customer. With 0, only the face is drawn. */
  scale: number;
  /** 1 if it looks to the right, and -1 for the left. */
  facing: number;
  nameAt: Point & { room: number; anchor: "start" | "middle" | "end"; isStacked?: boolean };
  /** Its count, by the top left corner. */
  bubble?: Point & import("./cluster_picture/counts.js").Bubble;
  hasNoArrow?: boolean;
  /** Whether its place alone says which server it has asked. */
  isBesideServer?: boolean;
  /** Whether there is room above the first ticket. */
  showsTwoTickets?: boolean;
  /** Whether a second ticket has room beside the first. */
  hasTicketsInRow?: boolean;
  /** Tickets beside a face, where those of the usual size have no room. */
  smallTickets?: (Point & { seat: string })[];
}

/** The one thing that a blue frame says to look at: a server, a column of the logs, or both. */
type Focus = { server?: string; index?: number };

/** What a question wants from the other parts of the lab. */
interface Guide {
  /** Whether the question is still open, so that nothing may give the answer away. */
  isOpen: boolean;
  /** Whether the reader is at the question, or "Find out" plays its run. Then no other control is needed. */
  isLeading?: boolean;
  /** What the main button does in place of Step, such as "Find out". It is not ready without a guess, but a presenter
   * may still run it. */
  action?: { label: string; run: () => void; isReady?: boolean };
  /** Words above the timeline, such as "you guessed". */
  flags: { step: number; words: string; isDecisive: boolean }[];
  /** What to look at while this step is on screen. */
  focus?: Focus & { step: number };
  /** A sentence in place of the reason, and perhaps another headline, while this step is on screen. */
  remark?: { step: number; headline?: string; words?: string };
}

// Questions

interface PredictionQuestion {
  kind: "winner" | "commit" | "overwritten";
  /** The step at which it is asked. */
  at: number;
  text: string;
  /** For "commit", the index and the term of the entry. */
  index?: number;
  term?: number;
}

/** An answer to choose from. If `runs` is true, a run can show what it leads to. */
type QuizAnswer = { text: string; right: boolean; because: string; runs?: boolean; is_hint?: boolean };

// The space-time diagram. Its times are depths on the branch on screen, or NOT_YET.

/** A step in the diagram. */
interface DiagramEvent {
  depth: number;
  id: number;
  /** The server in whose lane it is drawn, or "". */
  server: string;
  verb: string;
  marks: string[];
  sent: Arrow[];
  /** The message that it delivered or dropped. */
  received: Arrow | undefined;
  /** The servers whose commit index it raised. */
  committers: string[];
  /** Whether it is only about heartbeats, and changes nothing of interest. */
  isRoutine: boolean;
}

/** A message in the diagram. `isHeartbeat` is also true for the reply to a heartbeat. */
type Arrow = { id: string; message: Message; from: number; to: number; isLost: boolean; isHeartbeat: boolean };

/** A period in which a server has one role and term. It lasts until the next one begins. */
type RolePeriod = { from: number; role: string; term: number };

/** A client's request in the diagram. */
interface Operation {
  from: number;
  to: number;
  /** Where it takes effect. */
  effectAt: number;
  server: string;
  words: string;
  /** Its result, "rejected", "lost", or "" while there is no answer. */
  outcome: string;
  row: number;
  /** The index and the term of a command's entry. They are 0 if there is no entry. */
  index: number;
  term: number;
  /** In Paxos, the `identity` of that entry. */
  identity?: string;
  /** The id of a read, or "". */
  readId: string;
}

/** The positions in the diagram, and what is highlighted. */
interface DiagramLayout {
  x: (depth: number) => number;
  /** The y of each server's lane. */
  lanes: Map<string, number>;
  bottom: number;
  scrollLeft: number;
  cursorDepth: number;
  lastDepth: number;
  /** The depths to highlight, or null if all steps look the same. */
  highlighted: Set<number> | null;
}

// Elections in Kubernetes, as view/elections/frames.py sends them. Their times are in microseconds.

/** Everything about an election or, as news, what has happened since the last message. */
interface Picture {
  now_us: number;
  /** Present if the cluster's time passes by itself. */
  live?: { paused: boolean } | null;
  title: string;
  /** The Kubernetes object that contains the record, and its key in etcd. */
  object: string;
  key: string;
  pods: string[];
  servers: string[];
  /** The speed of each pod's clock. */
  clocks: Record<string, string>;
  /** The spans that have ended, and those that have not. */
  spans: Span[];
  open: Span[];
  marks: Mark[];
  versions: Version[];
  /** The line of Python that does the same as the last click, and the lines for all clicks. */
  code?: string;
  script: string;
  /** The cluster's current step. */
  step: number;
  /** All runs by their last steps, and the last step of the current one. */
  runs: { tip: number; title: string }[];
  run: number;
  /** Whether the resource is shown as a ticket printer. */
  sells_tickets?: boolean;
  /** What a lesson shows until the user presses "More"; see view/elections/focus.py. */
  focus?: { controls: string[] };
  /** What follows the "#" in the run's link, or else why the run has no link. */
  link?: string;
  noLink?: string;
  /** What came out of a trial. */
  result?: string;
  /** Whether the run before was another one, or was changed in its past. */
  replaces?: boolean;
}

/** A labelled arrow above a pod's row in the timeline. */

/** A write to the resource as a ticket. `owner` is the customer who already had the seat, or "". */
type PrintedTicket = { seat: number; customer: string; owner: string };

/** A time in which a pod or a server is in some state. `to` is null if it has not ended. */
type Span = { lane: string; what: string; from: number; to: number | null; text: string; term: number };

/** A single event on the timeline; see view/elections/marks.py. */
interface Mark {
  lane: string;
  what: string;
  at: number;
  pod: string;
  /** The label in the timeline, or "". */
  short: string;
  text: string;
  /** For an attempt to write the record, the places that it reached; see `routeOf`. It is null for other marks. */
  way: string[] | null;
  /** Only a write to the resource has it. */
  ticket?: PrintedTicket;
  /** Whether a student's fence has refused a write that a correct one accepts. */
  is_mistake?: boolean;
}

/** A version of the election record. */
interface Version {
  at: number;
  /** The client that wrote it. */
  by: string;
  revision: number;
  holder: string;
  /** `at` plus its leaseDurationSeconds. Nothing happens then: each pod counts that long from when it saw the version. */
  until: number;
  /** Its value in etcd. */
  stored: string;
  fields: [name: string, value: string, meaning: string][];
}

// What the scripts work out about an election

/** A request to the kernel of an election. `do` says which one, and the other fields are its arguments. */
type ElectionRequest = { do: string; [argument: string]: unknown };

type SendRequest = (request: ElectionRequest) => void;

/** A time in which several pods work at once, or believe that they lead. */
type Overlap = { from: number; to: number; lanes: string[]; what: string };

/** The state of a server of etcd at a time. The term is 0 for a follower. */
type EtcdServer = { id: string; what: string; term: number };

/** A horizontal strip of the timeline. */
type Row = { y: number; height: number };

/** The way of a request through the stations, and back. */
interface Route {
  /** When it changed the record, or failed. */
  atUs: number;
  legs: Leg[];
  /** After how many legs that happens. */
  legsUntilEffect: number;
}

/** A part of a route, in which one or several messages move at the same time. */
type Leg = { moves: Move[]; label: string; words: string; isLost?: boolean };

/** A message from one station to another. */
type Move = { from: string; to: string };

/** Where a request is: its leg, and how much of that is done. */
type Travel = { leg: Leg; fraction: number };

// Each of these is declared in the script that it comes from.

type CardControls = import("./elections/stations.js").CardControls;
type ClusterControls = import("./lab/cluster_controls.js").ClusterControls;
type ElectionHistory = import("./elections/history.js").ElectionHistory;
type ElectionSession = import("./elections/election_session.js").ElectionSession;
type Parts = import("./lab/parts.js").Parts;
type Scale = import("./elections/layout.js").Scale;
type Session = import("./run/session.js").Session;
type Space = import("./cluster_picture/space.js").Space;
type Tape = import("./run/tape.js").Tape;

/** A history in which the reader chooses a moment for each request; see course/lessons/clients/pictures/moments.py. */
interface MomentsPuzzle {
  title: string;
  /** In the order in which they began. `begin` and `end` are positions from 0 to 1. */
  requests: {
    customer: string;
    seat: string;
    title: string;
    words: string;
    reply: string;
    begin: number;
    end: number;
  }[];
  /** Every order that the bars allow. The first is the one in which the requests began. */
  orders: MomentsOrder[];
  /** Two requests whose order in time rules out every solution, if there are such. */
  obstacle: { first: number; second: number; reason: string } | null;
}

/** What a single server does if it gets the requests in a certain order. */
interface MomentsOrder {
  /** For each request in turn: its number, the server's reply, and who owns the seat afterwards, or "". */
  turns: { request: number; reply: string; fits: boolean; owner: string }[];
  /** Points that put the requests in this order, by the numbers of the requests. */
  points: number[];
  /** Whether every reply is the one that the customer got. */
  fits: boolean;
}

/** Two runs side by side, as course/lessons/relatives/pictures/pair.py sends them. Each moment has one step for each side. */
interface PairPicture {
  title: string;
  sides: { name: string; tape: TapeState; leaders: { step: number; server: string; term: number }[] }[];
  moments: { words: string; steps: number[] }[];
  /** The parts of each lab. */
  show: string[];
  /** The index to compare, which the logs keep in a frame. */
  entry: number | null;
}

/** The space that something may take, in pixels. */
interface Room {
  width: number;
  height: number;
}
