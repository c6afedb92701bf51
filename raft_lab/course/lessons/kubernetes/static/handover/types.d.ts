/** `Handover` in course/lessons/kubernetes/pictures/handover.py. Times are seconds since pod-a's last renewal. */
export interface Run {
  lease: number;
  pause: number;
  stops_at: number;
  seen_at: number;
  starts_at: number;
}

export interface Facts {
  retry_period: number;
  renew_deadline: number;
  /** By LeaseDuration, and then by pause. If there is only one, the picture has no pause. */
  runs: Run[];
}

/** Where the reader is. `position` counts the durations on screen or, with a pause, is the index of the run. */
export interface Place {
  position: number;
  guess?: number;
}

/** What the picture shows and says at a place. */
export interface Moment {
  run: Run;
  /** How many of the three durations are drawn. */
  durations: number;
  progress: string;
  words: string;
  headline: string;
  reason: string;
  /** At the end, there are none. */
  choices: { label: string; place: Place }[];
}

export interface Story {
  title: string;
  /** The positions at which a presenter's remote stops. */
  stops: number[];
  momentAt(place: Place): Moment;
}
