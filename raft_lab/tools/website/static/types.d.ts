// What a live page and its Python say to each other. raft_lab/tools/website/kernel/ is the other end.

/** What the site's build tells each page, in the element `#site`. All paths are relative to the page. */
interface SiteFacts {
  /** The files of Python: the worker's script, Pyodide's folder, and the packs by name. */
  python: { worker: string; pyodide: string; lock: unknown; packs: Record<string, string> };
  /** The files of each kind of widget, and whether it sends messages to Python. */
  widgets: Record<string, WidgetFiles>;
  /** Our script for charts, and the library that it needs. */
  chart: string;
  plotly: string;
}

interface WidgetFiles {
  script: string;
  styles?: string;
  talks?: boolean;
}

/** An output of a cell, as in a notebook file. */
interface Output {
  output_type: "display_data" | "stream" | "error";
  /** The forms of the output, by media type. A widget is a `WidgetOutput`. */
  data?: Record<string, any>;
  metadata?: Record<string, unknown>;
  /** If Python may change this output later, its name for it. Notebook files have no such field. */
  display_id?: string;
  name?: string;
  text?: string;
  ename?: string;
  evalue?: string;
  traceback?: string[];
}

interface WidgetOutput {
  /** The widget's id in Python. A recorded widget has none. */
  id?: string;
  /** The entry of its script, such as "lab/lab.js". A widget that is not ours has the name of its class. */
  kind: string;
  state: Record<string, any>;
  /** The file with the values with which a recorded widget plays without Python. */
  without_python?: string;
  /** The files of a recorded widget that is not one of raft_lab's. */
  files?: WidgetFiles;
}

/** A request that `is_repeated` has been answered by an earlier Python, so it gets no answer but its end. */
type PythonRequest =
  & { is_repeated?: boolean }
  & (
    | { do: "run"; text: string; cell?: string }
    | { do: "send"; widget: string; message: unknown }
    | { do: "set"; widget: string; state: Record<string, unknown> }
    | { do: "fill"; files: Record<string, string> }
  );

interface PythonNews {
  /** The worker has started to load Python. */
  begun?: true;
  ready?: true;
  crashed?: true;
  /** Why Python, or a part of it, cannot be loaded. */
  failed?: string;
  /** The number of the request that has made `output`. */
  run?: number;
  output?: Output;
  /** A new version of the output with the same `display_id`. */
  update?: Output;
  /** The id of the widget that sends `message`, or whose `state` has changed. */
  widget?: string;
  message?: unknown;
  state?: Record<string, unknown>;
  /** The files in the reader's folder that have changed. null stands for a deleted file. */
  files?: Record<string, string | null>;
  /** The number of a request that has ended. */
  done?: number;
  ok?: boolean;
}

/** How a request has ended. It is "stopped" if `python.stop()` was called, and "failed" if there is no Python. */
type Ending = "ok" | "error" | "stopped" | "failed";

/** A part of the manual that a search can find: the beginning of a page, or the text under a heading. */
interface ManualSection {
  /** The title of its page. */
  page: string;
  heading: string;
  address: string;
  text: string;
}
