/** What course/lessons/etcd/pictures/revisions/ sends. The classes in its past.py explain the fields. */

export interface Version {
  value: string | null;
  create_revision: number;
  mod_revision: number;
  version: number;
  last_revision: number;
}

export interface Lane {
  key: string;
  seat: string;
  versions: Version[];
}

export interface Words {
  headline: string;
  reason: string;
}

export interface Past {
  first: number;
  latest: number;
  lanes: Lane[];
  omissions: string[];
  /** Like `cuts`, it has a caption for each revision from `first` to `latest`. */
  reads: Words[];
  watch: { start: number; cuts: Words[]; recovery: Words } | null;
}

/** Where the reader is. */
export interface Place {
  stage: "now" | "past" | "numbers" | "watch" | "cancelled" | "recovered";
  /** The revision of the frame in the first three stages, and that of the cut in the others. */
  revision: number;
}
