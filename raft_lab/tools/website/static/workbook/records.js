/** Find the records that checks and puzzles put into a cell's output, and keep the best one of each task. */

import { askToKeepWork, readItem, writeItem } from "./store.js";

/** @typedef {import("./store.js").Earned} Earned */

/** An element as course/exercises/record.py writes it. The groups are its content and its share of the points. */
const RECORD = /<span hidden data-raft-lab-record-1="([\w=-]+)"(?: data-share="([\d.]+)")?><\/span>/g;

/**
 * Return the records in a cell's outputs.
 * @param {any[]} outputs in the format of a notebook
 */
export function recordsIn(outputs) {
  const html = outputs.map((output) => output?.data?.["text/html"] ?? "").join("");
  return [...html.matchAll(RECORD)].map(([record, content, share = 1]) => {
    const [task, , , warning] = JSON.parse(atob(content.replaceAll("-", "+").replaceAll("_", "/")));
    return { task: String(task), record, share: Number(share), isDoubtful: Boolean(warning) };
  });
}

/**
 * Save the records in a cell's outputs, unless a better answer is saved already.
 * @param {string} lesson
 * @param {{cell: string, source: string}} origin
 * @param {any[]} outputs
 */
export function keepRecords(lesson, origin, outputs) {
  for (const { task, ...found } of recordsIn(outputs)) {
    const name = `${lesson} ${task}`;
    const answer = { ...origin, ...found };
    const best = readItem("earned", name);
    if (best && worthOf(best) > worthOf(answer)) continue;
    writeItem("earned", name, answer);
    if (!best) askToKeepWork(); // not before there is something to lose, since Firefox asks the reader
  }
}

/** @param {Earned} answer */
export function worthOf({ share, isDoubtful }) {
  return isDoubtful ? 0 : share;
}
